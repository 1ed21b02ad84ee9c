import LogModel
import LogqLines

/// A tool of `logq mcp`: its description for the agent, and its work.
struct Tool: Sendable {
    struct Parameter: Sendable {
        enum Kind: Sendable {
            case text
            case requiredText
            case texts
            case flag
            case count(ClosedRange<Int>, standard: Int)
        }

        let name: String
        let kind: Kind
        let meaning: String

        init(_ name: String, _ kind: Kind, _ meaning: String) {
            self.name = name
            self.kind = kind
            self.meaning = meaning
        }
    }

    static let all: [Tool] = [.status, .services, .fields, .search, .context, .stats, .metric, .patterns, .errors, .compare, .alerts]

    let name: String
    let summary: String
    let parameters: [Parameter]
    let run: @Sendable (ToolCall) throws -> ToolResult

    /// As `tools/list` has it.
    var definition: JSONValue {
        let required = parameters.filter { if case .requiredText = $0.kind { true } else { false } }
        let schema = JSONValue.members([
            ("type", .text("object")), ("properties", .members(parameters.map { ($0.name, $0.schema) })),
            ("required", .array(required.map { .text($0.name) })), ("additionalProperties", .boolean(false)),
        ])
        return .members([
            ("name", .text(name)), ("description", .text(summary)), ("inputSchema", schema),
            ("annotations", .members([("readOnlyHint", .boolean(true))])),
        ])
    }
}

extension Tool.Parameter {
    static let times = [
        Self("since", .text, "Lookback from `to`, such as 15m or 2d, one day, or a range such as 'yesterday 09:00-09:30'. Default: 1h."),
        Self("from", .text, "Start, instead of `since`: RFC 3339, 14:20 or now-2h."),
        Self("to", .text, "Exclusive end, in the format of `from`. Default: now."),
    ]

    static let lines = Self(
        "query", .text,
        """
        A plain search, such as `service=shop is:error "timed out" -healthcheck status>=500 (a OR b) path=/api/*` or a trace ID; \
        or a LogQL log query, such as `{service_name="shop"} | json | status>=500`. Default: all lines. \
        `is:outcome` finds the end of each request and job, and `is:ok`, `is:rejected`, `is:failed`, `is:abandoned`, `is:job` and \
        `is:probe` some of them; they have the fields outcome, operation, operation_kind and operation_seconds.
        """)

    fileprivate var schema: JSONValue {
        let type: [(name: String, value: JSONValue)] =
            switch kind {
            case .text, .requiredText: [("type", .text("string"))]
            case .texts: [("type", .text("array")), ("items", .members([("type", .text("string"))]))]
            case .flag: [("type", .text("boolean"))]
            case .count(let range, let standard):
                [
                    ("type", .text("integer")), ("minimum", .count(range.lowerBound)), ("maximum", .count(range.upperBound)),
                    ("default", .count(standard)),
                ]
            }
        return .members(type + [("description", .text(meaning))])
    }
}
