import GoTemplate
import LogModel

/// The functions of Prometheus' alert templates.
enum AlertFunctions {
    /// The state of one expansion.
    final class Host {
        let data: AlertData
        let answers: [String: AlertTemplate.Answer]
        /// The query whose missing result ended the expansion.
        var pendingQuery: String?

        init(data: AlertData, answers: [String: AlertTemplate.Answer]) { (self.data, self.answers) = (data, answers) }
    }

    private typealias Failure = TemplateFunction.Failure

    static let table = numbers.merging(strings) { $1 }.merging(queries) { $1 }

    // MARK: numbers and times

    static let numbers: [String: TemplateFunction] = [
        "humanize": onNumber { .string(HumanText.number($0)) },
        "humanize1024": onNumber { .string(HumanText.binary($0)) },
        "humanizeDuration": onNumber { .string(HumanText.duration($0)) },
        "humanizePercentage": onNumber { .string(HumanText.digits($0 * 100) + "%") },
        "humanizeTimestamp": onNumber { value throws(Failure) in
            .string(value.isFinite ? GoTime(utcNanoseconds: try nanoseconds(value)).description : HumanText.digits(value))
        },
        "toTime": onNumber { value throws(Failure) in .time(GoTime(utcNanoseconds: try nanoseconds(value))) },
        "toDuration": onNumber { value throws(Failure) in .integer(try nanoseconds(value), .duration) },
        "now": TemplateFunction([]) { _, context throws(Failure) in .float(Double(try host(context).data.time) / 1e9) },
        "parseDuration": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(parsing: values)
            do throws(DurationText.Fault) {
                return .float(Double(try DurationText.parsePrometheus(TemplateFunction.string(values[0]))) / 1e9)
            } catch { throw Failure(error.description) }
        },
    ]

    /// The cost of formatting one number or time.
    private static let formatSteps = 4

    private static func onNumber(_ compute: @escaping @Sendable (Double) throws(Failure) -> TemplateValue) -> TemplateFunction {
        TemplateFunction([.any]) { values, context throws(Failure) in
            try context.spend(formatSteps)
            try context.spend(parsing: values)
            return try compute(try number(values[0]))
        }
    }

    /// Strings are parsed as numbers.
    private static func number(_ value: TemplateValue) throws(Failure) -> Double {
        switch value {
        case .float(let value): return value
        case .integer(let value, let type): return type == .duration ? Double(value) / 1e9 : Double(value)
        case .text:
            let text = TemplateFunction.string(value)
            guard let value = Double(text) else { throw Failure("strconv.ParseFloat: parsing \(GoQuote.quoted(text)): invalid syntax") }
            return value
        default: throw Failure("can't convert \(value.typeName) to float")
        }
    }

    private static func nanoseconds(_ seconds: Double) throws(Failure) -> Int64 {
        guard let value = Int64(exactly: (seconds * 1e9).rounded()) else { throw Failure("value is NaN or Inf") }
        return value
    }

    // MARK: strings

    private static let strings: [String: TemplateFunction] = [
        "title": .title, "toUpper": .upper, "toLower": .lower, "urlQueryEscape": .urlEncode,
        "safeHtml": .map { $0 },
        "match": .withPattern([.string, .string]) { regex, values, context throws(Failure) in
            .bool(try regex.matches(TemplateFunction.bytes(values[1]), &context))
        },
        "reReplaceAll": .withPattern([.string, .string, .string]) { regex, values, context throws(Failure) in
            .text(try regex.replacing(TemplateFunction.bytes(values[2]), with: TemplateFunction.bytes(values[1]), expands: true, &context))
        },
        "stripPort": onString { HostText($0).host },
        "stripDomain": onString { HostText($0).withoutDomain },
        "graphLink": onString { "/graph?g0.expr=\(LinkText.escaped($0))&g0.tab=0" },
        "tableLink": onString { "/graph?g0.expr=\(LinkText.escaped($0))&g0.tab=1" },
        "externalURL": TemplateFunction([]) { _, context throws(Failure) in .string(try host(context).data.externalURL) },
        "pathPrefix": TemplateFunction([]) { _, context throws(Failure) in .string(path(try host(context).data.externalURL)) },
    ]

    /// - Parameter change: returns at most about three times its input.
    private static func onString(_ change: @escaping @Sendable (String) -> String) -> TemplateFunction {
        TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(bytes: 3 * TemplateFunction.bytes(values[0]).count)
            return .string(change(TemplateFunction.string(values[0])))
        }
    }

    /// `/sub` of `http://grafana.example:3000/sub`
    private static func path(_ url: String) -> String {
        guard let scheme = url.firstRange(of: "://"), let slash = url[scheme.upperBound...].firstIndex(of: "/") else { return "" }
        return String(url[slash...].prefix { $0 != "?" && $0 != "#" })
    }

    // MARK: queries

    private static let sampleType = "*template.sample"
    private static let resultType = "template.queryResult"

    private static let queries: [String: TemplateFunction] = [
        "query": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(parsing: values)
            let (host, query) = (try host(context), TemplateFunction.string(values[0]))
            switch host.answers[query] {
            case .samples(let samples): return .list(TemplateList(typeName: resultType, count: samples.count) { record(samples[$0]) })
            case .failed(let reason): throw Failure(reason)
            case nil:
                host.pendingQuery = query
                throw Failure("the query has not run yet")
            }
        },
        "first": TemplateFunction([.any]) { values, _ throws(Failure) in
            guard let first = try samples(values[0]).first else { throw Failure("first() called on vector with no elements") }
            return first
        },
        "value": TemplateFunction([.any]) { values, _ throws(Failure) in try field("Value", of: values[0]) },
        "strvalue": TemplateFunction([.any]) { values, context throws(Failure) in .text(try label("__value__", of: values[0], &context)) },
        "label": TemplateFunction([.string, .any]) { values, context throws(Failure) in
            .text(try label(TemplateFunction.string(values[0]), of: values[1], &context))
        },
        "sortByLabel": TemplateFunction([.string, .any]) { values, context throws(Failure) in
            let (name, list) = (TemplateFunction.string(values[0]), try samples(values[1]))
            var keyed: [(key: [UInt8], sample: TemplateValue)] = []
            for sample in list { keyed.append((try label(name, of: sample, &context), sample)) }
            return .list(TemplateList(keyed.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.sample), typeName: resultType))
        },
        "args": TemplateFunction([], rest: .any) { values, context throws(Failure) in
            try context.spend(nesting: values)
            return .map(unsorted: Dictionary(uniqueKeysWithValues: values.enumerated().map { (Array("arg\($0)".utf8), $1) }))
        },
    ]

    private static let fieldNames = (labels: Array("Labels".utf8), value: Array("Value".utf8))

    private static func record(_ sample: RuleSample) -> TemplateValue {
        .record(typeName: sampleType, fields: [(fieldNames.labels, .labelSet(sample.labels)), (fieldNames.value, .float(sample.value))])
    }

    private static func samples(_ value: TemplateValue) throws(Failure) -> TemplateList {
        guard case .list(let list) = value, list.typeName == resultType else { throw Failure(wrongType: value, expected: resultType) }
        return list
    }

    private static func field(_ name: String, of sample: TemplateValue) throws(Failure) -> TemplateValue {
        guard sample.typeName == sampleType, let value = sample.field(name.utf8) else {
            throw Failure(wrongType: sample, expected: sampleType)
        }
        return value
    }

    private static func label(_ name: String, of sample: TemplateValue, _ context: inout TemplateContext) throws(Failure) -> [UInt8] {
        guard case .labelSet(let labels) = try field("Labels", of: sample) else { return [] }
        try context.spend(1 + labels.encoded.count / 256)
        return labels.labelValue(of: name)
    }

    private static func host(_ context: TemplateContext) throws(Failure) -> Host {
        guard let host = context.host as? Host else { throw Failure("the template is not executed for an alert") }
        return host
    }
}
