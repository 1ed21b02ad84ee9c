import CShims
import LogModel
import TestSupport
import Testing

@testable import LogStorage
@testable import LogWAL

@Suite struct SentLinesTests {
    /// With a block that has up to `noise` random bytes before each line.
    private static func record(_ random: inout SeededRandom, noise: Int) -> WALRecord {
        var batches = FormatDocsTests.fixtureBatches
        batches[1].entries.append(time: 7, line: "")
        var entries = PushedEntries(batches)
        var (message, starts): ([UInt8], [UInt32]) = ([], [])
        for row in 0..<entries.count {
            message += (0..<Int.random(in: 0...noise, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) }
            starts.append(UInt32(message.count))
            message += entries.columns.lines[entries.columns.lineRange(row)]
        }
        var count = snappy_max_compressed_length(message.count)
        var block = [CChar](repeating: 0, count: count)
        snappy_compress(message.map { CChar(truncatingIfNeeded: $0) }, message.count, &block, &count)
        entries.packed = PackedLines(block: block[..<count].map { UInt8(truncatingIfNeeded: $0) }, starts: starts)
        return WALRecord(tenant: "t", entries: entries)
    }

    @Test(arguments: SeededRandom.seeds(5), [(0, true), (4, true), (300, false)])
    func `a block that is small enough stands in the log as it came`(seed: UInt64, sample: (noise: Int, isKept: Bool)) throws {
        var random = SeededRandom(seed: seed)
        let record = Self.record(&random, noise: sample.noise)
        let bytes = record.encoded()
        #expect(bytes.contains(try #require(record.entries.packed).block) == sample.isKept)
        #expect(try WALReplay.records(bytes) == [record])
    }

    /// Behind the checksum, which finds all of this first.
    @Test func `a payload that is cut is refused, and no flipped bit traps`() {
        var random = SeededRandom(seed: 1)
        let record = Self.record(&random, noise: 2)
        let payload = Array(record.encoded().dropFirst(WALFormat.recordHeaderBytes))
        for at in payload.indices {
            #expect((try? WALRecord(payload: payload[..<at])) == nil, "cut at \(at)")
            var flipped = payload
            flipped[at] ^= 1 << (random.next() % 8)
            _ = try? WALRecord(payload: flipped[...])
        }
    }
}
