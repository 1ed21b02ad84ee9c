import LogCatalog
import LogModel

/// Where the entries of a segment came from (docs/format/segment.md, "Origin"): with it a lost catalog is made anew from the segments, and
/// leftovers are told from what is needed.
public struct SegmentOrigin: Equatable, Sendable {
    /// As the catalog has them: ``SegmentRecord/order`` and ``SegmentRecord/level``.
    public var order: UInt64
    public var level: Int
    /// All its entries were in log files up to this number.
    public var log: UInt64
    /// Of a flush how much of that file holds its entries.
    public var logBytes = 0
    /// The segments whose place it takes, ascending; none for one that a flush wrote.
    public var parts: [UInt64] = []
    /// Those whose place the parts had taken, ascending.
    var older: [UInt64] = []

    public static func flushed(_ id: UInt64, log: UInt64, logBytes: Int, order: UInt64? = nil) -> SegmentOrigin {
        var origin = SegmentOrigin(order: order ?? id, level: 0, log: log)
        origin.logBytes = logBytes
        return origin
    }

    /// All segments whose entries are in this one.
    public var ancestors: Set<UInt64> { Set(parts).union(older) }

    /// - Parameters:
    ///   - log: of all that is in segments now.
    ///   - sources: number, order in arrival, and origin if it is known.
    public init(replacing sources: [(id: UInt64, order: UInt64, origin: SegmentOrigin?)], level: Int, log: UInt64) {
        self.init(
            order: ArrivalOrder.replacing(sources.map(\.order).min()!), level: level, log: log, parts: sources.map(\.id).sorted(),
            older: Set(sources.flatMap { ($0.origin?.parts ?? []) + ($0.origin?.older ?? []) }).sorted())
    }

    init(order: UInt64, level: Int, log: UInt64, parts: [UInt64] = [], older: [UInt64] = []) {
        (self.order, self.level, self.log, self.parts, self.older) = (order, level, log, parts, older)
    }

    func encode(_ out: inout [UInt8]) {
        out.append(varint: order)
        out.append(varint: level)
        out.append(varint: log)
        out.append(varint: logBytes)
        for ids in [parts, older] {
            out.append(varint: ids.count)
            var before: UInt64 = 0
            for id in ids {
                out.append(varint: id - before)
                before = id
            }
        }
    }

    static func decode(_ reader: inout ByteReader) throws(FormatError) -> SegmentOrigin {
        var origin = SegmentOrigin(order: try reader.varint(), level: try reader.wholeNumber(), log: try reader.varint())
        origin.logBytes = try reader.wholeNumber()
        origin.parts = try ids(&reader)
        origin.older = try ids(&reader)
        return origin
    }

    private static func ids(_ reader: inout ByteReader) throws(FormatError) -> [UInt64] {
        var ids: [UInt64] = []
        for _ in 0..<(try reader.elementCount()) {
            let at = reader.offset
            let (id, overflow) = (ids.last ?? 0).addingReportingOverflow(try reader.varint())
            guard !overflow && id > ids.last ?? 0 else { throw FormatError(.invalid("segment IDs are not ascending"), at: at) }
            ids.append(id)
        }
        return ids
    }
}
