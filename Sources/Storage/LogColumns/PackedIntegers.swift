import LogModel

/// Where a column's bytes stand: in which frame of the block, and from which byte of it.
struct FramePlace: Equatable, Sendable {
    var frame: Int
    var offset: Int

    func encode(_ out: inout [UInt8]) {
        out.append(varint: frame)
        out.append(varint: offset)
    }

    static func decode(_ reader: inout ByteReader) throws(FormatError) -> FramePlace {
        FramePlace(frame: try reader.varintCount(), offset: try reader.varintCount())
    }
}

/// Integers as differences to a base, or to the one before plus the base, cut into planes: all lowest bytes, then all second bytes …
///
/// Planes leave to zstd's entropy coder what bit-packing would do, and keep each byte in its place.
public struct PackedIntegers: Equatable, Sendable {
    public var count: Int
    var base: Int64
    /// Each value is the one before (the first: 0) plus base plus what is packed.
    var isDelta: Bool
    /// Planes, 0…8; 0: nothing is packed.
    var width: Int
    var place: FramePlace

    static func encode(_ values: [Int64], into frames: inout FrameBuilder) -> PackedIntegers {
        values.withUnsafeBufferPointer { values in
            guard let first = values.first else {
                return PackedIntegers(count: 0, base: 0, isDelta: false, width: 0, place: FramePlace(frame: 0, offset: 0))
            }
            var (low, high) = (first, first)
            var (lowStep, highStep) = (first, first)
            var before: Int64 = 0
            for value in values {
                low = min(low, value)
                high = max(high, value)
                let step = value &- before
                lowStep = min(lowStep, step)
                highStep = max(highStep, step)
                before = value
            }
            let plain = UInt64(bitPattern: high &- low)
            let delta = UInt64(bitPattern: highStep &- lowStep)
            let isDelta = delta < plain / 4
            let width = (71 - (isDelta ? delta : plain).leadingZeroBitCount) / 8
            let base = isDelta ? lowStep : low
            var packed = PackedIntegers(
                count: values.count, base: base, isDelta: isDelta, width: width, place: FramePlace(frame: 0, offset: 0))
            if width > 0 {
                let count = values.count
                packed.place = frames.add(count * width, partBytes: count) { out in
                    for plane in 0..<width {
                        let (bytes, shift) = (out + plane * count, Int64(8 * plane))
                        bytes[0] = UInt8(truncatingIfNeeded: (first &- base) &>> shift)
                        if isDelta {
                            for at in 1..<count { bytes[at] = UInt8(truncatingIfNeeded: (values[at] &- values[at &- 1] &- base) &>> shift) }
                        } else {
                            for at in 1..<count { bytes[at] = UInt8(truncatingIfNeeded: (values[at] &- base) &>> shift) }
                        }
                    }
                }
            }
            return packed
        }
    }

    /// The same of values that are known to lie in 0..<limit.
    static func encode(_ codes: [Int64], below limit: Int, into frames: inout FrameBuilder) -> PackedIntegers {
        guard (2...256).contains(limit) else { return encode(codes, into: &frames) }
        let place = frames.add(codes.count) { out in
            codes.withUnsafeBufferPointer { codes in for at in codes.indices { out[at] = UInt8(truncatingIfNeeded: codes[at]) } }
        }
        return PackedIntegers(count: codes.count, base: 0, isDelta: false, width: 1, place: place)
    }

    func encode(_ out: inout [UInt8]) {
        out.append(UInt8(width) | (isDelta ? 0x80 : 0))
        out.append(varint: Varint.zigzag(base))
        if width > 0 { place.encode(&out) }
    }

    static func decode(_ reader: inout ByteReader, count: Int) throws(FormatError) -> PackedIntegers {
        let at = reader.offset
        let byte = try reader.uint8()
        var packed = PackedIntegers(
            count: count, base: Varint.unzigzag(try reader.varint()), isDelta: byte & 0x80 != 0, width: Int(byte & 0x7F),
            place: FramePlace(frame: 0, offset: 0))
        guard packed.width <= 8 else { throw FormatError(.invalid("integers of \(packed.width) bytes"), at: at) }
        if packed.width > 0 { packed.place = try FramePlace.decode(&reader) }
        return packed
    }

    // MARK: - Reading

    /// - Parameter only: the numbers of the values that are wanted, ascending; nil: all.
    func values(_ frames: ColumnFrames, only picks: [Int]? = nil) throws(FormatError) -> Stored<Int64> {
        let packed = try packed(frames)
        return frames.memory.make(Int64.self, picks?.count ?? count) { out in
            if let picks { few(packed, picks, into: out) } else { unpack(packed, into: out) }
        }
    }

    private func packed(_ frames: ColumnFrames) throws(FormatError) -> UnsafePointer<UInt8> {
        let (bytes, isTooLong) = count.multipliedReportingOverflow(by: width)
        if isTooLong { throw FormatError(.invalid("\(count) integers"), at: 0) }
        return try frames.bytes(place, count: bytes).buffer.baseAddress!
    }

    /// The values, all of them in 0..<limit.
    ///
    /// - Precondition: `limit` is at most 2^16.
    func shortCodes(_ frames: ColumnFrames, below limit: Int) throws(FormatError) -> [UInt16] {
        if !isDelta && width == 0 && base == 0 && limit > 0 { return Array(repeating: 0, count: count) }
        guard !isDelta && width == 1 && base == 0 else {
            return try codes(frames, below: limit).buffer.map { UInt16(truncatingIfNeeded: $0) }
        }
        let (packed, count) = (try packed(frames), count)
        var largest: UInt8 = 0
        for at in 0..<count { largest = max(largest, packed[at]) }
        guard Int(largest) < limit else { throw FormatError(.invalid("value \(largest) of \(limit)"), at: 0) }
        return [UInt16](unsafeUninitializedCapacity: count) { out, filled in
            let out = out
            for at in 0..<count { out[at] = UInt16(packed[at]) }
            filled = count
        }
    }

    /// The values, all of them in 0..<limit.
    ///
    /// - Precondition: `limit` is at most 2^32.
    func codes(_ frames: ColumnFrames, below limit: Int, only picks: [Int]? = nil) throws(FormatError) -> Stored<UInt32> {
        if picks == nil && !isDelta && width <= 2 && base >= 0 && base < 1 << 31 {
            // None can be beyond 32 bits: no need to look at each as a whole.
            let packed = try packed(frames)
            var largest: UInt32 = 0
            let codes = frames.memory.make(UInt32.self, count) { out in
                unpack(packed, into: out)
                for at in 0..<count { largest = max(largest, out[at]) }
            }
            guard count == 0 || largest < limit else { throw FormatError(.invalid("value \(largest) of \(limit)"), at: 0) }
            return codes
        }
        let values = try values(frames, only: picks).buffer
        if let value = values.first(where: { $0 < 0 || $0 >= limit }) { throw FormatError(.invalid("value \(value) of \(limit)"), at: 0) }
        return frames.memory.make(UInt32.self, values.count) { out in
            for (at, value) in values.enumerated() { out[at] = UInt32(truncatingIfNeeded: value) }
        }
    }

    /// Of values that are lengths, and come to `total`, where each ends when all stand one behind the other.
    func ends(_ frames: ColumnFrames, total: Int) throws(FormatError) -> Stored<UInt32> {
        let lengths = try codes(frames, below: min(total + 1, 1 << 32)).buffer
        var end = 0
        let ends = frames.memory.make(UInt32.self, lengths.count) { out in
            for (at, length) in lengths.enumerated() {
                end &+= Int(length)
                out[at] = UInt32(truncatingIfNeeded: end)
            }
        }
        guard end == total else { throw FormatError(.invalid("values total \(end) of \(total) bytes"), at: 0) }
        return ends
    }

    private func few(_ packed: UnsafePointer<UInt8>, _ picks: [Int], into out: UnsafeMutablePointer<Int64>) {
        var (before, next): (Int64, Int) = (0, 0)
        for (at, pick) in picks.enumerated() {
            if isDelta {
                before = before &+ sum(packed, next..<pick + 1)
                next = pick + 1
                out[at] = before
            } else {
                out[at] = sum(packed, pick..<pick + 1)
            }
        }
    }

    /// Of values that are lengths, where the wanted ones lie when all stand one behind the other.
    func ranges(_ frames: ColumnFrames, of picks: [Int], below limit: Int) throws(FormatError) -> [Range<Int>] {
        if isDelta {
            let values = try values(frames)
            var (start, next) = (0, 0)
            return try picks.map { (pick) throws(FormatError) in
                for at in next..<pick { start = start &+ Int(values[at]) }
                next = pick
                return try range(start, Int(values[pick]), limit)
            }
        }
        let packed = try packed(frames)
        var (start, next) = (0, 0)
        return try picks.map { (pick) throws(FormatError) in
            start = start &+ Int(sum(packed, next..<pick))
            next = pick
            return try range(start, Int(sum(packed, pick..<pick + 1)), limit)
        }
    }

    private func range(_ start: Int, _ count: Int, _ limit: Int) throws(FormatError) -> Range<Int> {
        guard start >= 0, start <= limit, count >= 0, count <= limit - start else {
            throw FormatError(.invalid("a value of \(count) bytes at \(start) of \(limit)"), at: 0)
        }
        return start..<start + count
    }

    /// Of the integers as they are packed, each with its base.
    @inline(__always)
    private func sum(_ packed: UnsafePointer<UInt8>, _ range: Range<Int>) -> Int64 {
        var sum = base &* Int64(range.count)
        for plane in 0..<width {
            var bytes: UInt64 = 0
            for at in range { bytes &+= UInt64(packed[at &+ plane &* count]) }
            sum = sum &+ Int64(bitPattern: bytes << UInt64(8 &* plane))
        }
        return sum
    }

    /// One loop for each width: these run over every value of every column that a query opens.
    private func unpack<T: FixedWidthInteger>(_ packed: UnsafePointer<UInt8>, into out: UnsafeMutablePointer<T>) {
        let count = count
        switch width {
        case 0: fill(out) { _ in 0 }
        case 1: fill(out) { Int64(packed[$0]) }
        case 2: fill(out) { Int64(packed[$0]) | Int64(packed[$0 &+ count]) << 8 }
        case 3: fill(out) { Int64(packed[$0]) | Int64(packed[$0 &+ count]) << 8 | Int64(packed[$0 &+ 2 &* count]) << 16 }
        default:
            fill(out) { at in
                var value: UInt64 = 0
                for plane in 0..<width { value |= UInt64(packed[at &+ plane &* count]) << UInt64(8 &* plane) }
                return Int64(bitPattern: value)
            }
        }
    }

    @inline(__always)
    private func fill<T: FixedWidthInteger>(_ out: UnsafeMutablePointer<T>, _ raw: (Int) -> Int64) {
        let base = base
        if isDelta {
            var before: Int64 = 0
            for at in 0..<count {
                before = before &+ base &+ raw(at)
                out[at] = T(truncatingIfNeeded: before)
            }
        } else {
            for at in 0..<count { out[at] = T(truncatingIfNeeded: base &+ raw(at)) }
        }
    }
}
