import LogModel

/// The state of an agent and its sources, as logship sends it to Sigyn (docs/format/sources.md).
public struct AgentReport: Equatable, Sendable {
    public enum State: String, Sendable {
        case running
        /// It was shut down on purpose.
        case stopped
        /// It cannot start.
        case failed
    }

    /// A lasting failure. Its texts are short, and have no credentials.
    public struct Failure: Equatable, Sendable {
        public let check: String
        /// The file, log group or other thing that fails.
        public let subject: String
        public let error: String
        public let remedy: String

        public init(check: String, subject: String, error: String, remedy: String) {
            self.check = check
            self.subject = ReportedText.cleaned(subject)
            self.error = ReportedText.cleaned(error)
            self.remedy = ReportedText.cleaned(remedy)
        }

        /// The same for failures with a like cause, whereas their errors may vary.
        public var kind: String { check + " " + remedy }
    }

    public struct Source: Equatable, Sendable {
        public var name: String
        public var type: String
        public var failures: [Failure] = []
        /// The checks that succeed. One that neither fails nor succeeds keeps its earlier result.
        public var passed: [String] = []
        /// Remarks that raise no alert.
        public var notes: [String] = []

        public init(name: String, type: String) {
            self.name = name
            self.type = type
        }
    }

    public static let path = "/sigyn/api/v1/agent_report"
    public static let bytesMax = 64 << 10
    /// The maximum number of failures, and of notes, of one source.
    public static let detailsMax = 10
    /// The check of a failure that means that lines will never be shipped.
    public static let lossCheck = "loss"

    public var id: String
    public var host: String
    public var version: String
    public var state = State.running
    /// Why it cannot start.
    public var error = ""
    public var intervalSeconds: Int64 = 30
    /// Whether its host may be removed without a shutdown.
    public var isEphemeral = false
    public var sources: [Source] = []

    public init(id: String, host: String, version: String) {
        self.id = id
        self.host = host
        self.version = version
    }
}

extension AgentReport {
    public init(_ json: JSONValue) throws(FormatError) {
        guard json["v"]?.integer == 1 else { throw expected("`v` to be 1") }
        try self.init(id: json.line("id"), host: json.line("host"), version: json.line("version"))
        guard (1...64).contains(id.utf8.count), id.allSatisfy({ $0.isASCII && $0.isHexDigit })
        else { throw expected("`id` to be 1 to 64 hexadecimal digits") }
        guard !host.isEmpty else { throw expected("a `host`") }
        guard let state = State(rawValue: try json.line("state")) else {
            throw expected("`state` to be running, stopped or failed")
        }
        guard let interval = json["intervalSeconds"]?.integer, (1...3600).contains(interval) else {
            throw expected("`intervalSeconds` from 1 to 3600")
        }
        self.state = state
        intervalSeconds = interval
        error = try json.line("error")
        isEphemeral = json["ephemeral"] == .boolean(true)
        for source in try json.elements("sources") { sources.append(try Source(source)) }
    }

    public var json: JSONValue {
        .members([
            ("v", .number("1")), ("id", .text(id)), ("host", .text(host)),
            ("version", .text(version)), ("state", .text(state.rawValue)), ("error", .text(error)),
            ("intervalSeconds", .number("\(intervalSeconds)")),
            ("ephemeral", .boolean(isEphemeral)), ("sources", .array(sources.map(\.json))),
        ])
    }

    /// Leaves out details until it has at most ``bytesMax``. A source's first failure goes last.
    public mutating func shrink() {
        var excess = json.text.utf8.count - Self.bytesMax
        for kept in [1, 0] {
            for index in sources.indices.reversed() where excess > 0 {
                excess -= sources[index].json.text.utf8.count
                sources[index].notes = []
                sources[index].failures = Array(sources[index].failures.prefix(kept))
                excess += sources[index].json.text.utf8.count
            }
        }
        while excess > 0, let last = sources.popLast() { excess -= last.json.text.utf8.count }
    }
}

extension AgentReport.Source {
    fileprivate init(_ json: JSONValue) throws(FormatError) {
        try self.init(name: json.line("name"), type: json.line("type"))
        guard !name.isEmpty else { throw expected("a `name` for each source") }
        passed = try json.elements("passed").compactMap(\.string)
        let remarks = try json.elements("notes").prefix(AgentReport.detailsMax)
        notes = remarks.compactMap(\.string).map(ReportedText.cleaned)
        for failure in try json.elements("failures").prefix(AgentReport.detailsMax) {
            failures.append(
                try AgentReport.Failure(
                    check: failure.line("check"), subject: failure.line("subject"),
                    error: failure.line("error"), remedy: failure.line("remedy")))
        }
    }

    public var json: JSONValue {
        let failures = failures.map { failure in
            JSONValue.members([
                ("check", .text(failure.check)), ("subject", .text(failure.subject)),
                ("error", .text(failure.error)), ("remedy", .text(failure.remedy)),
            ])
        }
        var members: [(name: String, value: JSONValue)] = [
            ("name", .text(name)), ("type", .text(type)), ("failures", .array(failures)),
            ("notes", .array(notes.map(JSONValue.text))),
        ]
        if !passed.isEmpty { members.append(("passed", .array(passed.map(JSONValue.text)))) }
        return .members(members)
    }
}

private func expected(_ what: String) -> FormatError {
    FormatError(.invalid("expected \(what)"), at: 0)
}

/// A missing member is empty.
extension JSONValue {
    fileprivate func line(_ name: String) throws(FormatError) -> String {
        guard let member = self[name] else { return "" }
        guard let text = member.string else { throw expected("`\(name)` to be a string") }
        return ReportedText.cleaned(text)
    }

    fileprivate func elements(_ name: String) throws(FormatError) -> [JSONValue] {
        guard let member = self[name] else { return [] }
        guard let elements = member.array else { throw expected("`\(name)` to be a list") }
        return elements
    }
}
