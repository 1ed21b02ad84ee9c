import LineReading

/// `decolorize`: removes ANSI color sequences from the line.
struct DecolorizeStage: PipelineStage {
    let effects = StageEffects(readsLine: true, writesLine: true)
    var lineage: Lineage { .decolorized }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        row.line.replace { bytes, out in if !Decolorizer.strip(bytes, into: &out) { out.append(contentsOf: bytes) } }
        return true
    }
}
