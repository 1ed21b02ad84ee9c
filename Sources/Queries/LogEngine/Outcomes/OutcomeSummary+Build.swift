import LogModel
import LogScan

extension OutcomeSummary {
    /// Reads all outcomes and starts of a snapshot on the calling thread. Returns nil if they take too much memory.
    public static func build(
        from snapshot: any LogSnapshot, bytesMax: Int = memoryBytesMax
    ) throws -> OutcomeSummary? {
        var hints = ScanHints()
        hints.metadataNames = OutcomeCollector.metadataNames
        var collector = OutcomeCollector()
        let request = ScanRequest(matching: try LabelMatching([]), time: .all)
        try snapshot.forEachBatch(request, hints) { batch, streams in
            collector.add(batch, streams)
            try Budget.check()
            return collector.builder.memoryBytes <= bytesMax
        }
        return collector.builder.memoryBytes <= bytesMax ? collector.builder.finish() : nil
    }
}
