import LogModel

/// What one table of counts tells apart (docs/format/segment.md, "Counts").
///
/// Time is divided into slots. Slot 2n is the instant n × `width`, and slot 2n + 1 the time between
/// that and the next one, so the counts serve steps that include either their start or their end.
public struct CountLayout: Hashable, Sendable {
    /// The metadata of a table that has levels.
    public static let levelNames: Set = ["detected_level", "level"]
    /// The distinct sets of it in a segment, the empty one included.
    public static let setsMax = 256
    /// Blocks with other times have no counts, so that the bounds of slots cannot overflow.
    static let times: Range<Timestamp> = -(1 << 62)..<1 << 62

    var seconds: Int64
    public var hasLevels = false
    public var hasBytes = false
    /// Whether it tells the templates of a block apart. Since version 8.
    public var hasTemplates = false

    var width: Int64 { seconds &* 1_000_000_000 }

    func slot(of time: Timestamp) -> Int64 {
        let (quotient, rest) = time.quotientAndRemainder(dividingBy: width)
        return 2 * quotient + rest.signum()
    }

    @inline(__always)
    func bounds(of slot: Int64) -> (first: Timestamp, last: Timestamp) {
        let start = (slot >> 1) &* width
        if slot & 1 == 0 { return (start, start) }
        return (start &+ 1, start &+ width &- 1)
    }

    /// Whether this is the last time of a slot.
    public func endsSlot(at time: Timestamp) -> Bool {
        let rest = time % width
        return rest == 0 || rest == width - 1 || rest == -1
    }

    func encode(_ out: inout [UInt8]) {
        out.append(varint: Int(seconds))
        out.append((hasLevels ? 1 : 0) | (hasBytes ? 2 : 0) | (hasTemplates ? 4 : 0))
    }

    static func decode(_ reader: inout ByteReader) throws(FormatError) -> CountLayout {
        let seconds = try reader.wholeNumber()
        let flags = try reader.uint8()
        guard (1...86_400).contains(seconds), flags < 8 else {
            throw FormatError(.invalid("unknown layout of counts"), at: reader.offset)
        }
        return CountLayout(
            seconds: Int64(seconds), hasLevels: flags & 1 != 0, hasBytes: flags & 2 != 0,
            hasTemplates: flags & 4 != 0)
    }
}

extension SegmentDirectory.Block {
    var mayHaveCounts: Bool {
        CountLayout.times.contains(first) && CountLayout.times.contains(last)
    }
}
