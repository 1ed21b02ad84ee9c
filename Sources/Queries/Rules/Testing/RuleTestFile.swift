import LogModel
import LogQL
import Yams

/// A file of tests for rules: lines with their times, and what rules make of them.
///
///     rules: [orders.yaml]                          # beside this file
///     tests:
///       - name: many errors of one shop
///         lines:
///           - stream: '{app="orders", shop="north"}'
///             values:
///               30s: level=info ok                  # one line
///               1m..5m/20s: level=error code=E1     # the same from 1m to 5m, every 20s
///         alerts:
///           - {at: 3m, alert: OrderErrors, firing: [{labels: {shop: north}, annotations: {summary: 'north: 6 errors'}}]}
///         series:
///           - {at: 3m, record: 'orders:errors', values: [{labels: {}, value: 6}]}
///
/// Groups are evaluated at 0s and every interval from there.
public struct RuleTestFile: Sendable {
    public struct Line: Sendable {
        var stream: Labels
        var metadata: [Label]
        var offset: Int64
        var text: String
    }

    public struct Element: Sendable {
        var labels: Labels
        /// Only these are compared; nil: none.
        var annotations: [Label]?
        var value: Double?
    }

    public struct Expectation: Sendable {
        enum Kind: String { case pending, firing, series }
        var kind: Kind
        var at: Int64
        var name: String
        var elements: [Element]
        var line: Int?
    }

    public struct Test: Sendable {
        public var name: String
        var start: Timestamp
        var lines: [Line]
        var expectations: [Expectation]
    }

    public private(set) var rules: [String] = []
    /// Of groups that have none.
    private(set) var interval: Int64 = 60 * .nanosecondsPerSecond
    private(set) var externalLabels = Labels()
    private(set) var externalURL = ""
    public private(set) var tests: [Test] = []

    /// Lines of one test.
    private static let linesMax = 1_000_000

    /// - Throws: ``RuleMistake`` with the line.
    public init(_ yaml: [UInt8]) throws(RuleMistake) {
        do throws(RuleMistake) { try read(yaml) } catch {
            // The same reader says this of rule groups.
            let words = "unable to decoded rule group: "
            throw error.sentence.hasPrefix(words) ? RuleMistake(String(error.sentence.dropFirst(words.count)), line: error.line) : error
        }
    }

    private mutating func read(_ yaml: [UInt8]) throws(RuleMistake) {
        guard let root = try RuleGroupReader.root(yaml) else { throw RuleMistake("the file is empty; it needs `rules` and `tests`") }
        var fields = try YAMLFields(root, "a test file")
        rules = try Self.nodes(&fields, "rules").compactMap(\.string)
        if rules.isEmpty { throw RuleMistake("`rules` must list the files to test, such as [orders.yaml]", line: fields.line) }
        let given = try fields.duration("interval")
        if given > 0 { interval = given }
        externalLabels = Labels(try fields.pairs("external_labels"))
        externalURL = try fields.text("external_url") ?? ""
        for node in try Self.nodes(&fields, "tests") { tests.append(try Self.test(node)) }
        if tests.isEmpty { throw RuleMistake("`tests` is empty", line: fields.line) }
        try Self.finish(fields)
    }

    private static func finish(_ fields: YAMLFields) throws(RuleMistake) {
        if let (key, line) = fields.unread.first { throw RuleMistake("unknown key `\(key)`", line: line) }
    }

    private static func nodes(_ fields: inout YAMLFields, _ key: String) throws(RuleMistake) -> [Node] {
        guard let (value, line) = fields.take(key) else { return [] }
        guard case .sequence(let sequence) = value else { throw RuleMistake("`\(key)` expects a list", line: line) }
        return Array(sequence)
    }

    private static func test(_ node: Node) throws(RuleMistake) -> Test {
        var fields = try YAMLFields(node, "a test")
        var test = Test(
            name: try fields.text("name") ?? "line \(fields.line ?? 0)", start: 1_767_225_600 * .nanosecondsPerSecond, lines: [],
            expectations: [])
        if let text = try fields.text("start") {
            guard let time = TestTime.moment(text) else {
                throw RuleMistake("start expects a time such as 2026-01-01T00:00:00Z", line: fields.line)
            }
            test.start = time
        }
        for node in try nodes(&fields, "lines") { test.lines += try lines(node, room: linesMax - test.lines.count) }
        for node in try nodes(&fields, "alerts") { test.expectations += try alerts(node) }
        for node in try nodes(&fields, "series") { test.expectations.append(try series(node)) }
        if test.expectations.isEmpty { throw RuleMistake("the test has no expectations: it needs `alerts` or `series`", line: fields.line) }
        try finish(fields)
        return test
    }

    private static func lines(_ node: Node, room: Int) throws(RuleMistake) -> [Line] {
        var fields = try YAMLFields(node, "an element of `lines`, with `stream` and `values`,")
        let selector = try fields.text("stream") ?? ""
        let matchers: [Matcher]
        do throws(SyntaxError) { matchers = try Query.parseMatchers(selector) } catch {
            throw RuleMistake("stream expects labels such as {app=\"orders\"}: \(error)", line: fields.line)
        }
        if matchers.contains(where: { $0.operation != .equal }) {
            throw RuleMistake("stream labels must use `=`", line: fields.line)
        }
        let labels = Labels(matchers.map { Label($0.name, $0.value) })
        let metadata = try fields.pairs("metadata")
        guard let (value, line) = fields.take("values") else {
            throw RuleMistake("`values` is missing: expected times with lines, such as `30s: text`", line: fields.line)
        }
        var lines: [Line] = []
        // A mapping, or a list of them where one time has several lines.
        for node in value.sequence.map(Array.init) ?? [value] {
            guard case .mapping(let mapping) = node else {
                throw RuleMistake("`values` expects times with lines, such as `30s: text`", line: line)
            }
            for (key, text) in mapping {
                guard let times = TestTime.times(key.string ?? "", most: room - lines.count) else {
                    throw RuleMistake(
                        "invalid time `\(key.string ?? "")`: expected 30s or 1m..5m/20s, with at most \(linesMax) lines in total",
                        line: key.mark?.line)
                }
                guard case .scalar(let scalar) = text else { throw RuleMistake("a line must be a string", line: text.mark?.line) }
                lines += times.map { Line(stream: labels, metadata: metadata, offset: $0, text: scalar.string) }
            }
        }
        try finish(fields)
        return lines
    }

    private static func at(_ fields: inout YAMLFields) throws(RuleMistake) -> Int64 {
        if fields.fields["at"] == nil { throw RuleMistake("`at` is missing: expected the evaluation time, such as 5m", line: fields.line) }
        let line = fields.fields["at"]?.line
        let at = try fields.duration("at")
        if at > TestTime.longest { throw RuleMistake("`at` is more than a year after the start", line: line) }
        return at
    }

    private static func alerts(_ node: Node) throws(RuleMistake) -> [Expectation] {
        var fields = try YAMLFields(node, "an expected alert")
        let at = try at(&fields)
        guard let name = try fields.text("alert") else {
            throw RuleMistake("`alert` is missing: expected the alert name", line: fields.line)
        }
        let hasPending = fields.fields["pending"] != nil
        let firing = try elements(&fields, "firing")
        let pending = try elements(&fields, "pending")
        try finish(fields)
        let first = Expectation(kind: .firing, at: at, name: name, elements: firing, line: fields.line)
        return hasPending ? [first, Expectation(kind: .pending, at: at, name: name, elements: pending, line: fields.line)] : [first]
    }

    private static func series(_ node: Node) throws(RuleMistake) -> Expectation {
        var fields = try YAMLFields(node, "an expected series")
        let at = try at(&fields)
        guard let name = try fields.text("record") else {
            throw RuleMistake("`record` is missing: expected the metric name", line: fields.line)
        }
        let elements = try elements(&fields, "values")
        try finish(fields)
        return Expectation(kind: .series, at: at, name: name, elements: elements, line: fields.line)
    }

    private static func elements(_ fields: inout YAMLFields, _ key: String) throws(RuleMistake) -> [Element] {
        var elements: [Element] = []
        for node in try nodes(&fields, key) {
            var fields = try YAMLFields(node, "an element of `\(key)`")
            let annotations = fields.fields["annotations"] == nil ? nil : try fields.pairs("annotations")
            var element = Element(labels: Labels(try fields.pairs("labels")), annotations: annotations)
            if let text = try fields.text("value") {
                guard let value = Double(text) else { throw RuleMistake("value expects a number, not `\(text)`", line: fields.line) }
                element.value = value
            }
            try finish(fields)
            elements.append(element)
        }
        return elements
    }
}

enum TestTime {
    /// Of a test.
    static let longest: Int64 = 366 * 86_400 * .nanosecondsPerSecond

    /// `30s`, or all of `1m..5m/20s`.
    static func times(_ text: String, most: Int) -> [Int64]? {
        func duration(_ text: some StringProtocol) -> Int64? {
            (try? DurationText.parsePrometheus(String(text))).flatMap { $0 <= longest ? $0 : nil }
        }
        guard let dots = text.firstRange(of: "..") else { return duration(text).map { [$0] } }
        let rest = text[dots.upperBound...].split(separator: "/")
        guard rest.count == 2, let first = duration(text[..<dots.lowerBound]), let last = duration(rest[0]), let step = duration(rest[1]),
            step > 0, last >= first, (last - first) / step < Int64(max(0, most))
        else { return nil }
        return Array(stride(from: first, through: last, by: Int64.Stride(step)))
    }
}
