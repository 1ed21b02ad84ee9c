import LogScan

/// A set of rows of a block, a bit each.
public struct RowBits: UnitSet, Equatable, Sendable {
    private(set) var words: [UInt64]
    let count: Int

    init(none count: Int) {
        self.count = count
        words = Array(repeating: 0, count: (count + 63) / 64)
    }

    public init(all count: Int) {
        self.count = count
        words = Array(repeating: .max, count: (count + 63) / 64)
        if count % 64 > 0 { words[words.count - 1] = 1 << UInt64(count % 64) - 1 }
    }

    /// - Parameter rows: ascending; nil: all.
    public init(_ rows: [UInt32]?, count: Int) {
        guard let rows else {
            self.init(all: count)
            return
        }
        self.init(none: count)
        var at = 0
        while at < rows.count {
            let row = Int(rows[at])
            let isFull = row & 63 == 0 && at + 63 < rows.count && Int(rows[at + 63]) == row + 63
            words[row >> 6] |= isFull ? .max : 1 << UInt64(row & 63)
            at += isFull ? 64 : 1
        }
    }

    /// Those whose codes are marked.
    ///
    /// - Precondition: there is a mark for each code.
    init(_ codes: Stored<UInt32>, among marks: [Bool]) {
        self.init(none: codes.count)
        if marks.contains(true) { marks.withUnsafeBufferPointer { [codes = codes.buffer] marks in insert { marks[Int(codes[$0])] } } }
    }

    subscript(row: Int) -> Bool { words[row >> 6] >> UInt64(row & 63) & 1 == 1 }

    mutating func insert(_ row: Int) { words[row >> 6] |= 1 << UInt64(row & 63) }

    /// Adds those that `isIn` says; it is asked about every row.
    @inline(__always)
    mutating func insert(where isIn: (Int) -> Bool) {
        for index in 0..<count >> 6 {
            var word: UInt64 = 0
            for bit in (0..<64).reversed() { word = word &+ word &+ UInt64(unsafeBitCast(isIn(index << 6 &+ bit), to: UInt8.self)) }
            words[index] |= word
        }
        for row in count & ~63..<count where isIn(row) { insert(row) }
    }

    func filter(_ isIncluded: (Int) -> Bool) -> RowBits {
        var kept = RowBits(none: count)
        for row in rows where isIncluded(Int(row)) { kept.insert(Int(row)) }
        return kept
    }

    /// Those of its rows whose places among them are in `places`.
    func picked(_ places: RowBits) -> RowBits {
        if places.count == count { return places }
        var (picked, place) = (self, 0)
        for index in words.indices where words[index] != 0 {
            var (rest, word): (UInt64, UInt64) = (words[index], 0)
            let (rows, shift) = (rest.nonzeroBitCount, place & 63)
            let all = UInt64.max >> (64 - rows)
            var bits = (places.words[place >> 6] >> shift | (shift + rows > 64 ? places.words[place >> 6 + 1] << (64 - shift) : 0)) & all
            place += rows
            if bits == all { continue }
            if rows == 64 { swap(&word, &bits) }
            while bits != 0 {
                word |= rest & (0 &- rest) & (0 &- bits & 1)
                (rest, bits) = (rest & (rest &- 1), bits >> 1)
            }
            picked.words[index] = word
        }
        return picked
    }

    /// The places that some of its rows have among them all.
    func places(of some: RowBits) -> [Int] {
        let population = some.population
        if self == some { return Array(0..<population) }
        return [Int](unsafeUninitializedCapacity: population) { places, filled in
            var (before, at) = (0, 0)
            for (word, wanted) in zip(words, some.words) {
                var rest = word & wanted
                while rest != 0 {
                    places[at] = before &+ (word == .max ? rest.trailingZeroBitCount : (word & ~rest & (rest &- 1)).nonzeroBitCount)
                    (rest, at) = (rest & (rest &- 1), at &+ 1)
                }
                before &+= word.nonzeroBitCount
            }
            filled = at
        }
    }

    public mutating func formUnion(_ other: RowBits) { other.words.withUnsafeBufferPointer { combine($0) { $0 | $1 } } }

    mutating func formUnion(_ other: Stored<UInt64>) { combine(other.buffer) { $0 | $1 } }

    public mutating func formIntersection(_ other: RowBits) { other.words.withUnsafeBufferPointer { combine($0) { $0 & $1 } } }

    public mutating func subtract(_ other: RowBits) { other.words.withUnsafeBufferPointer { combine($0) { $0 & ~$1 } } }

    /// Without a check for each word, so that the loop is vectorized.
    @inline(__always)
    private mutating func combine(_ other: UnsafeBufferPointer<UInt64>, _ operation: (UInt64, UInt64) -> UInt64) {
        precondition(other.count >= words.count)
        words.withUnsafeMutableBufferPointer { buffer in
            let words = buffer
            for index in words.indices { words[index] = operation(words[index], other[index]) }
        }
    }

    public var isEmpty: Bool { words.allSatisfy { $0 == 0 } }

    public var population: Int { words.reduce(0) { $0 + $1.nonzeroBitCount } }

    /// Ascending.
    public var rows: [UInt32] {
        let population = population
        if population == count { return RowLists.all(0..<count) }
        return [UInt32](unsafeUninitializedCapacity: population) { rows, filled in
            filled = population
            let rows = rows
            var at = 0
            for (index, word) in words.enumerated() {
                var rest = word
                while rest != 0 {
                    rows[at] = UInt32(truncatingIfNeeded: index &<< 6 &+ rest.trailingZeroBitCount)
                    at &+= 1
                    rest &= rest &- 1
                }
            }
        }
    }
}
