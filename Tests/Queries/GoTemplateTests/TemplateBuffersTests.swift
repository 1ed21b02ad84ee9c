import Glibc
import LogModel
import TestSupport
import Testing

@testable import GoTemplate

/// The paths that save allocations, compared with those that do not.
@Suite struct TemplateBuffersTests {
    private static let actions = [
        "{{.a}}", "{{.a | ToUpper | trunc 3}}", #"{{if eq .a "x" "7"}}{{.b}}{{else}}{{.a | lower}}{{end}}"#, #"{{.b | default "-"}}"#,
        #"{{printf "%-5s|%3d|%.2f" .a (int .b) (float64 .b)}}"#, #"{{replace "x" .b .a}}"#, #"{{regexReplaceAll "(.)x" .a "<$1>"}}"#,
        #"{{regexReplaceAll "(7)" .a "<$1>"}}"#, "{{div 100 .b}}", "{{mulf .a .b}}", "{{__line__ | trim}}", "{{alignRight 4 .a}}",
        #"{{__timestamp__ | date "15:04:05"}}"#, "{{(__timestamp__).Format .a}}", #"{{.a | or .b | trimAll "x "}}"#,
        "{{$v := upper .a}}{{range 40}}{{$v = print (lower $v) . | trunc 9}}{{end}}{{$v}}",
    ]
    private static let values = ["", "x", "7", "0", " axé ", "12.5", "-3", "Jan 2", String(repeating: "xy", count: 9000)]

    private func run(_ template: Template, _ row: [String], _ buffers: inout TemplateBuffers) -> String {
        var out = Array("kept ".utf8)
        let outcome = Array(row[2].utf8).withUnsafeBytes { line in
            Result {
                try template.execute(
                    line: line, timestamp: TemplateHarness.timestamp,
                    field: { slot, out in
                        out += row[template.fieldNames[slot] == "a" ? 0 : 1].utf8
                        return true
                    }, allLabels: { [] }, buffers: &buffers, into: &out)
            }
        }
        return String(decoding: out, as: UTF8.self) + (outcome.isFailure ? " failed" : "")
    }

    @Test(arguments: SeededRandom.seeds(16))
    func `buffers of other templates and rows, failed ones included, do not change a result`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var reused = TemplateBuffers()
        for _ in 0..<30 {
            let text = (0..<3).compactMap { _ in Self.actions.randomElement(using: &random) }.joined()
            let template = try Template(parsing: text, name: "line", dialect: .logQL)
            let row = (0..<3).compactMap { _ in Self.values.dropLast(random.oneIn(20) ? 0 : 1).randomElement(using: &random) }
            var fresh = TemplateBuffers()
            let expected = run(template, row, &fresh)
            let result = run(template, row, &reused)
            #expect(result == expected, "\(text)")
            #expect(!expected.hasSuffix(" failed") || expected == "kept  failed", "\(text)")
        }
    }

    @Test(arguments: SeededRandom.seeds(16))
    func `short numbers are read and printed as all others are`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        for _ in 0..<500 {
            var text = (0..<Int.random(in: 1...17, using: &random)).map { _ in
                random.oneIn(3) ? UInt8(ascii: random.oneIn(2) ? "0" : "5") : UInt8.random(in: 0x30...0x39, using: &random)
            }
            if !random.oneIn(4) { text.insert(UInt8(ascii: "."), at: Int.random(in: 0...text.count, using: &random)) }
            if random.oneIn(3) { text.insert(UInt8(ascii: "-"), at: 0) }
            let value = GoNumber.float(text) ?? .nan
            #expect((GoNumber.shortFloat(text) ?? value).bitPattern == value.bitPattern)

            var general: [UInt8] = []
            GoNumber.appendGeneral(value, to: &general)
            #expect(String(decoding: general, as: UTF8.self) == GoNumber.general(value))

            let precision = Int.random(in: 0...6, using: &random)
            var expected = [CChar](repeating: 0, count: 64)
            let count = withVaList([Int32(precision), value]) { vsnprintf(&expected, 64, "%.*f", $0) }
            var fixed: [UInt8] = []
            let isShort = GoNumber.appendFixed(value, precision: precision, to: &fixed)
            #expect(fixed == (isShort ? expected.prefix(Int(count)).map { UInt8($0) } : []), "\(value) with \(precision) decimals")
        }
    }
}

extension Result {
    fileprivate var isFailure: Bool { if case .failure = self { true } else { false } }
}
