import Documents
import LogCatalog
import LogModel

/// A hash of a service's name, so that the catalog keeps no label of lines that get deleted.
struct ServiceKey: Hashable, Sendable {
    static let label = "service_name"

    let hash: UInt64
}

extension ServiceKey {
    init(_ name: String) { self.init(bytes: name.utf8) }

    init(of stream: Labels) {
        self = stream.withValue(of: Self.label) { ServiceKey(bytes: $0) } ?? ServiceKey("")
    }

    /// FNV-1a, 64 bits.
    private init(bytes: some Sequence<UInt8>) {
        hash = bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }
}

/// What the stored lines do not tell about a service: how late they came, and what was rejected.
struct ServiceActivity: Equatable, Sendable {
    struct Rejected: Equatable, Sendable {
        var entries: Int64
        var last: Timestamp
    }

    /// The longest delay of a line that arrived in one minute.
    struct Delay: Equatable, Sendable {
        var minute: Int64
        var milliseconds: Int64
    }

    private static let minutesKept = 9
    private static let minute = 60 * Timestamp.nanosecondsPerSecond

    /// Only while none of its lines is stored.
    var name: String?
    /// Of the latest minutes with lines, in order.
    private(set) var delays: [Delay] = []
    /// By the raw value of their reason.
    private(set) var rejections: [String: Rejected] = [:]

    var isEmpty: Bool { delays.isEmpty && rejections.isEmpty }

    /// The nanoseconds within which all lines of a typical minute arrive. It is a median, so a
    /// single backlog does not count.
    var lateness: Int64? {
        if delays.isEmpty { return nil }
        let median = delays.map(\.milliseconds).sorted()[(delays.count - 1) / 2]
        return median.saturatingMultiply(by: 1_000_000)
    }

    mutating func add(delay nanoseconds: Int64, at now: Timestamp) {
        name = nil
        add(Delay(minute: now / Self.minute, milliseconds: max(0, nanoseconds) / 1_000_000))
    }

    private mutating func add(_ delay: Delay) {
        if let index = delays.lastIndex(where: { $0.minute == delay.minute }) {
            delays[index].milliseconds = max(delays[index].milliseconds, delay.milliseconds)
            return
        }
        delays = (delays + [delay]).sorted { $0.minute < $1.minute }.suffix(Self.minutesKept)
    }

    mutating func add(_ rejected: Rejected, reason: String) {
        let known = rejections[reason] ?? Rejected(entries: 0, last: .min)
        rejections[reason] = Rejected(
            entries: known.entries.saturatingAdd(rejected.entries),
            last: max(known.last, rejected.last))
    }

    /// Returns the sum with what another node has seen.
    func merging(_ other: ServiceActivity) -> ServiceActivity {
        var sum = self
        sum.name = name ?? other.name
        for delay in other.delays { sum.add(delay) }
        for (reason, rejected) in other.rejections { sum.add(rejected, reason: reason) }
        return sum
    }

    /// Returns what has not expired, if anything.
    func recent(at now: Timestamp) -> ServiceActivity? {
        let oldest = now.saturatingSubtract(RejectionLog.retention)
        var recent = self
        recent.delays.removeAll { $0.minute < oldest / Self.minute }
        recent.rejections = rejections.filter { $0.value.last > oldest }
        return recent.isEmpty ? nil : recent
    }
}

extension ServiceActivity {
    fileprivate init?(_ json: JSONValue) {
        name = json["name"]?.string
        for pair in json["delays"]?.array ?? [] {
            guard let minute = pair[0]?.integer, let delay = pair[1]?.integer else { return nil }
            add(Delay(minute: minute, milliseconds: delay))
        }
        for row in json["rejections"]?.array ?? [] {
            guard let reason = row[0]?.string, let entries = row[1]?.integer,
                let last = row[2]?.integer
            else { return nil }
            add(Rejected(entries: entries, last: last), reason: reason)
        }
    }

    fileprivate var json: JSONValue {
        func numbers(_ values: Int64...) -> [JSONValue] { values.map { .number("\($0)") } }
        var json = JSONMembers()
        if let name { json.set("name", .text(name)) }
        json.set("delays", delays.map { JSONValue.array(numbers($0.minute, $0.milliseconds)) })
        let rows = rejections.map { JSONValue.array([.text($0)] + numbers($1.entries, $1.last)) }
        json.set("rejections", rows)
        return json.value
    }
}

/// The services of one tenant, as one node has seen them (docs/format/sources.md).
struct TenantActivity: Equatable {
    var services: [ServiceKey: ServiceActivity] = [:]
    /// Only in the catalog.
    var progress = TenantProgress()

    /// Returns what has not expired, if anything.
    func recent(at now: Timestamp) -> TenantActivity? {
        let recent = services.compactMapValues { $0.recent(at: now) }
        let progress = progress.recent(at: now)
        if recent.isEmpty && progress.isEmpty { return nil }
        return TenantActivity(services: recent, progress: progress)
    }
}

extension TenantActivity: Document {
    init(id: String, stored text: String) throws { try self.init(JSONValue(parsing: text)) }

    init(_ json: JSONValue) throws(FormatError) {
        let invalid = FormatError(.invalid("expected version 1 of a list of services"), at: 0)
        guard json["v"]?.integer == 1, let members = json["services"]?.object else { throw invalid }
        for (name, value) in members {
            guard let hash = UInt64(name, radix: 16), let activity = ServiceActivity(value) else {
                throw invalid
            }
            services[ServiceKey(hash: hash)] = activity
        }
        if let saved = json["progress"] { progress = try TenantProgress(saved) }
    }

    var json: JSONValue {
        let members = services.map { (name: String($0.hash, radix: 16), value: $1.json) }
        return .members([
            ("v", .number("1")), ("services", .members(members)), ("progress", progress.json),
        ])
    }

    var stored: String { json.text }
}
