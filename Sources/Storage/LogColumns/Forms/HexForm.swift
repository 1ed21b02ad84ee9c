import Glibc
import LogModel
import LogScan

/// As many hexadecimal digits each, two to the byte.
struct HexForm: DictionaryTexts {
    static let number: UInt8 = 6
    private static let shortWidth = 8

    var width: Int
    var isUpper: Bool
    var bytes: FramePlace

    private var valueBytes: Int { (width + 1) / 2 }

    static func column(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        let (lines, width) = (encoder.lines, SlotValues.count(values.ranges[0]))
        guard (4...1024).contains(width) else { return nil }
        var (upper, lower): (UInt64, UInt64) = (0, 0)
        guard values.allSatisfy(in: lines, { _, value, count in count == width && HexText.isHex(value, width, &upper, &lower) }) else {
            return nil
        }
        let hasUpper = upper != 0
        if hasUpper && lower != 0 { return nil }
        let bytes = (width + 1) / 2
        // Short ones may be times, and digits alone leave some room.
        let isRandom = width > shortWidth && (upper | lower) != 0
        let place = encoder.frames.add(values.count * bytes, isRandom: isRandom) { out in
            _ = values.allSatisfy(in: lines) { index, value, _ in
                HexText.pack(value, width, into: out + index &* bytes)
                return true
            }
            for index in 0..<values.count { encoder.keys.add(out + index &* bytes, bytes, width: width) }
        }
        return Column(
            count: values.count,
            stamp: ColumnStamp(
                classes: hasUpper ? [.digit, .upperHex] : lower != 0 ? [.digit, .lowerHex] : .digit,
                shortest: width, longest: width, longestWord: width),
            form: HexForm(width: width, isUpper: hasUpper, bytes: place))
    }

    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? {
        guard values.are(Self.self, { $0.width == width && $0.isUpper == isUpper }) else { return nil }
        let one = valueBytes
        let packed = values.gathered { $0.packed[$1.lowerBound * one..<$1.upperBound * one] }
        let isRandom = width > Self.shortWidth && packed.contains { $0 & 15 > 9 }
        let place = encoder.frames.add(packed.count, isRandom: isRandom) { out in
            out.update(from: packed, count: packed.count)
            for value in 0..<values.count { encoder.keys.add(out + value * one, one, width: width) }
        }
        return values.column(Self(width: width, isUpper: isUpper, bytes: place))
    }

    func encode(_ out: inout [UInt8]) {
        out.append(varint: width << 1 | (isUpper ? 1 : 0))
        bytes.encode(&out)
    }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> HexForm {
        let packed = try reader.varintCount()
        return HexForm(width: packed >> 1, isUpper: packed & 1 == 1, bytes: try FramePlace.decode(&reader))
    }

    private func packed(_ frames: ColumnFrames, count: Int) throws(FormatError) -> Stored<UInt8> {
        let (bytes, isTooLong) = count.multipliedReportingOverflow(by: valueBytes)
        if isTooLong { throw FormatError(.invalid("values of \(width) digits"), at: 0) }
        return try frames.bytes(self.bytes, count: bytes)
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) {
        var cursor = ColumnCursor(.hex)
        (cursor.width, cursor.isUpper) = (width, isUpper)
        let (all, one) = (try packed(values.frames, count: values.count), valueBytes)
        cursor.packed = all
        if let picks = values.picks {
            cursor.packed = values.frames.memory.make(UInt8.self, picks.count * one) { out in
                for (at, pick) in picks.enumerated() {
                    UnsafeMutableRawBufferPointer(start: out + at * one, count: one).copyMemory(
                        from: all[pick * one..<(pick + 1) * one].raw)
                }
            }
        }
        column.add(cursor)
    }

    /// Which values are this one; nil: none is.
    func find(_ value: [UInt8], _ frames: ColumnFrames, count: Int) throws(FormatError) -> RowBits? {
        if value.count != width { return nil }
        var cursor = ColumnCursor(.hex)
        (cursor.width, cursor.isUpper, cursor.packed) = (width, isUpper, try packed(frames, count: count))
        return cursor.wholeHex(LineNeedle(value), count: count)
    }

    /// Nil if the values are shorter than the prefixes.
    func values(beginningWith prefixes: HexPrefixes, _ frames: ColumnFrames, count: Int) throws(FormatError) -> RowBits? {
        guard width >= HexPrefixes.digits else { return nil }
        let packed = try packed(frames, count: count)
        let stride = valueBytes
        var found = RowBits(none: count)
        found.insert { prefixes.contains(packed[$0 &* stride], packed[$0 &* stride &+ 1]) }
        return found
    }

    func texts(_ frames: ColumnFrames, count: Int) throws(FormatError) -> StoredTexts {
        var cursor = ColumnCursor(.hex)
        (cursor.width, cursor.isUpper, cursor.packed) = (width, isUpper, try packed(frames, count: count))
        var ends: [UInt32] = []
        ends.reserveCapacity(count)
        let bytes = frames.memory.make(UInt8.self, count * width) { memory in
            var out = LineBuffer(memory, capacity: count * width)
            for at in 0..<count where cursor.append(at, time: 0, to: &out) { ends.append(UInt32(truncatingIfNeeded: out.count)) }
        }
        return StoredTexts(bytes: bytes, ends: frames.memory.copy(ends))
    }

    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool {
        piece.count < width || look.mayBeKey(piece)
    }
}

extension ColumnCursor {
    /// Of hexadecimal digits: values that are the needle, which is as long as they are. Nil: none is.
    func wholeHex(_ needle: LineNeedle, count: Int) -> RowBits? {
        let letters: ClosedRange<UInt8> = isUpper && !needle.isFolded ? 65...70 : 97...102
        guard needle.bytes.allSatisfy({ $0 &- 48 < 10 || letters.contains($0) }) else { return nil }
        let bytes = (width + 1) / 2
        var wanted = [UInt8](repeating: 0, count: bytes)
        needle.bytes.withUnsafeBufferPointer { digits in
            wanted.withUnsafeMutableBufferPointer { HexText.pack(digits.baseAddress!, width, into: $0.baseAddress!) }
        }
        var bits: RowBits?
        let values = packed[0..<count * bytes].buffer.baseAddress!
        wanted.withUnsafeBufferPointer { wanted in
            for index in 0..<count {
                let value = values + index &* bytes
                if value[0] == wanted[0] && memcmp(value, wanted.baseAddress!, bytes) == 0 {
                    if bits == nil { bits = RowBits(none: count) }
                    bits!.insert(index)
                }
            }
        }
        return bits
    }
}
