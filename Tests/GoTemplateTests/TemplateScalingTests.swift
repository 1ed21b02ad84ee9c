import GoTemplate
import TestSupport
import Testing

@Suite struct TemplateScalingTests {
    private static func digits(_ random: inout SeededRandom) -> Int64 {
        Int64(random.next() >> UInt64.random(in: 4...63, using: &random)) * (random.oneIn(5) ? -1 : 1)
    }

    @Test(arguments: SeededRandom.seeds(8)) func `a scaling computes the number that its template writes`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var computed = 0
        for _ in 0..<500 {
            let function = random.oneIn(2) ? "mulf" : "divf"
            let factor = try #require(["1", "8", "1000", "1024", "1e9", "2.5e3", "65536"].randomElement(using: &random))
            let scaling = try #require(try Template(parsing: "{{ \(function) .x \(factor) }}", name: "", dialect: .logQL).scaling)
            let digits = Self.digits(&random)
            let scale = Int.random(in: 0...18, using: &random)
            guard let value = scaling.value(digits: digits, scale: scale) else { continue }
            let text = "{{ \(function) `\(digits)e-\(scale)` \(factor) }}"
            #expect(Double(TemplateHarness.run(text)) == value, "\(text)")
            computed += 1
        }
        #expect(computed > 100)
    }

    @Test(arguments: [
        "divf .x 60", "divf .x 0", "divf .x 1048576", "mulf .x 0.5", "mulf .x -1", "divf 8 .x", "div .x 8", "divf .x 2 2",
        "divf .x.y 2", "divf .x 2 | floor", "$a := divf .x 2", "divf .x 2 }}s{{ 1",
    ])
    func `other templates are no scaling`(action: String) throws {
        #expect(try Template(parsing: "{{ \(action) }}", name: "", dialect: .logQL).scaling == nil)
    }

    @Test(arguments: SeededRandom.seeds(8)) func `a decimal product is the nearest number to its digits`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        for _ in 0..<500 {
            let digits = Self.digits(&random) % 1_000_000_000_000_000
            let factor = Int64.random(in: 1...9000, using: &random)
            let exponent = Int.random(in: -25...25, using: &random)
            let text = "{{ mulf `\(digits)e\(exponent)` \(factor) }}"
            #expect(Double(TemplateHarness.run(text)) == Double("\(digits * factor)e\(exponent)"), "\(text)")
        }
    }
}
