import GoTemplate
import LogModel
import TestSupport
import Testing

@Suite struct TemplateArithmeticTests {
    private static func digits(_ random: inout SeededRandom) -> Int64 {
        Int64(random.next() >> UInt64.random(in: 4...63, using: &random)) * (random.oneIn(5) ? -1 : 1)
    }

    private static func expression(depth: Int, _ random: inout SeededRandom) -> String {
        let leaves = [".x", ".x", ".x", ".y", ".y", "0", "1", "-8", "1000", "1e9", "2.5e3", "0.001", "1.1", "-0.5"]
        if depth == 0 || random.oneIn(3) { return leaves.randomElement(using: &random) ?? "" }
        let calls = [
            "int _", "float64 _", "ceil _", "floor _", "add _ _ _", "sub _ _", "mul _ _", "div _ _", "mod _ _", "min _ _", "max _ _ _",
            "minf _ _", "maxf _ _", "addf _", "addf _ _", "subf _ _", "mulf _ _ _", "divf _ _", "divf _ _ _", "_ | divf _", "_ | sub _",
        ]
        let call = calls.randomElement(using: &random) ?? ""
        return "(" + call.map { $0 == "_" ? expression(depth: depth - 1, &random) : String($0) }.joined() + ")"
    }

    private static func text(_ number: ScaledInteger) -> String {
        var text =
            String(repeating: "0", count: max(0, number.scale + 1 - "\(number.digits.magnitude)".count)) + "\(number.digits.magnitude)"
        if number.scale > 0 { text.insert(".", at: text.index(text.endIndex, offsetBy: -number.scale)) }
        return number.digits < 0 ? "-" + text : text
    }

    @Test(arguments: SeededRandom.seeds(16)) func `arithmetic on columns computes the number that its template writes`(seed: UInt64) throws
    {
        var random = SeededRandom(seed: seed)
        var computed = 0
        for _ in 0..<150 {
            let template = "{{ \(Self.expression(depth: 2, &random)) }}"
            guard let arithmetic = try Template(parsing: template, name: "", dialect: .logQL).arithmetic else { continue }
            let columns = arithmetic.fields.map { _ in
                (0..<8).map { _ in
                    ScaledInteger(digits: Self.digits(&random), scale: random.oneIn(2) ? 0 : .random(in: 0...9, using: &random))
                }
            }
            for (row, value) in arithmetic.values(of: columns).enumerated() where !value.isNaN {
                let text = zip(arithmetic.fields, columns).reduce(template) { $0.replacing(".\($1.0)", with: "`\(Self.text($1.1[row]))`") }
                #expect(Double(TemplateHarness.run(text))?.bitPattern == value.bitPattern, "\(text) is not \(value)")
                computed += 1
            }
        }
        #expect(computed > 300)
    }

    @Test(arguments: ["divf 8 2", "sub .x", "div .x 1 2", "divf .x.y 2", "len .x", "addf .x `1`", "$a := divf .x 2", "divf .x 2 }}s{{ 1"])
    func `other templates are not arithmetic`(action: String) throws {
        #expect(try Template(parsing: "{{ \(action) }}", name: "", dialect: .logQL).arithmetic == nil)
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
