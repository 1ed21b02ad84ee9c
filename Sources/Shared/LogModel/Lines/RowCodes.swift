/// A number for each row of a block, as rows that are alike in something share it.
public struct RowCodes: Sendable {
    public private(set) var codes: [UInt32]
    /// All of them are below it.
    public private(set) var count: Int

    /// So many pairs have a place in a table.
    private static let pairsMost = 1 << 18

    public init(_ codes: [UInt32], count: Int) { (self.codes, self.count) = (codes, count) }

    /// Numbers what rows share in both. Number 0 are those that had it twice.
    ///
    /// - Parameter made: called for each other number, in their order, with what it is made of.
    public mutating func join(_ other: RowCodes, _ made: (Int, Int) -> Void = { _, _ in }) {
        var next: UInt32 = 1
        let (width, before) = (other.count, count)
        codes.withUnsafeMutableBufferPointer { codes in
            other.codes.withUnsafeBufferPointer { others in
                if before * width <= Self.pairsMost {
                    var numbers = [UInt32](repeating: .max, count: max(1, before * width))
                    numbers[0] = 0
                    numbers.withUnsafeMutableBufferPointer { numbers in
                        for row in codes.indices {
                            let pair = Int(codes[row]) &* width &+ Int(others[row])
                            if numbers[pair] == .max {
                                numbers[pair] = next
                                next += 1
                                made(Int(codes[row]), Int(others[row]))
                            }
                            codes[row] = numbers[pair]
                        }
                    }
                } else {
                    var pairs: [UInt64] = [0]
                    var index = HashIndex(capacity: codes.count + 1)
                    index.add(withUnsafeBytes(of: pairs[0], KeyedHash.of))
                    for row in codes.indices {
                        let pair = UInt64(codes[row]) << 32 | UInt64(others[row])
                        let hash = withUnsafeBytes(of: pair, KeyedHash.of)
                        if let known = index.number(hash, where: { pairs[$0] == pair }) {
                            codes[row] = UInt32(known)
                        } else {
                            index.add(hash)
                            pairs.append(pair)
                            made(Int(codes[row]), Int(others[row]))
                            codes[row] = next
                            next += 1
                        }
                    }
                }
            }
        }
        count = Int(next)
    }
}
