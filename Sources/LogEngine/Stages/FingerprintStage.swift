import LineStages

/// `fingerprint`: sets the labels that identify and describe the error in the line.
struct FingerprintStage: PipelineStage {
    private static let fingerprintLabel = "error_fingerprint"
    private static let titleLabel = "error_title"

    let effects = StageEffects(changes: NameSet([fingerprintLabel, titleLabel]), readsLine: true)
    private let fingerprintName: Int32
    private let titleName: Int32

    init(names: inout RowNames) {
        fingerprintName = names.number(Self.fingerprintLabel)
        titleName = names.number(Self.titleLabel)
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        Self.run(row.line, &row.fingerprint)
        row.labels.set(fingerprintName, row.fingerprint.digits)
        row.labels.set(titleName, row.fingerprint.title)
        return true
    }

    private static func run(_ line: RowLine, _ fingerprint: inout ErrorFingerprint) { line.withBytes { fingerprint.read($0) } }
}
