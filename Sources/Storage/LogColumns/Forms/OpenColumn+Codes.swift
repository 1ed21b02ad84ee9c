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

    /// Numbers the distinct numbers through a hash table, which saves rendering them.
    private static func hashedCodes(_ numbers: Stored<Int64>, most: Int) -> RowCodes? {
        // At most a quarter full, because each collision costs a mispredicted branch.
        let mask = 4 << (Int.bitWidth - numbers.count.leadingZeroBitCount) - 1
        // The first row with a number, plus one; 0: free.
        let table = UnsafeMutableBufferPointer<UInt32>.allocate(capacity: mask + 1)
        defer { table.deallocate() }
        table.initialize(repeating: 0)
        let numbers = numbers.buffer
        var distinct: UInt32 = 0
        let codes = [UInt32](unsafeUninitializedCapacity: numbers.count) { codes, filled in
            let codes = codes
            for (row, number) in numbers.enumerated() {
                var at = Int(truncatingIfNeeded: ByteHash.mix(UInt64(bitPattern: number))) & mask
                while table[at] != 0 && numbers[Int(table[at]) &- 1] != number { at = (at &+ 1) & mask }
                if table[at] == 0 {
                    table[at] = UInt32(truncatingIfNeeded: row &+ 1)
                    codes[row] = distinct
                    distinct &+= 1
                    if distinct > most { return }
                } else {
                    codes[row] = codes[Int(table[at]) &- 1]
                }
            }
            filled = numbers.count
        }
        return distinct <= most ? RowCodes(codes, count: Int(distinct)) : nil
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

extension ColumnBlock {
    /// See ``OpenColumn/codes(most:times:)``. Every template with the column asks for them.
    func codes(of number: Int, most: Int) throws(FormatError) -> RowCodes? {
        let column = try column(number)
        if let known = column.knownCodes, known.codes != nil || known.most >= most { return known.codes }
        let codes = try column.codes(most: most, times: time(ofValueIn: number))
        column.knownCodes = (codes, most)
        return codes
    }

    /// The values of a column as texts: those of a dictionary or constant, or one for each value.
    func texts(of number: Int) throws(FormatError) -> ColumnCursor {
        let column = try column(number)
        if let cursor = column.plain, cursor.kind == .dictionary || cursor.kind == .constant { return cursor }
        var cursor = ColumnCursor(.texts)
        cursor.texts = try column.written(time(ofValueIn: number))
        return cursor
    }

    private func time(ofValueIn column: Int) -> (Int) -> Timestamp { { self.times[Int(self.rows(of: column)[$0])] } }
}
