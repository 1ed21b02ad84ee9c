import LogModel
import LogQL
import LokiAPI

/// The functions of Prometheus' templates; Go's own are ``GoBuiltin``'s.
enum TemplateFunction {
    private typealias Body = @Sendable ([TemplateValue], AlertData) throws(TemplateFailure) -> TemplateValue

    /// Everything that may be called.
    static let names: Set<String> = Set(table.keys).union(GoBuiltin.names).union(["query", "and", "or"])

    static func call(_ name: String, _ values: [TemplateValue], _ data: AlertData) throws(TemplateFailure) -> TemplateValue {
        if name == "and" || name == "or" {
            guard let last = values.last else { throw wrongCount(name, 1, 0, "at least ") }
            return last
        }
        guard let (count, body) = table[name] else { return try GoBuiltin.call(name, values) }
        if let count, values.count != count { throw wrongCount(name, count, values.count) }
        return try body(values, data)
    }

    private static func wrongCount(_ name: String, _ want: Int, _ got: Int, _ bound: String = "") -> TemplateFailure {
        TemplateFailure("wrong number of args for \(name): want \(bound)\(want) got \(got)", isOfArguments: true)
    }

    /// With the number of arguments; nil: any.
    private static let table: [String: (Int?, Body)] = [
        "humanize": (1, { values, _ throws(TemplateFailure) in .text(HumanText.number(try number(values[0]))) }),
        "humanize1024": (1, { values, _ throws(TemplateFailure) in .text(HumanText.binary(try number(values[0]))) }),
        "humanizeDuration": (1, { values, _ throws(TemplateFailure) in .text(HumanText.duration(try number(values[0]))) }),
        "humanizePercentage": (1, { values, _ throws(TemplateFailure) in .text(HumanText.digits(try number(values[0]) * 100) + "%") }),
        "humanizeTimestamp": (
            1,
            { values, _ throws(TemplateFailure) in
                let value = try number(values[0])
                if !value.isFinite { return .text(HumanText.digits(value)) }
                return .text(text(.time(try nanoseconds(value))))
            }
        ),
        "toTime": (1, { values, _ throws(TemplateFailure) in .time(try nanoseconds(try number(values[0]))) }),
        "toDuration": (1, { values, _ throws(TemplateFailure) in .duration(try nanoseconds(try number(values[0]))) }),
        "now": (0, { _, data throws(TemplateFailure) in .number(Double(data.time) / 1e9) }),
        "parseDuration": (
            1,
            { values, _ throws(TemplateFailure) in
                let text = try string(values[0])
                do { return .number(Double(try DurationText.parsePrometheus(text)) / 1e9) } catch {
                    throw TemplateFailure("\(error)")
                }
            }
        ),
        "title": (1, { values, _ throws(TemplateFailure) in .text(HumanText.title(try string(values[0]))) }),
        "toUpper": (1, { values, _ throws(TemplateFailure) in .text(try string(values[0]).uppercased()) }),
        "toLower": (1, { values, _ throws(TemplateFailure) in .text(try string(values[0]).lowercased()) }),
        "match": (
            2,
            { values, _ throws(TemplateFailure) in
                do { return .bool(try Regex2(try string(values[0])).matches(try string(values[1]))) } catch {
                    throw TemplateFailure("\(error)")
                }
            }
        ),
        "reReplaceAll": (
            3,
            { values, _ throws(TemplateFailure) in
                for value in values { _ = try string(value) }
                return try GoBuiltin.call("regexReplaceAll", [values[0], values[2], values[1]])
            }
        ),
        "stripPort": (1, { values, _ throws(TemplateFailure) in .text(HostText(try string(values[0])).host) }),
        "stripDomain": (1, { values, _ throws(TemplateFailure) in .text(HostText(try string(values[0])).withoutDomain) }),
        "safeHtml": (1, { values, _ throws(TemplateFailure) in .text(try string(values[0])) }),
        "urlQueryEscape": (1, { values, _ throws(TemplateFailure) in .text(escaped(try string(values[0]))) }),
        "graphLink": (1, { values, _ throws(TemplateFailure) in .text("/graph?g0.expr=\(escaped(try string(values[0])))&g0.tab=0") }),
        "tableLink": (1, { values, _ throws(TemplateFailure) in .text("/graph?g0.expr=\(escaped(try string(values[0])))&g0.tab=1") }),
        "externalURL": (0, { _, data throws(TemplateFailure) in .text(data.externalURL) }),
        "pathPrefix": (0, { _, data throws(TemplateFailure) in .text(path(data.externalURL)) }),
        "args": (
            nil,
            { values, _ throws(TemplateFailure) in
                guard nestedCount(values) <= argumentsMax else {
                    throw TemplateFailure("more than \(argumentsMax) values, nested ones included")
                }
                return .arguments(values)
            }
        ),
        "first": (
            1,
            { values, _ throws(TemplateFailure) in
                guard let first = try samples(values[0]).first else { throw TemplateFailure("first() called on vector with no elements") }
                return .sample(first)
            }
        ),
        "value": (1, { values, _ throws(TemplateFailure) in .number(try sample(values[0]).value) }),
        "strvalue": (1, { values, _ throws(TemplateFailure) in .text(try sample(values[0]).labels["__value__"] ?? "") }),
        "label": (2, { values, _ throws(TemplateFailure) in .text(try sample(values[1]).labels[try string(values[0])] ?? "") }),
        "sortByLabel": (
            2,
            { values, _ throws(TemplateFailure) in
                let name = try string(values[0])
                return .samples(try samples(values[1]).sorted { Labels.bytesLess($0.labels[name] ?? "", $1.labels[name] ?? "") })
            }
        ),
    ]

    /// As forms have it: a blank is a plus.
    static func escaped(_ text: String) -> String {
        URLEscape.escaped(text).split(separator: "%20", omittingEmptySubsequences: false).joined(separator: "+")
    }

    /// A time in links: `2026-12-21T10:05:03Z`
    static func moment(_ time: Timestamp) -> String { TimeText.seconds(time) }

    /// `/sub` of `http://grafana.example:3000/sub`
    private static func path(_ url: String) -> String {
        guard let scheme = url.firstRange(of: "://"), let slash = url[scheme.upperBound...].firstIndex(of: "/") else { return "" }
        return String(url[slash...].prefix { $0 != "?" && $0 != "#" })
    }

    private static func wrongType(_ value: TemplateValue, _ wanted: String) -> TemplateFailure {
        TemplateFailure("wrong type for value; expected \(wanted); got \(value.typeName)", isOfArguments: true)
    }

    private static func string(_ value: TemplateValue) throws(TemplateFailure) -> String {
        guard case .text(let text) = value else { throw wrongType(value, "string") }
        return text
    }

    private static func samples(_ value: TemplateValue) throws(TemplateFailure) -> [RuleSample] {
        guard case .samples(let samples) = value else { throw wrongType(value, "template.queryResult") }
        return samples
    }

    private static func sample(_ value: TemplateValue) throws(TemplateFailure) -> RuleSample {
        guard case .sample(let sample) = value else { throw wrongType(value, "*template.sample") }
        return sample
    }

    /// Texts are read as numbers.
    private static func number(_ value: TemplateValue) throws(TemplateFailure) -> Double {
        switch value {
        case .number(let value): return value
        case .integer(let value): return Double(value)
        case .duration(let value): return Double(value) / 1e9
        case .text(let text):
            guard let value = Double(text) else {
                throw TemplateFailure("strconv.ParseFloat: parsing \(GoQuote.quoted(text)): invalid syntax")
            }
            return value
        default: throw TemplateFailure("can't convert \(value.typeName) to float")
        }
    }

    private static func nanoseconds(_ seconds: Double) throws(TemplateFailure) -> Int64 {
        guard let value = Int64(exactly: (seconds * 1e9).rounded()) else { throw TemplateFailure("value is NaN or Inf") }
        return value
    }

    /// As Go prints it.
    ///
    /// - Parameter isAlone: it is all of `{{ }}`, where nil has words.
    static func text(_ value: TemplateValue, isAlone: Bool = false) -> String {
        switch value {
        case .null: isAlone ? "<no value>" : "<nil>"
        case .bool(let value): "\(value)"
        case .integer(let value): "\(value)"
        case .number(let value): GoNumber.general(value)
        case .text(let text): text
        case .labels(let labels): "map[" + labels.pairs.map { "\($0.name):\($0.value)" }.joined(separator: " ") + "]"
        case .arguments(let values): "map[" + joined(values.enumerated().lazy.map { "arg\($0):\(text($1))" }) + "]"
        case .sample(let sample): "{\(text(.labels(sample.labels))) \(GoNumber.general(sample.value))}"
        case .samples(let samples): "[" + joined(samples.lazy.map { text(.sample($0)) }) + "]"
        case .alert: "{}"
        case .time(let time): (try? GoBuiltin.method(of: time, [], [])).map { text($0) } ?? ""
        case .duration(let value): DurationText.go(value)
        }
    }

    /// Joins texts with spaces, and stops once the result is longer than a template may make.
    private static func joined(_ parts: some Sequence<String>) -> String {
        var out = ""
        for (index, part) in parts.enumerated() {
            out += index == 0 ? part : " " + part
            if out.utf8.count > TemplateRun.bytesMax { break }
        }
        return out
    }

    /// The maximum number of values in the result of `args`. Without it `$x = args $x $x` doubles them in each round of a loop.
    private static let argumentsMax = 256

    private static func nestedCount(_ values: [TemplateValue]) -> Int {
        values.reduce(values.count) { count, value in
            if case .arguments(let inner) = value { count + nestedCount(inner) } else { count }
        }
    }
}
