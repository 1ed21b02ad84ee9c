/// Goes over the pairs of a label set's bytes, without counting references.
struct LabelWalk {
    private let bytes: UnsafeRawBufferPointer
    /// Where the next pair begins.
    private(set) var at = 0

    init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    /// Name and value; nil at the end.
    @inline(__always)
    mutating func next() -> (name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer)? {
        at < bytes.count ? (text(), text()) : nil
    }

    @inline(__always)
    private mutating func text() -> UnsafeRawBufferPointer {
        var count = Int(bytes[at])
        at += 1
        if count > 0x7F { count = longCount(count & 0x7F) }
        defer { at += count }
        return UnsafeRawBufferPointer(rebasing: bytes[at..<at + count])
    }

    private mutating func longCount(_ lowest: Int) -> Int {
        var (count, shift) = (lowest, 7)
        while true {
            let byte = Int(bytes[at])
            at += 1
            count |= (byte & 0x7F) << shift
            shift += 7
            if byte < 0x80 { return count }
        }
    }

    /// Pair by pair in byte order; a set comes before the longer ones it begins.
    static func isLess(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Bool {
        var (left, right) = (LabelWalk(a), LabelWalk(b))
        while let theirs = right.next() {
            guard let ours = left.next() else { return true }
            let name = ByteOrder.compare(ours.name, theirs.name)
            if name != 0 { return name < 0 }
            let value = ByteOrder.compare(ours.value, theirs.value)
            if value != 0 { return value < 0 }
        }
        return false
    }
}
