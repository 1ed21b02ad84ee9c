import LogModel
import TestSupport
import Testing

@testable import LogColumns
@testable import LogStorage

@Suite struct PackedIntegersTests {
    private static func numbers(_ random: inout SeededRandom) -> [Int64] {
        let top = [0, 5, 200, 70_000, Int64.max].randomElement(using: &random)!
        let rises = random.chance(0.4)
        var last = Int64.random(in: -9...9, using: &random)
        return (0..<Int.random(in: 1...300, using: &random)).map { _ in
            let number = top == .max ? Int64.random(in: .min ... .max, using: &random) : Int64.random(in: 0...top, using: &random)
            last = rises ? last &+ number : number
            return last
        }
    }

    @Test(arguments: SeededRandom.seeds(100)) func `some of the numbers are what they are among all`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let numbers = Self.numbers(&random)
        var builder = FrameBuilder()
        let packed = PackedIntegers.encode(numbers, into: &builder)
        let frames = ColumnFrames(builder.frames, zstd: Zstd())
        let all = try packed.values(frames)
        #expect(numbers.indices.map { all[$0] } == numbers, "seed \(seed)")
        let picks = numbers.indices.filter { _ in random.chance(0.2) }
        let some = try packed.values(frames, only: picks)
        #expect(picks.indices.map { some[$0] } == picks.map { numbers[$0] }, "seed \(seed)")
        guard numbers.allSatisfy({ 0...70_000 ~= $0 }) else { return }
        let codes = try packed.codes(frames, below: 70_001, only: picks)
        #expect(picks.indices.map { Int64(codes[$0]) } == picks.map { numbers[$0] }, "seed \(seed)")
        let total = numbers.reduce(0, +)
        let ranges = try packed.ranges(frames, of: picks, below: Int(total))
        #expect(ranges.map { Int64($0.lowerBound) } == picks.map { numbers[..<$0].reduce(0, +) }, "seed \(seed)")
        #expect(ranges.map { Int64($0.count) } == picks.map { numbers[$0] }, "seed \(seed)")
        if let last = ranges.last, last.upperBound > 0 {
            #expect(throws: FormatError.self) { try packed.ranges(frames, of: picks, below: last.upperBound - 1) }
        }
    }
}
