import LogModel
import TestSupport
import Testing

@Suite struct RowCodesTests {
    @Test(arguments: [4, 1 << 20]) func `rows share a number where they shared both`(width: Int) {
        var random = SeededRandom(seed: 3)
        let a = (0..<500).map { _ in UInt32.random(in: 0...9, using: &random) }
        let b = (0..<500).map { _ in UInt32.random(in: 0...3, using: &random) * UInt32(width / 4) }
        var joined = RowCodes(a, count: 10)
        var made: [(Int, Int)] = [(0, 0)]
        joined.join(RowCodes(b, count: width)) { made.append(($0, $1)) }
        #expect(joined.count == made.count)
        for row in a.indices { #expect(made[Int(joined.codes[row])] == (Int(a[row]), Int(b[row]))) }
    }
}
