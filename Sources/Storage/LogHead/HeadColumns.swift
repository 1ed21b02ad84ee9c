import LogModel
import LogSegments
import LogWAL

/// Entries of one tenant that are in the log but in no segment yet: the rows of all its streams in shared columns, as they arrived.
///
/// A stream costs a few numbers beside its labels, however many there are. Columns stand in chunks of bounded size: a snapshot shares them,
/// and a later push copies at most the one that still grows.
public struct HeadColumns: Sendable {
    /// A chunk that pushes share takes no more rows once it holds so many bytes.
    public static let chunkBytesMax = 64 << 10

    /// Readers set it, so that an entry and its masked form count once.
    public var tagKey: TagKey = { nil }

    public struct Stream: Sendable {
        public let labels: Labels
        public var rows = 0
        public var bytes = 0
        public var first = Timestamp.max
        public var last = Timestamp.min
        /// Times strictly ascend: nothing to sort, and no duplicates.
        public var isAscending = true
        /// False if no row completes an entry that was stored before.
        public var mayReplaceEntries = false
        fileprivate var isActive = false
        fileprivate var firstRun: Int32 = -1
        fileprivate var lastRun: Int32 = -1

        fileprivate init(labels: Labels) { self.labels = labels }
    }

    /// Rows of one stream that stand together in a chunk.
    public struct Run: Sendable {
        public var chunk: Int
        public var rows: Range<Int>
    }

    private struct Link: Sendable {
        var chunk: UInt32
        var start: UInt32
        var end: UInt32
        /// The stream's next run, -1: there is none.
        var next: Int32 = -1
    }

    /// The extent of the chunks at one moment.
    public struct Mark: Sendable {
        fileprivate var chunks: Int32 = 0
        fileprivate var open: Int32 = -1
        fileprivate var openRows: Int32 = 0

        /// Before all rows.
        public init() {}

        fileprivate init(chunks: Int32, open: Int32, openRows: Int32) { (self.chunks, self.open, self.openRows) = (chunks, open, openRows) }

        /// The rows of a run that were appended afterwards.
        public func newRows(of run: Run) -> Range<Int> {
            run.chunk >= Int(chunks) ? run.rows : run.chunk == Int(open) ? run.rows.clamped(to: Int(openRows)..<Int.max) : 0..<0
        }
    }

    /// Each line is replaced by its ``LineDigest``; sizes are those of the lines.
    public let isDigested: Bool
    /// For each write to the WAL of a cluster node, its end and the extent before its entries.
    private var marks: [(end: LogPlace, before: Mark)] = []
    public private(set) var streams: [Stream] = []
    /// Streams that count towards the limit of active streams: see ``Head/activeSince(now:)``.
    public private(set) var activeStreams = 0
    public private(set) var chunks: [EntryColumns] = []
    /// An estimate of the memory of rows, labels and indexes.
    public private(set) var memoryBytes = 0
    /// By chunk, its earliest and latest time.
    private var chunkTimes: [(first: Timestamp, last: Timestamp)] = []
    private var index = HashIndex()
    private var links: [Link] = []
    /// The chunk that takes small pushes.
    private var open = -1

    public init(isDigested: Bool = false) { self.isDigested = isDigested }

    /// Call it before appending the entries of a WAL write.
    mutating func mark(end: LogPlace) {
        if marks.last?.end == end { return }
        marks.append((end, Mark(chunks: Int32(chunks.count), open: Int32(open), openRows: Int32(open < 0 ? 0 : chunks[open].count))))
        memoryBytes += MemoryLayout<(LogPlace, Mark)>.stride
    }

    /// Where the entries after a place of the WAL begin; nil: there are none.
    public func mark(after place: LogPlace) -> Mark? { marks[marks.partition { $0.end <= place }...].first?.before }

    /// Lines and metadata.
    public func byteCount(of run: Run) -> Int { byteCount(of: run.rows, in: chunks[run.chunk]) }

    private func byteCount(of rows: Range<Int>, in entries: EntryColumns) -> Int {
        isDigested ? LineDigest.byteCount(of: rows, in: entries) : entries.byteCount(of: rows)
    }

    public func isActive(_ labels: Labels) -> Bool { number(of: labels, hash: labels.hashValue).map { streams[$0].isActive } ?? false }

    public func number(of labels: Labels, hash: Int) -> Int? { index.number(hash) { streams[$0].labels == labels } }

    /// - Parameter activeSince: an entry of this time or later makes its stream active.
    public mutating func append(_ pushed: PushedEntries, activeSince: Timestamp = .min) {
        let (chunk, start) = place(pushed.columns)
        if chunk == chunkTimes.count { chunkTimes.append((.max, .min)) }
        chunkTimes[chunk] = pushed.columns.timestamps.reduce(chunkTimes[chunk]) { (min($0.first, $1), max($0.last, $1)) }
        memoryBytes += pushed.columns.memoryBytes + MemoryLayout<Link>.stride * pushed.streams.count
        let mayReplace = pushed.columns.metadata.withUnsafeBytes(JoinTag.mayReplace)
        for stream in pushed.streams {
            let number = number(of: stream.labels, hash: stream.hash) ?? streams.count
            if number == streams.count {
                memoryBytes += stream.labels.memoryBytes + MemoryLayout<Stream>.stride + 24
                index.add(stream.hash)
                streams.append(Stream(labels: stream.labels))
            }
            let bytes = byteCount(of: stream.rows, in: pushed.columns)
            streams[number].note(pushed.columns, stream.rows, bytes: bytes)
            if mayReplace && pushed.columns.withMetadata(of: stream.rows, JoinTag.mayReplace) { streams[number].mayReplaceEntries = true }
            if !streams[number].isActive, streams[number].last >= activeSince {
                streams[number].isActive = true
                activeStreams += 1
            }
            link(Run(chunk: chunk, rows: stream.rows.lowerBound + start..<stream.rows.upperBound + start), to: number)
        }
    }

    /// What fills a good part of a chunk becomes a chunk as it is, the rest is copied to the open one.
    static func shares(_ entries: EntryColumns) -> Bool { max(entries.byteCount, 4 * entries.count) * 4 > chunkBytesMax }

    private mutating func place(_ entries: EntryColumns) -> (chunk: Int, start: Int) {
        if Self.shares(entries) {
            chunks.append(entries)
            return (chunks.count - 1, 0)
        }
        if open < 0 || chunks[open].byteCount + entries.byteCount > Self.chunkBytesMax || chunks[open].count > Self.chunkBytesMax {
            open = chunks.count
            chunks.append(EntryColumns())
        }
        let start = chunks[open].count
        chunks[open].append(contentsOf: entries)
        return (open, start)
    }

    private mutating func link(_ run: Run, to stream: Int) {
        let last = Int(streams[stream].lastRun)
        if last >= 0 && Int(links[last].chunk) == run.chunk && Int(links[last].end) == run.rows.lowerBound {
            links[last].end = UInt32(run.rows.upperBound)
            return
        }
        let added = Int32(links.count)
        links.append(Link(chunk: UInt32(run.chunk), start: UInt32(run.rows.lowerBound), end: UInt32(run.rows.upperBound)))
        if last >= 0 { links[last].next = added } else { streams[stream].firstRun = added }
        streams[stream].lastRun = added
    }

    /// Calls `body` with each run of the stream, in the order they arrived.
    ///
    /// - Parameter time: chunks outside of it are skipped.
    @inline(__always)
    public func forEachRun<E: Error>(of stream: Int, near time: TimeRange = .all, _ body: (Run) throws(E) -> Void) throws(E) {
        var at = Int(streams[stream].firstRun)
        while at >= 0 {
            let link = links[at]
            at = Int(link.next)
            let times = chunkTimes[Int(link.chunk)]
            if times.last < time.start || times.first > time.end { continue }
            try body(Run(chunk: Int(link.chunk), rows: Int(link.start)..<Int(link.end)))
        }
    }

    /// Appends the entries of the stream in `time`, ascending by it, those of one time in arrival order, exact duplicates (time, line, metadata) once.
    public func appendSorted(_ stream: Int, in time: TimeRange = .all, to out: inout EntryColumns) {
        forEachSortedRun(of: stream, in: time) { out.append(chunks[$0.chunk], rows: $0.rows) }
    }
}

extension HeadColumns.Stream {
    fileprivate mutating func note(_ entries: EntryColumns, _ added: Range<Int>, bytes addedBytes: Int) {
        for time in entries.timestamps[added] {
            if time <= last { isAscending = false }
            last = max(last, time)
            first = min(first, time)
        }
        rows += added.count
        bytes += addedBytes
    }
}
