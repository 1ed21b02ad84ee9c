import CShims

/// Finds things by their hash again, for owners who keep the things and their order themselves: nothing is held twice, nor hashed to grow.
///
///     let number = index.number(hash) { things[$0] == thing } ?? things.count
///     if number == things.count { things.append(thing); index.add(hash) }
public struct HashIndex: Sendable {
    /// The lower half of a hash above its number plus 1, at the place of that half or after it; 0: free.
    @usableFromInline var table: [UInt64] = []
    @usableFromInline var count = 0

    public init() {}

    /// With room for so many things.
    public init(capacity: Int) { table = Array(repeating: 0, count: 2 << (Int.bitWidth - capacity.leadingZeroBitCount)) }

    /// The number of the thing that `isSame` knows; nil: there is none.
    @inlinable @inline(__always)
    public func number(_ hash: Int, where isSame: (Int) -> Bool) -> Int? {
        if table.isEmpty { return nil }
        let tag = UInt32(truncatingIfNeeded: hash)
        var at = Int(tag) & (table.count - 1)
        while table[at] != 0 {
            let known = Int(UInt32(truncatingIfNeeded: table[at])) - 1
            if table[at] >> 32 == tag && isSame(known) { return known }
            at = (at + 1) & (table.count - 1)
        }
        return nil
    }

    /// Starts to load the memory that a lookup of this hash reads first.
    @inline(__always)
    func prefetch(_ hash: Int) {
        table.withUnsafeBufferPointer { if let base = $0.baseAddress, !$0.isEmpty { shim_prefetch(base + (hash & ($0.count - 1))) } }
    }

    /// The next number is of a thing with this hash. What comes from outside wants a seeded one, so that it cannot be made to meet in one place.
    public mutating func add(_ hash: Int) {
        count += 1
        if count * 2 > table.count { grow() }
        let entry = UInt64(truncatingIfNeeded: hash) << 32 | UInt64(UInt32(count))
        table.withUnsafeMutableBufferPointer { Self.put(entry, into: $0) }
    }

    private mutating func grow() {
        let old = table
        table = Array(repeating: 0, count: max(16, old.count * 2))
        table.withUnsafeMutableBufferPointer { for entry in old where entry != 0 { Self.put(entry, into: $0) } }
    }

    @inline(__always)
    private static func put(_ entry: UInt64, into table: UnsafeMutableBufferPointer<UInt64>) {
        var at = Int(entry >> 32) & (table.count - 1)
        while table[at] != 0 { at = (at + 1) & (table.count - 1) }
        table[at] = entry
    }
}
