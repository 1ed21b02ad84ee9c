import LogModel
import LogScan

/// Bytes one behind the other, and their lengths.
struct StringsForm: DictionaryTexts {
    static let number: UInt8 = 1

    var lengths: PackedIntegers
    var bytes: FramePlace
    var byteCount: Int

    /// Takes whatever there is.
    static func column(_ ranges: [UInt64], _ encoder: inout ColumnEncoder) -> Column {
        let (stamp, form) = make(ranges, &encoder, isIndexed: true)
        return Column(count: ranges.count, stamp: stamp, form: form)
    }

    /// - Parameter isIndexed: the values go into the block's filters.
    static func make(_ ranges: [UInt64], _ encoder: inout ColumnEncoder, isIndexed: Bool) -> (ColumnStamp, StringsForm) {
        let lines = encoder.lines
        var stamp = ColumnStamp(classes: [], shortest: Int.max, longest: 0)
        var lengths: [Int64] = []
        lengths.reserveCapacity(ranges.count)
        var byteCount = 0
        var classes: UInt16 = 0
        var longestWord = 0
        ByteClasses.table.withUnsafeBufferPointer { table in
            for range in ranges {
                let count = SlotValues.count(range)
                byteCount += count
                lengths.append(Int64(count))
                stamp.shortest = min(stamp.shortest, count)
                stamp.longest = max(stamp.longest, count)
                let value = lines + SlotValues.start(range)
                let kinds = ColumnStamp.kinds(UnsafeBufferPointer(start: value, count: count), table)
                (classes, longestWord) = (classes | kinds.classes, max(longestWord, kinds.longestWord))
                if isIndexed { encoder.grams.add(value, count) }
            }
        }
        stamp.classes = ByteClasses(rawValue: classes)
        stamp.longestWord = longestWord
        if stamp.mayBeNumbers { stamp.bounds = NumberBounds(texts: ranges, in: lines) }
        let packed = PackedIntegers.encode(lengths, into: &encoder.frames)
        let place = encoder.frames.add(byteCount) { out in
            var at = 0
            for range in ranges {
                let count = SlotValues.count(range)
                (out + at).update(from: lines + SlotValues.start(range), count: count)
                at += count
            }
        }
        return (stamp, StringsForm(lengths: packed, bytes: place, byteCount: byteCount))
    }

    func encode(_ out: inout [UInt8]) {
        lengths.encode(&out)
        out.append(varint: byteCount)
        bytes.encode(&out)
    }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> StringsForm {
        let lengths = try PackedIntegers.decode(&reader, count: head.count)
        let byteCount = try reader.varintCount()
        return StringsForm(lengths: lengths, bytes: try FramePlace.decode(&reader), byteCount: byteCount)
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) {
        var cursor = ColumnCursor(.texts)
        if let picks = values.picks {
            cursor.texts = try texts(values.frames, only: picks)
        } else {
            cursor.texts = try texts(values.frames, count: values.count)
        }
        column.add(cursor)
    }

    func texts(_ frames: ColumnFrames, count: Int) throws(FormatError) -> StoredTexts {
        StoredTexts(bytes: try frames.bytes(bytes, count: byteCount), ends: try lengths.ends(frames, total: byteCount))
    }

    private func texts(_ frames: ColumnFrames, only picks: [Int]) throws(FormatError) -> StoredTexts {
        let all = try frames.bytes(bytes, count: byteCount)
        let ranges = try lengths.ranges(frames, of: picks, below: byteCount)
        let total = ranges.reduce(0) { $0 + $1.count }
        guard total <= byteCount else { throw FormatError(.invalid("values total \(total) of \(byteCount) bytes"), at: 0) }
        var ends: [UInt32] = []
        ends.reserveCapacity(picks.count)
        let copy = frames.memory.make(UInt8.self, total) { out in
            var end = 0
            for range in ranges {
                UnsafeMutableRawBufferPointer(start: out + end, count: range.count).copyMemory(from: all[range].raw)
                end += range.count
                ends.append(UInt32(truncatingIfNeeded: end))
            }
        }
        return StoredTexts(bytes: copy, ends: frames.memory.copy(ends))
    }

    func mayHold(_ piece: ArraySlice<UInt8>, isWhole: Bool, _ look: PieceProof) -> Bool { look.mayStandInTexts(piece) }
}
