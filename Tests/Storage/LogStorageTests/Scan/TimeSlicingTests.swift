import LogModel
import LogScan
import TestSupport
import Testing

@Suite struct TimeSlicingTests {
    @Test(arguments: SeededRandom.seeds(50)) func `slices cover the time once, in the order of the scan`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let extents = (0..<200).map { _ in
            let first = random.oneIn(50) ? Timestamp.min : .random(in: -1000...1000, using: &random)
            return StoredExtent(first: first, last: random.oneIn(50) ? .max : first + .random(in: 0...30, using: &random), rawBytes: 10)
        }
        let time = random.oneIn(2) ? TimeRange.all : TimeRange(start: -500, end: 700)
        let slicing = TimeSlicing(rawBytes: 400, firstSegments: random.oneIn(2) ? 4 : nil)
        for slices in [slicing.slices(of: time, extents), slicing.slices(of: time, extents, order: .newestFirst).reversed()] {
            #expect(slices.count > 1 && slices.allSatisfy { $0.start < $0.end })
            #expect([time.start] + slices.map(\.end) == slices.map(\.start) + [time.end])
        }
    }

    @Test func `slices of a query with a limit start small and grow`() {
        let extents = (0..<100).map { StoredExtent(first: $0 * 10, last: $0 * 10 + 9, rawBytes: 1) }
        let slices = TimeSlicing(segments: 32, firstSegments: 4).slices(of: TimeRange(start: 0, end: 1000), extents, order: .newestFirst)
        #expect(slices.map { ($0.end - $0.start) / 10 } == [4, 16, 32, 32, 16])
    }

    @Test func `segments that all overlap are not read twice`() {
        let extents = (0..<100).map { StoredExtent(first: $0, last: 1000, rawBytes: 1) }
        #expect(TimeSlicing(segments: 4).slices(of: .all, extents) == [.all])
    }
}
