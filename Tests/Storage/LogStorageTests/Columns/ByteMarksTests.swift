import TestSupport
import Testing

@testable import LogColumns
@testable import LogStorage

@Suite struct ByteMarksTests {
    private static func isMarked(_ byte: UInt8, _ kind: ByteMarks.Kind) -> Bool {
        switch kind {
        case .inString: "\"\\\0".utf8.contains(byte)
        case .slot: "0123456789\"=\0\n\u{1B}".utf8.contains(byte)
        case .wordEnd: byte <= 32 || "\"=,;()[]{}<>|".utf8.contains(byte)
        case .space: byte <= 32
        case .tokenEnd: isMarked(byte, .wordEnd) || byte >= 127 || "&'?`\\".utf8.contains(byte)
        }
    }

    @Test(.slow, arguments: SeededRandom.seeds(4, byDefault: [1]), [1, 30]) func `marks find what a look at each byte finds`(
        seed: UInt64, rarity: Int
    ) {
        var random = SeededRandom(seed: seed)
        let counts = (0..<200).map { _ in Int.random(in: 0...300, using: &random) } + [ByteMarks.lineBytesMax, 7]
        let bytes = (0..<counts.reduce(0, +)).map { _ in random.oneIn(rarity) ? UInt8.random(in: 0...255, using: &random) : 97 }
        let tables = ByteMarks.Kind.allCases.map { kind in (kind, (0...255).map { Self.isMarked($0, kind) }) }
        bytes.withUnsafeBufferPointer { bytes in
            var marks = ByteMarks(bytes)
            var start = 0
            for count in counts {
                let line = marks.line(start..<start + count)
                for (kind, isMarked) in tables {
                    let marked = (0..<count).filter { isMarked[Int(bytes[start + $0])] }
                    for from in (0..<10).map({ _ in Int.random(in: 0...count, using: &random) }) {
                        let first = marked.first { $0 >= from }
                        let last = first == nil ? nil : marked.last
                        #expect(line?.next(kind, from: from) == first ?? count)
                        #expect(line?.behindLast(kind, from: from, to: count) == last.map { $0 + 1 } ?? from)
                    }
                }
                start += count
            }
        }
    }
}
