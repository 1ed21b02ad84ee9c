import CShims
import LogModel
import TestSupport
import Testing

struct SnappyBlockTests {
    private static func ours(_ block: [UInt8]) -> [UInt8]? { block.withUnsafeBytes { SnappyBlock($0)?.unpacked() } }

    private static func library(_ block: [UInt8]) -> [UInt8]? {
        var length = 1 << 14
        var out = [UInt8](repeating: 0, count: length)
        return snappy_uncompress(block + [0], block.count, &out, &length) == SNAPPY_OK ? Array(out[..<length]) : nil
    }

    /// Pieces of every kind, also those that the library never writes.
    private static func block(_ random: inout SeededRandom) -> [UInt8] {
        var (pieces, length): ([UInt8], Int) = ([], 0)
        func add(_ tag: Int, _ number: Int, bytes: Int) {
            pieces += [UInt8(tag)] + (0..<bytes).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
        }
        for _ in 0..<Int.random(in: 0...80, using: &random) {
            let kind = length == 0 ? 0 : Int.random(in: 0...3, using: &random)
            let count = Int.random(in: kind == 1 ? 4...11 : 1...64, using: &random)
            let distance = min(length, .random(in: 1...(random.oneIn(2) ? 70 : 2047), using: &random))
            switch kind {
            case 0:
                let bytes = count > 60 || random.oneIn(9) ? Int.random(in: 1...4, using: &random) : 0
                add((bytes == 0 ? count - 1 : 59 + bytes) << 2, count - 1, bytes: bytes)
                pieces += (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
            case 1: add((distance >> 8) << 5 | (count - 4) << 2 | 1, distance, bytes: 1)
            default: add((count - 1) << 2 | kind, distance, bytes: kind == 2 ? 2 : 4)
            }
            length += count
        }
        var head: [UInt8] = []
        head.append(varint: length)
        return head + pieces
    }

    @Test(arguments: SeededRandom.seeds(40)) func `blocks are read as the library reads them, also cut and with a bit flipped`(seed: UInt64)
    {
        var random = SeededRandom(seed: seed)
        let block = Self.block(&random)
        #expect(Self.ours(block) != nil && Self.ours(block) == Self.library(block))
        for at in block.indices {
            var flipped = block
            flipped[at] ^= 1 << UInt8.random(in: 0...7, using: &random)
            #expect(Self.ours(flipped) == Self.library(flipped), "byte \(at)")
            #expect(Self.ours(Array(block[..<at])) == nil, "cut at \(at)")
        }
    }

    @Test(
        arguments: [
            [0xFF, 0xFF, 0xFF, 0xFF, 0x0F, 0, 0], [0x80, 0x80, 0x80, 0x80, 0x10], [0, 0, 65], [5, 0, 65, 1, 0], [5, 0, 65, 1, 2],
        ] as [[UInt8]])
    func `lengths that lie and copies from nowhere are refused`(block: [UInt8]) { #expect(Self.ours(block) == nil) }
}
