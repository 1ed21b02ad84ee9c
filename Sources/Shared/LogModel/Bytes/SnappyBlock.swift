#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Reads the block format of snappy: its length, then bytes as they are and copies of earlier ones, by turns.
///
/// Log lines make short pieces, for each of which Debian's library calls `memmove` (decision 0029). Tests hold this against the library.
public struct SnappyBlock {
    /// Unpacked, as the block claims.
    public let length: Int
    private let pieces: UnsafeRawBufferPointer

    /// Nil: it does not begin with a length of 32 bits.
    public init?(_ block: UnsafeRawBufferPointer) {
        guard let last = block.prefix(5).firstIndex(where: { $0 < 0x80 }) else { return nil }
        length = block[...last].reversed().reduce(0) { $0 << 7 | Int($1 & 0x7F) }
        pieces = UnsafeRawBufferPointer(rebasing: block[(last + 1)...])
        if length > UInt32.max { return nil }
    }

    /// Nil: it is damaged.
    public func unpacked() -> [UInt8]? {
        // No piece makes more than 64 bytes of three: a larger claim is a lie, told to make us allocate.
        guard length / 32 <= pieces.count else { return nil }
        var isWhole = false
        let bytes = [UInt8](unsafeUninitializedCapacity: max(1, length)) { buffer, filled in
            let out = UnsafeMutableRawPointer(buffer.baseAddress!)
            var (read, written) = (0, 0)
            while read < pieces.count {
                (read, written) = shortPieces(read, written, out)
                guard let next = anyPiece(read, written, out) else { return }
                (read, written) = next
            }
            (isWhole, filled) = (written == length, written)
        }
        return isWhole ? bytes : nil
    }

    /// What the first byte of a piece says.
    private struct Tag {
        /// Bytes that it makes, and that it takes.
        var count: UInt8 = 1
        var taken: UInt8 = 0
        /// -1: its bytes follow, 0: it is a copy.
        var isLiteral: Int8 = 0
        /// How far back a copy begins: this, and these bits of the next two bytes. None for rare pieces, and enough for those that copy nothing.
        var distance: UInt16 = 0
        var distanceBits: UInt16 = 0
    }

    private static let tags = (0...UInt8.max).map { byte -> Tag in
        let high = byte >> 2
        switch byte & 3 {
        case 0 where high < 60: return Tag(count: high + 1, taken: high + 2, isLiteral: -1, distance: 60)
        case 1: return Tag(count: high & 7 + 4, taken: 2, distance: UInt16(high >> 3) << 8, distanceBits: 0xFF)
        case 2: return Tag(count: high + 1, taken: 3, distanceBits: 0xFFFF)
        default: return Tag()
        }
    }

    /// Goes on while both ends are far and pieces are common ones, with no branch on their kind. Some bytes are always left to read.
    private func shortPieces(_ read: Int, _ written: Int, _ out: UnsafeMutableRawPointer) -> (read: Int, written: Int) {
        let (input, readMax, writtenMax) = (pieces.baseAddress!, pieces.count - 65, length - 64)
        return Self.tags.withUnsafeBufferPointer { tags in
            var (read, written) = (read, written)
            while read < readMax && written < writtenMax {
                let (tag, next) = (tags[Int(input.load(fromByteOffset: read, as: UInt8.self))], input + read + 1)
                let count = Int(tag.count)
                let distance = Int(tag.distance | UInt16(littleEndian: next.loadUnaligned(as: UInt16.self)) & tag.distanceBits)
                if distance < count || distance > written { break }
                let earlier = UnsafeRawPointer(out) + (written &- distance)
                let address = Int(bitPattern: earlier) &+ (next - earlier) & Int(tag.isLiteral)
                let source = UnsafeRawPointer(bitPattern: address).unsafelyUnwrapped
                // What lands behind the piece is written over by the next ones.
                memmove(out + written, source, 32)
                if count > 32 { memmove(out + written + 32, source + 32, 32) }
                (read, written) = (read &+ Int(tag.taken), written &+ count)
            }
            return (read, written)
        }
    }

    /// Nil: it reaches beyond an end.
    private func anyPiece(_ read: Int, _ written: Int, _ out: UnsafeMutableRawPointer) -> (read: Int, written: Int)? {
        let (kind, high) = (Int(pieces[read] & 3), Int(pieces[read] >> 2))
        let end = read + 1 + (kind == 0 ? max(0, high - 59) : 1 << (kind - 1))
        guard end <= pieces.count else { return nil }
        let number = pieces[(read + 1)..<end].reversed().reduce(0) { $0 << 8 | Int($1) }
        if kind == 0 {
            let count = (high < 60 ? high : number) + 1
            guard count <= pieces.count - end, count <= length - written else { return nil }
            memcpy(out + written, pieces.baseAddress! + end, count)
            return (end + count, written + count)
        }
        let (count, distance) = kind == 1 ? (high & 7 + 4, (high >> 3) << 8 | number) : (high + 1, number)
        guard distance > 0, distance <= written, count <= length - written else { return nil }
        // Byte by byte: a copy may repeat its own beginning.
        let bytes = out.assumingMemoryBound(to: UInt8.self)
        for at in written..<written + count { bytes[at] = bytes[at - distance] }
        return (end, written + count)
    }
}
