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
            let factors = ["1", "8", "60", "1000", "1048576", "1e9", "2.5e3", "0.001", "1.1", "1024 1024", "7 0.3", "1e-12", "3e17"]
            let forms = ["divf .x N", "divf .x N", "mulf .x N", "mulf N .x", ".x | mulf N", "divf (float64 .x) N", ".x"]
            let factor = try #require(factors.randomElement(using: &random))
            let template = "{{ \(try #require(forms.randomElement(using: &random)).replacing("N", with: factor)) }}"
            let scaling = try #require(try Template(parsing: template, name: "", dialect: .logQL).scaling, "\(template)")
            let digits = Self.digits(&random)
            let scale = Int.random(in: 0...18, using: &random)
            guard let value = scaling.value(digits: digits, scale: scale) else { continue }
            let text = template.replacing(".x", with: "`\(digits)e-\(scale)`")
            #expect(Double(TemplateHarness.run(text)) == value, "\(text)")
            computed += 1
        }
        #expect(computed > 100)
    }

    @Test(arguments: [
        "divf .x 0", "mulf .x -1", "divf 8 .x", ".x | divf 8", "div .x 8", "mulf .x .x", "mulf (int .x) 2", "addf .x 1",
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
