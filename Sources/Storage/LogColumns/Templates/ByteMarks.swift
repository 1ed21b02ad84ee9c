import CShims

/// Where bytes of some kinds stand in lines, a bit each: the next of a kind is found without a look at those between.
struct ByteMarks: ~Copyable {
    enum Kind: Int, CaseIterable {
        /// `"`, `\` and zero.
        case inString
        /// Digits, `"`, `=`, zero, line breaks and ESC: a word without them is text.
        case slot
        /// Spaces, and `"=,;()[]{}<>|`.
        case wordEnd
        /// Up to 32.
        case space
        /// Those of `wordEnd`, ``&'?`\``, and all from 127 on.
        case tokenEnd
    }

    /// The marks of one line.
    struct Line {
        fileprivate let bits: UnsafeRawPointer
        fileprivate let start: Int
        let count: Int

        /// The first of the kind from there on; `count` where there is none.
        @inline(__always)
        func next(_ kind: Kind, from: Int) -> Int {
            var at = from
            while at < count {
                let word = word(kind, at)
                if word != 0 { return min(count, at &+ word.trailingZeroBitCount) }
                at &+= 56
            }
            return count
        }

        /// Behind the last of the kind in the range; its start where there is none.
        @inline(__always)
        func behindLast(_ kind: Kind, from: Int, to: Int) -> Int {
            var end = to
            while end > from {
                let at = max(from, end &- 56)
                let word = word(kind, at) &<< UInt64(truncatingIfNeeded: 64 &- (end &- at))
                if word != 0 { return end &- word.leadingZeroBitCount }
                end = at
            }
            return from
        }

        /// At least 56 bits from there on.
        @inline(__always)
        private func word(_ kind: Kind, _ at: Int) -> UInt64 {
            let bit = start &+ at
            let word = bits.loadUnaligned(fromByteOffset: kind.rawValue &* ByteMarks.stride &+ bit >> 3, as: UInt64.self)
            return UInt64(littleEndian: word) &>> UInt64(truncatingIfNeeded: bit & 7)
        }
    }

    static var lineBytesMax: Int { 1 << 18 }
    private static var stride: Int { lineBytesMax / 8 + 320 }
    /// So many bytes are marked at once.
    private static let windowBytes = 8 << 10

    private let bits = UnsafeMutableRawPointer.allocate(byteCount: Kind.allCases.count * stride, alignment: 16)
    private let lines: UnsafeBufferPointer<UInt8>
    private var marked = 0..<0

    init(_ lines: UnsafeBufferPointer<UInt8>) {
        self.lines = lines
        bits.initializeMemory(as: UInt8.self, repeating: 0, count: Kind.allCases.count * Self.stride)
    }

    deinit { bits.deallocate() }

    /// Good until the next call; nil: it is too long.
    mutating func line(_ range: Range<Int>) -> Line? {
        if range.count > Self.lineBytesMax { return nil }
        if range.lowerBound < marked.lowerBound || range.upperBound > marked.upperBound {
            marked = range.lowerBound..<min(lines.count, max(range.upperBound, range.lowerBound + Self.windowBytes))
            shim_mark_bytes(lines.baseAddress! + marked.lowerBound, marked.count, bits, Self.stride)
        }
        return Line(bits: bits, start: range.lowerBound - marked.lowerBound, count: range.count)
    }
}
