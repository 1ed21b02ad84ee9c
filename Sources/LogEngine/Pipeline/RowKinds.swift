import LogModel

/// Rows of a block by kind: those of one kind have the same metadata, and lines that read the same to whoever looks at them.
struct RowKinds {
    /// By row; empty: all are of one kind.
    let codes: [UInt32]
    let count: Int

    init(_ batch: LogBatch) {
        if batch.lineCodes.isEmpty {
            (codes, count) = (batch.metadataCodes, batch.metadataSets.count)
        } else if batch.metadataCodes.isEmpty {
            (codes, count) = (batch.lineCodes, batch.lineRows.count)
        } else {
            var all = RowCodes(batch.lineCodes, count: batch.lineRows.count)
            all.join(RowCodes(batch.metadataCodes, count: batch.metadataSets.count))
            (codes, count) = (all.codes, all.count)
        }
    }

    @inline(__always)
    subscript(row: Int) -> Int { codes.isEmpty ? 0 : Int(codes[row]) }
}

/// The labels that stages make for the rows of one run, kind by kind.
struct RunLabels {
    let kinds: RowKinds
    let stream: Labels
    /// What rows begin with that have no metadata.
    private let plain: RowLabels.Base
    /// Lent by the pipeline, with the buffers that they have grown.
    var stages = RowStages(nil)
    private var line = RowLine()
    /// Labels that rows begin with, of the set of metadata that was asked for last.
    private var base: (set: Int, labels: RowLabels.Base) = (-1, RowLabels.Base())

    init(_ stream: Labels, _ plain: RowLabels.Base, _ kinds: RowKinds) { (self.stream, self.plain, self.kinds) = (stream, plain, kinds) }

    /// Whoever asks keeps what it makes of the labels for all rows of the kind.
    ///
    /// - Parameter row: one of them.
    /// - Returns: false: they fail.
    mutating func make(_ labels: inout RowLabels, of row: Int, in batch: LogBatch, _ names: inout RowNames) throws(QueryError) -> Bool {
        let set = batch.metadataCode(row)
        if set != base.set {
            let metadata = batch.metadataSets[set]
            base = (set, metadata.isEmpty ? plain : RowLabels.base(stream: stream, metadata: metadata, names: &names))
        }
        labels.reset(base.labels)
        if stages.all.isEmpty { return true }
        guard !batch.lineEnds.isEmpty else { return try stages.run(&line, &labels, &names, time: 0) }
        let range = batch.lineRange(batch.lineCodes.isEmpty ? row : Int(batch.lineRows[Int(batch.lineCodes[row])]))
        var passes = false
        var failure: QueryError?
        batch.lines.withUnsafeBytes { lines in
            line.reset(UnsafeRawBufferPointer(rebasing: lines[range]))
            do throws(QueryError) { passes = try stages.run(&line, &labels, &names, time: 0) } catch { failure = error }
        }
        if let failure { throw failure }
        return passes
    }
}
