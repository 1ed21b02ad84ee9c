import LogModel
import TestSupport
import Testing

@testable import LogColumns
@testable import LogSegments
@testable import LogStorage

@Suite struct IDIndexTests {
    private struct Built {
        var group: IDIndex.Group
        var pages: [[UInt8]]

        init(_ hashes: [[UInt64]]) {
            var builder = IDIndex.Builder()
            for (block, hashes) in hashes.enumerated() { builder.add(hashes, block: block) }
            pages = builder.finish()
            let ranges = pages.indices.map {
                SegmentDirectory.ColumnRange(codec: .zstd, offset: $0, storedBytes: 0, rawBytes: 0, checksum: 0)
            }
            group = IDIndex.Group(blocks: 7..<7 + hashes.count, pages: ranges)
        }

        func blocks(_ hash: UInt64) throws -> [Int] {
            try IDIndex.blocks(holding: hash, in: group, page: pages[IDIndex.page(of: hash, in: group).offset])
        }
    }

    @Test(arguments: [(1, 1), (3, 5), (40, 500), (1024, 20)]) func `every value is found in its block`(blocks: Int, values: Int) throws {
        var random = SeededRandom(seed: 1)
        let everywhere = random.next()
        let hashes = (0..<blocks).map { _ in (0..<values).map { _ in random.next() } + [everywhere, everywhere] }
        let index = Built(hashes)
        for (block, hashes) in hashes.enumerated() {
            for hash in hashes.prefix(min(values, 30)) { #expect(try index.blocks(hash).contains(7 + block)) }
        }
        #expect(try index.blocks(everywhere).sorted() == Array(index.group.blocks))
    }

    @Test func `an absent value names one block in a thousand, at 13 bits for each value`() throws {
        var random = SeededRandom(seed: 2)
        let index = Built((0..<200).map { _ in (0..<200).map { _ in random.next() } })
        let named = try (0..<2000).reduce(0) { sum, _ in try sum + index.blocks(random.next()).count }
        #expect(named < 2000 * 200 / 1000)
        #expect(index.pages.joined().count * 8 < 200 * 200 * 13)
    }

    @Test func `a truncated page is an error`() {
        var index = Built([(0..<100).map { $0 &* 0x9E37_79B9_7F4A_7C15 }])
        while index.pages[0].popLast() != nil { #expect(throws: FormatError.self) { try index.blocks(1) } }
    }
}
