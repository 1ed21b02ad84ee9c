import LineReading
import LogModel

/// Joins the parts of long lines, and then the lines of stack traces, within one push.
///
/// The result depends on nothing but the push, so a retry gives the same entries (decision 0101).
public struct PushJoiner: Sendable {
    public struct Joined: Sendable {
        public var entries: PushedEntries
        /// For each row of the push, the row that now has its text.
        public var rows: [Int]
    }

    /// Beyond this size, a new entry begins.
    public let bytesMax: Int
    /// Reads every line, for comparison with the result of skipping those without a cue.
    public var isPlain = false
    /// False for a tenant whose entries may have no metadata.
    public var addsMetadata = true
    /// The names under which a sender states a level; nil for a tenant without detected levels.
    public var levelFields: LevelFields?

    /// Line breaks and unwrapped members must still fit into columns, which address 4 GiB.
    private static let pushBytesMax = 1 << 30

    public init(bytesMax: Int) { self.bytesMax = bytesMax }

    /// Returns nil if the push stays as it is.
    public func join(_ entries: PushedEntries) -> Joined? {
        guard entries.memoryBytes < Self.pushBytesMax else { return nil }
        var pushed = PushedLines(entries)
        let parts = LineParts(bytesMax: bytesMax).links(in: pushed)
        let lines = parts.apply(to: pushed, by: self)
        if let lines { pushed = PushedLines(lines.entries) }
        guard var traces = traceLinks(in: pushed).apply(to: pushed, by: self)
        else { return lines }
        if let lines { traces.rows = lines.rows.map { traces.rows[$0] } }
        return traces
    }

    private func traceLinks(in pushed: PushedLines) -> RowLinks {
        var links = RowLinks(rowCount: pushed.columns.count, joinsParts: false)
        var writers = RowWriters()
        pushed.columns.lines.withUnsafeBytes { lines in
            var joiner = TraceJoiner(pushed, lines: lines, bytesMax: bytesMax, isPlain: isPlain)
            for stream in pushed.entries.streams where joiner.mayHaveTrace(in: stream.rows) {
                writers.forEach(in: stream.rows, of: pushed.columns) { joiner.join($0, &links) }
            }
            if addsMetadata { PushedRequests.mark(pushed, lines: lines, &links) }
        }
        return links
    }
}
