import LineReading
import LogModel
import LogQL
import LogScan

/// What an error affects. Versions and environments are counted over all its occurrences, and the
/// rest over the newest, whose lines must be read.
public struct ErrorImpact: Sendable {
    public enum Kind: String, CaseIterable, Sendable {
        case routes, hosts, users, versions, environments, messages

        /// The labels, metadata and fields that name it; the first takes precedence.
        fileprivate var fields: [String] {
            switch self {
            case .routes:
                [
                    "http_route", "route", "endpoint", "url_path", "request_path", "http_target",
                    "request_uri", "req_url", "path", "uri", "url",
                ]
            case .hosts:
                [
                    "host_name", "hostname", "host", "k8s_pod_name", "pod", "instance",
                    "instance_id", "service_instance_id",
                ]
            case .users:
                [
                    "user_id", "userId", "userID", "enduser_id", "usr_id", "context_userId", "user",
                    "username", "user_name", "user_email", "customer_id",
                ]
            case .versions, .environments, .messages: []
            }
        }
    }

    public struct Tally: Sendable {
        /// The occurrences that were examined, with or without a value.
        public private(set) var lines = 0
        public private(set) var counts: [String: Int] = [:]
        private var fields = Set<String>()

        /// The field that has all values as they are, or else empty.
        public var field: String { fields.count == 1 ? fields.joined() : "" }

        fileprivate mutating func add(_ value: String, field: String = "", count: Int = 1) {
            guard counts.count < linesMax || counts[value] != nil else { return }
            lines += count
            if placeholders.contains(value) { return }
            let shown = String(value.unicodeScalars.prefix(valueLengthMax))
            counts[shown, default: 0] += count
            fields.insert(shown == value ? field : "")
        }
    }

    private static let placeholders: Set = ["", "-", "None", "null", "nil", "undefined"]
    private static let linesMax = 1000
    private static let valueLengthMax = 200
    private static let periodsMax = 50
    /// Occurrences that are closer are read together.
    private static let gapMax = 300 * Timestamp.nanosecondsPerSecond
    /// Frameworks write the path of a failed request after one of these.
    private static let pathPrefixes = [
        "Internal Server Error: /", "Exception on /", "GET /", "POST /", "PUT /", "PATCH /",
        "DELETE /",
    ]

    private var tallies: [Kind: Tally] = [:]
    /// Includes those of the newest occurrences.
    private var times: [Timestamp] = []

    public private(set) subscript(kind: Kind) -> Tally {
        get { tallies[kind] ?? Tally() }
        set { tallies[kind] = newValue }
    }

    mutating func add(_ added: ArraySlice<Timestamp>, environment: String, version: String) {
        self[.versions].add(version, count: added.count)
        self[.environments].add(environment, count: added.count)
        times += added.suffix(Self.linesMax)
        if times.count > 4 * Self.linesMax { times = times.sorted().suffix(Self.linesMax) }
    }

    /// Reads only the times at which the error has occurred, so a rare one costs no long scan.
    mutating func sampleLines(of key: ErrorKey, context: QueryContext) async throws(QueryError) {
        var periods: [(time: TimeRange, count: Int)] = []
        for time in times.sorted(by: >).prefix(Self.linesMax) {
            if periods.last?.time.start ?? .max > time.saturatingAdd(Self.gapMax) || periods.isEmpty
            {
                periods.append((TimeRange(first: time, last: time), 0))
            }
            periods[periods.count - 1].time.start = time
            periods[periods.count - 1].count += 1
        }
        var query = key.query
        query.stages.append(.autoparse)
        let count = periods.prefix(Self.periodsMax).reduce(0) { $0 + $1.count }
        let sampled = Array(times.sorted().suffix(count))
        guard let first = sampled.first, let last = sampled.last else { return }
        let time = TimeRange(first: first, last: last)
        let request = LogQueryRequest(query: query, time: time, limit: count)
        try await context.forEachLine(of: request, at: sampled) { add($0) }
    }

    private mutating func add(_ line: TailLine) {
        self[.messages].add(line.summary.headline)
        for kind in [Kind.routes, .hosts, .users] {
            let field = kind.fields.first { Self.states($0, line) } ?? ""
            let stated = line.value(of: field)
            var value = stated ?? ""
            if kind == .routes && !field.hasSuffix("route") {
                value = Self.route(of: stated ?? Self.path(in: line.entry.line))
            }
            self[kind].add(value, field: value == stated ? field : "")
        }
    }

    /// False if the line lacks the field, or has it only as an argument in a traceback's code.
    private static func states(_ field: String, _ line: TailLine) -> Bool {
        guard let value = line.value(of: field) else { return false }
        return line.entry.line.withUnsafeBytes { text in
            let starts = ["", "'", "\""].compactMap { quote in
                Bytes.find(Array("\(field)=\(quote)\(value)".utf8), in: text)
            }
            return starts.min() ?? 0 <= text[...].beforePythonFrames.endIndex
        }
    }

    private static func path(in line: [UInt8]) -> String {
        let start = line.prefix(1024).prefix { $0 != UInt8(ascii: "\n") }
        for prefix in pathPrefixes {
            guard let found = start.firstRange(of: prefix.utf8) else { continue }
            let path = start[(found.upperBound - 1)...].prefix { !$0.isOne(of: " \"'\\\r") }
            return String(decoding: path, as: UTF8.self)
        }
        return ""
    }

    private static func route(of path: String) -> String {
        if path.isEmpty { return "" }
        var route: [UInt8] = []
        Array(path.utf8).withUnsafeBytes { target in
            Request.writeRoute(of: target[...], placeholder: ":id") { route += $0 }
        }
        return String(decoding: route, as: UTF8.self)
    }
}
