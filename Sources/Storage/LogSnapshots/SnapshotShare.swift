import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogSegments
import LogStorage

/// One node's part of a snapshot in a distributed query (decision 0035).
///
/// A row belongs to the earliest segment that has it, unless any other replaces it. So a node needs, besides its own segments, those that overlap
/// them in time, and then the shares have every row exactly once.
public struct SnapshotShare: Equatable, Sendable {
    public struct Part: Equatable, Sendable {
        var record: SegmentRecord
        /// Its position among all segments of the query, which orders entries of one timestamp.
        var rank: Int
        /// The streams of the segment are cut into so many pieces of about equal size.
        var pieces: Int
        /// None: it is read only to find duplicates.
        var owned: [Int]

        /// For each stream whether it is in an owned piece.
        func ownedStreams(of table: StreamTable) -> [Bool] {
            let pieceRows = record.rows / pieces + 1
            var before = 0
            return table.rows.map { rows in
                defer { before += Int(rows) }
                return owned.contains(before / pieceRows)
            }
        }
    }

    /// In arrival order.
    var parts: [Part] = []
    /// Only the node that has received the query has the unflushed entries.
    var hasUnflushed = false
    var now: Timestamp
    /// See ``RetentionHorizon/checksum``.
    var retention: UInt32

    public func rawBytes(in time: TimeRange) -> Int { parts.reduce(0) { $0 &+ $1.record.rawBytes(in: time) / $1.pieces * $1.owned.count } }

    /// Returns a share without any rows.
    public func emptied() -> SnapshotShare { SnapshotShare(now: now, retention: retention) }
}

extension StoreSnapshot {
    /// The raw bytes of the segments in `time`, assuming that entries are spread evenly.
    public func storedBytes(in time: TimeRange) -> Int {
        view.stored.days.records(in: time).reduce(0) { $0 &+ $1.rawBytes(in: time) }
    }

    /// Divides the rows in `time` among nodes. A piece of a segment goes to the same node in every query, so that their caches add up, unless
    /// that node would get a quarter more than the average (Mirrokni et al., "Consistent Hashing with Bounded Loads", 2018).
    ///
    /// - Returns: a share for `home`, and for each other node that has anything to do.
    public func shares(of time: TimeRange, matching: LabelMatching?, among nodes: [UInt64], home: UInt64, pieceBytes: Int)
        -> [UInt64: SnapshotShare]
    {
        let records = view.stored.days.records(in: time)
        let counts = records.map { max(1, min(64, $0.streams, $0.rawBytes / max(1, pieceBytes))) }
        let weights = zip(records, counts).map { $0.rawBytes(in: time) / $1 + 1 }
        let capacity = zip(weights, counts).reduce(0) { $0 &+ $1.0 &* $1.1 } / nodes.count / 4 * 5
        var (loads, owned) = ([UInt64: Int](), [UInt64: [Int: [Int]]]())
        let replacing = TimeSpans(unflushedReplacingTimes(matching))
        for (rank, record) in records.enumerated() {
            // Only the home node sees the unflushed rows that replace stored ones.
            let nodes = replacing.overlaps(record.firstTime, record.lastTime) ? [home] : nodes
            for piece in 0..<counts[rank] {
                let ranking = SharedWork.ranking(nodes, for: "\(record.id)/\(piece)")
                let fitting = ranking.first { loads[$0] == nil || loads[$0, default: 0] + weights[rank] <= capacity }
                let node = fitting ?? ranking.min { loads[$0, default: 0] < loads[$1, default: 0] } ?? home
                loads[node, default: 0] += weights[rank]
                owned[node, default: [:]][rank, default: []].append(piece)
            }
        }
        var shares: [UInt64: SnapshotShare] = [:]
        for node in Set(owned.keys).union([home]) {
            var share = SnapshotShare(hasUnflushed: node == home, now: view.now, retention: view.horizon.checksum)
            let ownedTimes = (owned[node] ?? [:]).keys.map { (records[$0].firstTime, records[$0].lastTime) }
            let own = TimeSpans(ownedTimes + (node == home ? unflushedTimes(matching) : []))
            for (rank, record) in records.enumerated() {
                let pieces = owned[node]?[rank] ?? []
                guard !pieces.isEmpty || own.overlaps(record.firstTime, record.lastTime) else { continue }
                share.parts.append(SnapshotShare.Part(record: record, rank: rank, pieces: counts[rank], owned: pieces))
            }
            shares[node] = share
        }
        return shares
    }

    private func unflushedReplacingTimes(_ matching: LabelMatching?) -> [(Timestamp, Timestamp)] {
        var times: [(Timestamp, Timestamp)] = []
        for head in view.heads {
            for (number, stream) in head.streams.enumerated() where stream.mayReplaceEntries && matching?.matches(stream.labels) != false {
                head.forEachRun(of: number) { run in
                    let chunk = head.chunks[run.chunk]
                    guard chunk.withMetadata(of: run.rows, JoinTag.mayReplace) else { return }
                    for row in run.rows where chunk.withMetadata(of: row..<row + 1, JoinTag.mayReplace) {
                        times.append((chunk.timestamps[row], chunk.timestamps[row]))
                    }
                }
            }
        }
        return times
    }

    private func unflushedTimes(_ matching: LabelMatching?) -> [(Timestamp, Timestamp)] {
        view.heads.flatMap { $0.streams.lazy.filter { matching?.matches($0.labels) != false }.map { ($0.first, $0.last) } }
    }
}

extension SegmentRecord {
    fileprivate func rawBytes(in time: TimeRange) -> Int {
        Int(Double(min(rawBytes, 1 << 50)) * time.share(ofFirst: firstTime, last: lastTime))
    }
}

/// A union of closed intervals.
private struct TimeSpans {
    /// Disjoint and ascending.
    private var spans: [(first: Timestamp, last: Timestamp)] = []

    init(_ all: [(Timestamp, Timestamp)]) { for (first, last) in all.sorted(by: <) { insert(first, last) } }

    private func touching(_ first: Timestamp, _ last: Timestamp) -> Range<Int> {
        let start = spans.partition { $0.last < first }
        return start..<max(start, spans.partition { $0.first <= last })
    }

    func overlaps(_ first: Timestamp, _ last: Timestamp) -> Bool { !touching(first, last).isEmpty }

    mutating func insert(_ first: Timestamp, _ last: Timestamp) {
        let range = touching(first, last)
        spans.replaceSubrange(range, with: [(min(first, spans[range].first?.first ?? first), max(last, spans[range].last?.last ?? last))])
    }
}

extension SnapshotShare {
    public func encode(_ out: inout [UInt8]) {
        out.append(int64: now)
        out.append(uint32: retention)
        out.append(varint: parts.count)
        for part in parts {
            let (record, place) = (part.record, part.record.place)
            for number in [record.id, record.order, place.map { $0.object + 1 } ?? 0] { out.append(varint: number) }
            for time in [record.firstTime, record.lastTime] { out.append(int64: time) }
            let numbers = [record.level, record.rows, record.streams, record.rawBytes, record.storedBytes, record.tailOffset]
            for number in numbers + [place?.offset ?? 0, place?.objectBytes ?? 0, part.rank, part.pieces, part.owned.count] + part.owned {
                out.append(varint: number)
            }
        }
    }

    public init(_ reader: inout ByteReader, tenant: String) throws(FormatError) {
        (now, retention) = (try reader.int64(), try reader.uint32())
        for _ in 0..<(try reader.elementCount()) {
            let (id, order, object) = (try reader.varint(), try reader.varint(), try reader.varint())
            let (first, last) = (try reader.int64(), try reader.int64())
            let numbers = try (0..<10).map { _ throws(FormatError) in try reader.wholeNumber() }
            let owned = try (0..<reader.elementCount()).map { _ throws(FormatError) in try reader.wholeNumber() }
            guard numbers.allSatisfy({ $0 < 1 << 50 }), numbers[5] <= numbers[4], numbers[8] < 1 << 30, numbers[9] > 0 else {
                throw FormatError(.invalid("segment \(id) of a share"), at: reader.offset)
            }
            let record = SegmentRecord(
                id: id, tenant: tenant, order: order, level: numbers[0], firstTime: first, lastTime: last, rows: numbers[1],
                streams: numbers[2], rawBytes: numbers[3], storedBytes: numbers[4], tailOffset: numbers[5],
                place: object == 0 ? nil : SegmentRecord.Place(object: object - 1, offset: numbers[6], objectBytes: numbers[7]))
            parts.append(Part(record: record, rank: numbers[8], pieces: numbers[9], owned: owned))
        }
    }
}
