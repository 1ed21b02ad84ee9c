import LogModel
import Testing

@testable import LineRules

/// Rules that meet the results of other rules.
@Suite struct RepeatedRuleTests {
    @Test(arguments: [#"[0-9a-f]{16}"#, #"\d+"#, "[A-Z]+", "=(.)", #"=(\S+)"#, "hash|ACT"])
    func `nothing is masked inside a replacement`(expression: String) throws {
        let line = "x=[hash:0123456789abcdef] y=[REDACTED]"
        for mask in [Mask(), Mask(text: "***"), Mask(key: [1])] {
            let redactor = Redactor(presets: [], expression: try Regex2(expression), mask: mask)
            #expect(redactor.redacted(line) == line)
        }
    }

    @Test func `text beside a replacement is masked`() throws {
        #expect(try Redactor(#"=(\S+)"#).redacted("x=[REDACTED]rest") == "x=[REDACTED]")
        #expect(try Redactor(#"D\]\d"#).redacted("[REDACTED]7") == "[REDACTED][REDACTED]")
        #expect(try Redactor(#"\d+"#).redacted("[hash:12]") == "[hash:[REDACTED]]")
    }

    @Test(arguments: ["aaa", "abb", "aba", "abc", "acc"], [[0.7, 0.3, 0.1], [0.2, 0.5, 0.1]])
    func `the stored rate is the share that all samples keep`(fields: String, rates: [Double]) {
        let samplers = zip(rates, fields).map { Sampler(rate: $0, fields: ["\($1)"]) }
        var stored: [String?] = []
        for number in 1...10_000 {
            var rate: String?
            let isKept = Array("a=x\(number) b=y\(number)".utf8).withUnsafeBytes { line in
                samplers.allSatisfy { sampler in
                    defer { rate = sampler.rateText(after: rate) }
                    return sampler.keeps(time: 0, line: line, after: rate) { _ in nil }
                }
            }
            if isKept { stored.append(rate) }
        }
        #expect(Set(stored) == ["0.1"] && (880...1120).contains(stored.count))
    }
}
