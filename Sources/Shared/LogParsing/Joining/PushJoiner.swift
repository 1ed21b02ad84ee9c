import LineReading
import LogModel

/// Joins the parts of long lines, and then the lines of stack traces, among the rows of one push.
///
/// The result depends on nothing but those rows. ``PushNeighbours`` adds the stored rows that the
/// push continues (decision 0101).
public struct PushJoiner: Sendable {
    public struct Joined: Sendable {
        public var entries: PushedEntries
        /// For each row of the push, the row that now has its text.
        public var rows: [Int]
    }

    public struct Outcome: Sendable {
        /// Nil if the push stays as it is.
        public var joined: Joined?
        /// The positions of the streams that have a trace or a part, or may begin within a trace.
        public var openStreams: Set<Int> = []
    }

    /// Gets the whole lines, and for each whether it will be joined. It may change their text.
    public typealias Masking<Failure: Error> = (inout PushedEntries, [Bool]) throws(Failure) -> Void

    /// Beyond this size, a new entry begins.
    public let bytesMax: Int
    /// The same for the parts of one line.
    public var lineBytesMax: Int
    /// Reads every line, for comparison with the result of skipping those without a cue.
    public var isPlain = false
    /// False for a tenant whose entries may have no metadata.
    public var addsMetadata = true
    /// The names under which a sender states a level; nil for a tenant without detected levels.
    public var levelFields: LevelFields?

    /// The longest pause between two lines of an entry.
    public static let gapNanosecondsMax = TraceJoiner.gapNanosecondsMax
    /// Line breaks and unwrapped members must still fit into columns, which address 4 GiB.
    private static let pushBytesMax = 1 << 30

    public init(bytesMax: Int) {
        self.bytesMax = bytesMax
        lineBytesMax = bytesMax
    }

    /// Returns nil if the push stays as it is.
    public func join(_ entries: PushedEntries) -> Joined? {
        join(entries) { (_, _) throws(Never) in }.joined
    }

    /// - Parameter unfinishedRows: those that may be parts of an entry although they have several
    ///   lines.
    public func join<Failure>(
        _ entries: PushedEntries, unfinishedRows: Set<Int> = [], masking: Masking<Failure>
    ) throws(Failure) -> Outcome {
        var outcome = Outcome()
        guard entries.memoryBytes < Self.pushBytesMax else { return outcome }
        let unwrapsAll = !unfinishedRows.isEmpty
        var pushed = PushedLines(entries, unwrapsAll: unwrapsAll)
        let parts = LineParts(bytesMax: lineBytesMax).links(in: pushed, open: &outcome.openStreams)
        let lines = parts.apply(to: pushed, by: self)
        if let lines { pushed = PushedLines(lines.entries, unwrapsAll: unwrapsAll) }
        let unfinished = Set(unfinishedRows.map { lines?.rows[$0] ?? $0 })
        let links = traceLinks(in: pushed, unfinishedRows: unfinished, open: &outcome.openStreams)
        if let rows = links.joinedRows {
            var masked = pushed.entries
            try masking(&masked, rows)
            if masked != pushed.entries {
                pushed = PushedLines(masked, unwrapsAll: pushed.hasWrappedRows)
            }
        }
        outcome.joined = lines
        guard var traces = links.apply(to: pushed, by: self) else { return outcome }
        if let lines { traces.rows = lines.rows.map { traces.rows[$0] } }
        outcome.joined = traces
        return outcome
    }

    private func traceLinks(
        in pushed: PushedLines, unfinishedRows: Set<Int>, open: inout Set<Int>
    ) -> RowLinks {
        var links = RowLinks(rowCount: pushed.columns.count, joinsParts: false)
        var writers = RowWriters()
        let streams = pushed.entries.streams
        pushed.columns.lines.withUnsafeBytes { lines in
            var joiner = TraceJoiner(
                pushed, lines: lines, for: self, unfinishedRows: unfinishedRows)
            for index in streams.indices where joiner.mayHaveTrace(in: streams[index].rows) {
                writers.forEach(in: streams[index].rows, of: pushed.columns) {
                    if joiner.join($0, &links) { open.insert(index) }
                }
            }
            if addsMetadata { PushedRequests.mark(pushed, lines: lines, &links) }
        }
        for index in streams.indices where links.changes(streams[index].rows) { open.insert(index) }
        return links
    }
}
