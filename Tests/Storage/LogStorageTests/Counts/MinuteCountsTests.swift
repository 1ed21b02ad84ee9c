import LogModel
import TestSupport
import Testing

@testable import LogColumns
@testable import LogScan
@testable import LogStorage

@Suite struct MinuteCountsTests {
    private static let minute: Int64 = 60_000_000_000

    @Test(
        arguments: [
            (0, 0), (1, 1), (minute, 1), (minute + 1, 2), (-1, 0), (-minute, -1), (-minute - 1, -1), (Int64.max, Int64.max / minute + 1),
            (Int64.min, Int64.min / minute),
        ] as [(Int64, Int64)])
    func `a minute holds its end, not its start`(time: Timestamp, number: Int64) {
        #expect(Minute.number(of: time) == number && Minute.end(number) >= time)
    }

    /// Streams of random times, ascending; some without rows.
    private static func sample(_ random: inout SeededRandom) -> (counts: MinuteCounts, streams: [[(time: Timestamp, bytes: Int)]]) {
        var counts = MinuteCounts()
        var streams: [[(time: Timestamp, bytes: Int)]] = []
        for _ in 0..<Int.random(in: 1...6, using: &random) {
            var time = Int64.random(in: -5...5, using: &random) * minute
            let rows = (0..<Int.random(in: 0...200, using: &random)).map { _ in
                time += [0, 1, minute / 7, minute, 90 * minute].randomElement(using: &random)!
                return (time: time, bytes: Int.random(in: 1...300, using: &random))
            }
            streams.append(rows)
            counts.begin()
            var columns = EntryColumns()
            for row in rows { columns.append(time: row.time, line: String(repeating: "x", count: row.bytes)) }
            // In pieces, as merges bring them.
            let cut = rows.isEmpty ? 0 : Int.random(in: 0...rows.count, using: &random)
            counts.add(columns, rows: 0..<cut)
            counts.add(columns, rows: cut..<rows.count)
        }
        return (counts, streams)
    }

    @Test(arguments: SeededRandom.seeds(50)) func `counts are those of the rows, and come back`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let (counts, streams) = Self.sample(&random)
        for (number, rows) in streams.enumerated() {
            let minutes = Dictionary(grouping: rows) { Minute.number(of: $0.time) }
            let places = counts.places(of: number)
            #expect(places.map { counts.minutes[$0] } == minutes.keys.sorted(), "seed \(seed)")
            for place in places {
                let rows = minutes[counts.minutes[place]] ?? []
                #expect(Int(counts.rows[place]) == rows.count && counts.bytes[place] == rows.reduce(0) { $0 + $1.bytes }, "seed \(seed)")
            }
        }
        let bytes = counts.encode()
        let rows = streams.map(\.count)
        #expect(try MinuteCounts.decode(bytes[...], streams: rows) == counts, "seed \(seed)")
        for at in bytes.indices {
            #expect(throws: FormatError.self) { try MinuteCounts.decode(bytes[..<at], streams: rows) }
            var damaged = bytes
            damaged[at] ^= 1 << UInt8(at % 8)
            _ = try? MinuteCounts.decode(damaged[...], streams: rows)
        }
    }

    @Test func `empty lines are noted, and counts that hardly save anything are not kept`() {
        var counts = MinuteCounts()
        counts.begin()
        var columns = EntryColumns()
        for row in 0..<8 { columns.append(time: Int64(row), line: row == 5 ? "" : "x") }
        counts.add(columns, rows: 0..<3)
        #expect(!counts.hasEmptyLines && !counts.isWorthKeeping)
        counts.add(columns, rows: 3..<8)
        #expect(counts.hasEmptyLines && counts.isWorthKeeping)
    }
}
