import LineReading
import LineStages
import LogModel
import LogScan

/// Finds outcomes as the stage `outcomes` does, and starts. It reads rows without a pipeline, since
/// every flushed line passes through it.
struct OutcomeCollector: Sendable {
    private enum Finding {
        case outcome(Outcome)
        case start
    }

    static let metadataNames = Set(
        OutcomeReader.attributeNames + ApplicationVersion.labels
            + EntryReader.Attribute.allCases.map(\.rawValue))
    private static let attributes = Dictionary(
        zip(OutcomeReader.attributeNames, 0...), uniquingKeysWith: { first, _ in first })
    private static let headlineLengthMax = 200

    var builder = OutcomeSummaryBuilder()
    /// Whether `builder` gets no outcomes.
    var needsOnlyStarts = false
    private var reader = OutcomeReader()
    /// Whether the lines of a shape are neither outcomes nor starts.
    private var ordinary = RecentLines<Bool>(masking: .digitsAndLetters)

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
                    let line = UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(row)])
                    if needsOnlyStarts && !StartPhrase.occurs(in: line) { return }
                    var isDescribed = false
                    if hasAttributes {
                        for (attribute, var value) in sets[batch.metadataCode(row)]
                        where !isHidden[attribute] {
                            value.withUTF8 { reader.add(attribute, UnsafeRawBufferPointer($0)) }
                            isDescribed = true
                        }
                    }
                    let found = isDescribed ? Self.read(line, &reader) : read(line)
                    switch found {
                    case .outcome(let outcome):
                        if needsOnlyStarts { return }
                        add(outcome, of: run.stream, at: batch.timestamps[row])
                    case .start: addStart(row, of: batch, run.stream, streams)
                    case nil: break
                    }
                }
            }
        }
    }

    private mutating func read(_ line: UnsafeRawBufferPointer) -> Finding? {
        var found: Finding?
        let isOrdinary = ordinary.value(of: line) {
            found = Self.read(line, &reader)
            return found == nil
        }
        if isOrdinary || found != nil { return found }
        ordinary.discountLast()
        return Self.read(line, &reader)
    }

    private static func read(_ line: UnsafeRawBufferPointer, _ reader: inout OutcomeReader)
        -> Finding?
    {
        reader.read(line).map(Finding.outcome) ?? (StartPhrase.occurs(in: line) ? .start : nil)
    }

    private static func rows(of run: LogBatch.Run, in batch: LogBatch) -> RunRows {
        guard let selection = batch.selection else { return .all(run.rows) }
        let start = selection.partition { $0 < run.rows.lowerBound }
        return .listed(selection[start..<selection.partition { $0 < run.rows.upperBound }])
    }

    private mutating func add(_ outcome: Outcome, of stream: Int, at time: Timestamp) {
        let key = OutcomeSummary.Key(
            stream: stream, kind: outcome.kind.rawValue, result: outcome.result.rawValue)
        let name = reader.name
        name.withUnsafeBytes {
            builder.add(key, name: $0, time: time, microseconds: outcome.microseconds)
        }
    }

    @inline(never)
    private mutating func addStart(
        _ row: Int, of batch: LogBatch, _ stream: Int, _ streams: StreamList
    ) {
        let time = batch.timestamps[row]
        guard builder.starts.hasRoom(in: stream, at: time) else { return }
        let entry = ResultEntry(
            time: time, line: Array(batch.lines[batch.lineRange(row)]),
            structuredMetadata: Labels(batch.metadataSets[batch.metadataCode(row)]))
        let line = TailLine(labels: streams[stream], entry: entry)
        let summary = line.summary
        guard summary.exception == nil else { return }
        let version = line.applicationVersion ?? ApplicationVersion.mentioned(in: summary.headline)
        builder.starts.add(
            stream: stream, time: time,
            headline: String(summary.headline.prefix(Self.headlineLengthMax)),
            version: version ?? "")
    }
}
