import LineReading
import LogModel
import LogScan

extension OutcomeSummary {
    /// Reads all outcomes of a snapshot on the calling thread, as the stage `outcomes` does. Returns
    /// nil if they take too much memory.
    public static func build(from snapshot: any LogSnapshot) throws -> OutcomeSummary? {
        var hints = ScanHints()
        hints.metadataNames = Set(OutcomeReader.attributeNames)
        var collector = OutcomeCollector()
        let request = ScanRequest(matching: try LabelMatching([]), time: .all)
        try snapshot.forEachBatch(request, hints) { batch, streams in
            collector.add(batch, streams)
            try Budget.check()
            return collector.builder.memoryBytes <= memoryBytesMax
        }
        return collector.builder.memoryBytes <= memoryBytesMax ? collector.builder.finish() : nil
    }
}

/// Reads rows without a pipeline, since every flushed line passes through it.
private struct OutcomeCollector {
    private static let attributes = Dictionary(
        zip(OutcomeReader.attributeNames, 0...), uniquingKeysWith: { first, _ in first })

    var builder = OutcomeSummaryBuilder()
    private var reader = OutcomeReader()

    mutating func add(_ batch: LogBatch, _ streams: StreamList) {
        let sets = batch.metadataSets.map { set in
            set.compactMap { pair in Self.attributes[pair.name].map { ($0, pair.value) } }
        }
        let hasAttributes = sets.contains { !$0.isEmpty }
        batch.lines.withUnsafeBytes { lines in
            for run in batch.runs {
                // A stream label hides the metadata of its name.
                let isHidden =
                    hasAttributes ? OutcomeReader.attributeNames.map(streams[run.stream].has) : []
                // swift-format-ignore: ReplaceForEachWithForLoop
                Self.rows(of: run, in: batch).forEach { row in
                    if hasAttributes {
                        for (attribute, var value) in sets[batch.metadataCode(row)]
                        where !isHidden[attribute] {
                            value.withUTF8 { reader.add(attribute, UnsafeRawBufferPointer($0)) }
                        }
                    }
                    let line = UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(row)])
                    add(line, of: run.stream, at: batch.timestamps[row])
                }
            }
        }
    }

    private static func rows(of run: LogBatch.Run, in batch: LogBatch) -> RunRows {
        guard let selection = batch.selection else { return .all(run.rows) }
        let start = selection.partition { $0 < run.rows.lowerBound }
        return .listed(selection[start..<selection.partition { $0 < run.rows.upperBound }])
    }

    private mutating func add(_ line: UnsafeRawBufferPointer, of stream: Int, at time: Timestamp) {
        guard let outcome = reader.read(line) else { return }
        let key = OutcomeSummary.Key(
            stream: stream, kind: outcome.kind.rawValue, result: outcome.result.rawValue)
        let name = reader.name
        name.withUnsafeBytes {
            builder.add(key, name: $0, time: time, microseconds: outcome.microseconds)
        }
    }
}
