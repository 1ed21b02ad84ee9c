import LogModel

extension OpenColumn {
    /// The different values, and of each value the number of its own.
    func distinctValues(times: (Int) -> Timestamp) throws(FormatError) -> (texts: [[UInt8]], codes: [UInt32]) {
        switch plain?.kind {
        case .constant?: return ([Array(pieces[0].cursor.texts.bytes.raw)], Array(repeating: 0, count: count))
        case .dictionary?:
            let cursor = pieces[0].cursor
            return ((0..<cursor.texts.count).map { Array(cursor.texts[$0].raw) }, Array(cursor.codes.buffer))
        default:
            let texts = try written(times)
            let found = DistinctValues(texts, most: count)!
            return (found.values.map { Array(texts.bytes[SlotValues.start($0)..<SlotValues.end($0)].raw) }, found.codes.map { UInt32($0) })
        }
    }

    /// Of each value a number that only equal ones share; nil: more than `most` differ.
    func codes(most: Int, times: (Int) -> Timestamp) throws(FormatError) -> RowCodes? {
        if pieces.count == 1 {
            let cursor = pieces[0].cursor
            switch cursor.kind {
            case .constant: return RowCodes(Array(repeating: 0, count: count), count: 1)
            case .dictionary: return RowCodes(Array(cursor.codes.buffer), count: cursor.texts.count)
            // Of decimals with as many digits behind the point the numbers tell them apart.
            case .decimals where cursor.codes.buffer.contains(where: { $0 != cursor.codes[0] }): break
            case .integers, .digits, .decimals: return Self.codes(cursor.numbers.buffer) ?? Self.hashedCodes(cursor.numbers, most: most)
            case .texts, .hex, .times, .clock: break
            }
        }
        return DistinctValues(try written(times), most: most).map { RowCodes($0.codes.map { UInt32($0) }, count: $0.count) }
    }

    /// Compares the numbers' bytes, which saves rendering them.
    private static func hashedCodes(_ numbers: Stored<Int64>, most: Int) -> RowCodes? {
        guard let bytes = numbers.raw.baseAddress?.assumingMemoryBound(to: UInt8.self) else { return nil }
        let width = MemoryLayout<Int64>.stride
        let values = SlotValues(ranges: (0..<numbers.count).map { SlotValues.range($0 &* width, ($0 &+ 1) &* width) })
        // Without a limit it never gives up early: a few thousand users repeat only late in a block.
        guard let distinct = DistinctValues(values, bytes, most: numbers.count), distinct.count <= most else { return nil }
        return RowCodes(distinct.codes.map { UInt32(truncatingIfNeeded: $0) }, count: distinct.count)
    }

    /// Nil: they lie too far apart.
    private static func codes(_ numbers: UnsafeBufferPointer<Int64>) -> RowCodes? {
        var (low, high) = (Int64.max, Int64.min)
        for number in numbers { (low, high) = (min(low, number), max(high, number)) }
        let span = UInt64(bitPattern: high &- low)
        guard span < 4 * UInt64(numbers.count) else { return nil }
        return RowCodes(numbers.map { UInt32(truncatingIfNeeded: $0 &- low) }, count: Int(span) + 1)
    }
}
