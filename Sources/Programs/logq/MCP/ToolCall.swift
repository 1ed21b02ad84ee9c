import APIClient
import LogModel
import LogqLines
import PlainSearch

extension Int64 {
    static let nanosecondsPerMillisecond: Int64 = 1_000_000
}

/// The checked arguments of one call of a tool, and the server to ask.
struct ToolCall {
    private static let textsMax = 20

    let zone: TimeOutput
    let client: LokiClient
    private var arguments: [String: JSONValue] = [:]

    init(_ given: JSONValue, of tool: Tool, zone: TimeOutput, client: LokiClient) throws(CommandFailure) {
        self.zone = zone
        self.client = client
        guard let members = given == .null ? [] : given.object else {
            throw CommandFailure(sentence: "invalid arguments: expected an object")
        }
        if let unknown = members.first(where: { member in !tool.parameters.contains { $0.name == member.name } }) {
            let known = tool.parameters.map(\.name).joined(separator: ", ")
            throw CommandFailure(sentence: "unknown argument `\(unknown.name)`: expected \(known)")
        }
        for parameter in tool.parameters {
            // Models often send null for what they leave out.
            let value = given[parameter.name].flatMap { $0 == .null ? nil : $0 }
            arguments[parameter.name] = try Self.checked(value, parameter)
        }
    }

    /// Returns the value, or its default.
    private static func checked(_ value: JSONValue?, _ parameter: Tool.Parameter) throws(CommandFailure) -> JSONValue? {
        let expected: String
        switch (parameter.kind, value) {
        case (.count(_, let standard), nil): return .count(standard)
        case (.text, nil), (.texts, nil), (.flag, nil), (.text, .text?), (.requiredText, .text?), (.flag, .boolean?): return value
        case (.texts, .array(let items)?) where items.count <= textsMax && items.allSatisfy({ $0.string?.isEmpty == false }): return value
        case (.count(let range, _), let value?) where value.integer.map({ range.contains(Int($0)) }) == true: return value
        case (.text, _), (.requiredText, _): expected = "a string"
        case (.texts, _): expected = "an array of at most \(textsMax) names"
        case (.flag, _): expected = "true or false"
        case (.count(let range, _), _): expected = "an integer from \(range.lowerBound) to \(range.upperBound)"
        }
        throw CommandFailure(sentence: "invalid argument `\(parameter.name)`: expected \(expected)")
    }

    /// Nil if it is missing or empty.
    func text(_ name: String) -> String? { arguments[name]?.string.flatMap { $0.isEmpty ? nil : $0 } }

    func texts(_ name: String) -> [String] { arguments[name]?.array?.compactMap(\.string) ?? [] }

    func flag(_ name: String) -> Bool { arguments[name] == .boolean(true) }

    func count(_ name: String) -> Int { Int(arguments[name]?.integer ?? 0) }

    func time(_ name: String) throws(CommandFailure) -> Timestamp? {
        guard let text = text(name) else { return nil }
        return try TimeArguments.time(text, flag: name, zone: zone)
    }

    func range() throws(CommandFailure) -> TimeRange {
        do {
            // Whole milliseconds, which is what the ranges of metric queries have.
            let now = (WallClock.system.now() / .nanosecondsPerMillisecond + 1) * .nanosecondsPerMillisecond
            return try TimeArguments.range(from: text("from"), to: text("to"), since: text("since") ?? "1h", now: now, zone: zone)
        } catch { throw CommandFailure(sentence: String(error.sentence.trimmingPrefix("--"))) }
    }

    /// Returns a query argument as LogQL.
    func logQL(_ name: String = "query", fields: [String] = []) throws -> String {
        try QueryText.logQL(text(name) ?? "", fields: fields, client: client)
    }

    /// Starts a result that says what was looked at, so that the agent can repeat a relative range.
    func result(for range: TimeRange, logQL: String? = nil) -> ToolResult {
        var result = ToolResult()
        result.set("from", time(range.start))
        result.set("to", time(range.end))
        if let logQL { result.set("logql", text: logQL) }
        result.warn(["query", "baseline_query"].compactMap(text).flatMap(PlainSearch.warnings(for:)))
        result.warn(QueryText.serviceNotes(text("query") ?? "", in: range, client: client))
        return result
    }

    /// Without digits that are zero.
    func time(_ time: Timestamp) -> JSONValue {
        if time % .nanosecondsPerSecond == 0 { return .text(zone.seconds(of: time)) }
        return .text(time % .nanosecondsPerMillisecond == 0 ? zone.milliseconds(time) : zone.nanoseconds(time))
    }
}
