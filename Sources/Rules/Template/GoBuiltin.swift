import LogEngine
import LogModel

/// Functions that Go's text/template brings. Those that print, compare and escape are LogQL's, which has them already: a call is written as
/// a template of a line, with the arguments as literals.
///
///     printf "%.2f" $value        →  {{printf "%.2f" 12345.5}}
enum GoBuiltin {
    static let names = delegated.union(["not", "len", "index", "slice"])

    static let delegated: Set<String> = [
        "printf", "print", "println", "html", "js", "urlquery", "eq", "ne", "lt", "le", "gt", "ge",
    ]

    static func call(_ name: String, _ values: [TemplateValue]) throws(TemplateFailure) -> TemplateValue {
        switch name {
        case "not":
            guard values.count == 1 else { throw wrongCount(name, 1, values.count) }
            return .bool(!values[0].isTrue)
        case "len":
            guard values.count == 1 else { throw wrongCount(name, 1, values.count) }
            switch values[0] {
            case .text(let text): return .integer(Int64(text.utf8.count))
            case .labels(let labels): return .integer(Int64(labels.count))
            case .samples(let samples): return .integer(Int64(samples.count))
            case .arguments(let values): return .integer(Int64(values.count))
            default: throw TemplateFailure("len of type \(values[0].typeName)")
            }
        case "index": return try index(values)
        case "slice" where !values.isEmpty:
            guard case .samples(let samples) = values[0] else { break }
            var bounds = [0, samples.count]
            for (place, value) in values.dropFirst().prefix(2).enumerated() { bounds[place] = try number(value, max: samples.count) }
            guard bounds[0] <= bounds[1] else { throw TemplateFailure("invalid slice index: \(bounds[0]) > \(bounds[1])") }
            return .samples(Array(samples[bounds[0]..<bounds[1]]))
        default: break
        }
        let text = try run("{{\(name)\(values.map { " " + literal($0) }.joined())}}", at: 0, name: name)
        return ["eq", "ne", "lt", "le", "gt", "ge"].contains(name) ? .bool(text == "true") : .text(text)
    }

    private static func wrongCount(_ name: String, _ want: Int, _ got: Int) -> TemplateFailure {
        TemplateFailure("wrong number of args for \(name): want \(want) got \(got)", isOfArguments: true)
    }

    private static func number(_ value: TemplateValue, max: Int) throws(TemplateFailure) -> Int {
        guard case .integer(let number) = value else { throw TemplateFailure("cannot index slice/array with type \(value.typeName)") }
        guard number >= 0, number <= Int64(max) else { throw TemplateFailure("index out of range: \(number)") }
        return Int(number)
    }

    private static func index(_ values: [TemplateValue]) throws(TemplateFailure) -> TemplateValue {
        guard var item = values.first else { throw wrongCount("index", 1, 0) }
        for key in values.dropFirst() {
            switch (item, key) {
            case (.labels(let labels), .text(let name)): item = .text(labels[name] ?? "")
            case (.arguments(let list), .text(let name)):
                item =
                    name.hasPrefix("arg") ? Int(name.dropFirst(3)).flatMap { list.indices.contains($0) ? list[$0] : nil } ?? .null : .null
            case (.samples(let samples), _):
                let place = try number(key, max: samples.count - 1)
                item = .sample(samples[place])
            case (.text(let text), _):
                let bytes = Array(text.utf8)
                item = .integer(Int64(bytes[try number(key, max: bytes.count - 1)]))
            default: throw TemplateFailure("can't index item of type \(item.typeName)")
            }
        }
        return item
    }

    /// A time as Go prints it, or what its methods answer: `.UTC`, `.Format "15:04"`.
    static func method(of time: Timestamp, _ names: [String], _ values: [TemplateValue]) throws(TemplateFailure) -> TemplateValue {
        let call = names.map { "." + $0 }.joined() + values.map { " " + literal($0) }.joined()
        let text = try run("{{(__timestamp__.UTC)\(call)}}", at: time, name: names.last ?? "")
        return Int64(text).map { .integer($0) } ?? .text(text)
    }

    private static func run(_ template: String, at time: Timestamp, name: String) throws(TemplateFailure) -> String {
        do {
            var out: [UInt8] = []
            try Template(parsing: template, kind: .line).execute(
                line: UnsafeRawBufferPointer(start: nil, count: 0), timestamp: time, field: { _, _ in false }, allLabels: { [] }, into: &out
            )
            return String(decoding: out, as: UTF8.self)
        } catch let error as TemplateExecutionError {
            let mark = "error calling \(name): "
            if let reason = error.details.firstRange(of: mark) { throw TemplateFailure(String(error.details[reason.upperBound...])) }
            let reason = error.details.firstRange(of: ">: ").map { String(error.details[$0.upperBound...]) } ?? error.details
            throw TemplateFailure(reason, isOfArguments: true)
        } catch { throw TemplateFailure("\(error)") }
    }

    private static func literal(_ value: TemplateValue) -> String {
        switch value {
        case .null: return "nil"
        case .bool(let value): return "\(value)"
        case .integer(let value): return "\(value)"
        case .number(let value):
            // What is no literal has a name that reads as one.
            if !value.isFinite { return "(float64 \"\(value.isNaN ? "NaN" : value < 0 ? "-Inf" : "Inf")\")" }
            let text = value.description
            return text.contains(".") || text.contains("e") ? text : text + ".0"
        default: return GoQuote.quoted(TemplateFunction.text(value))
        }
    }
}
