import LogModel

/// How well a node can work. Shared work goes to the nodes with the best health (decision 0044).
enum Health: String, Comparable, Sendable {
    case healthy
    /// It can still evaluate rules.
    case cannotWrite = "cannot-write"
    /// Its rules would look at the wrong time.
    case wrongClock = "wrong-clock"
    case cannotRead = "cannot-read"

    private var severity: Int {
        switch self {
        case .healthy: 0
        case .cannotWrite: 1
        case .wrongClock: 2
        case .cannotRead: 3
        }
    }

    static func < (left: Health, right: Health) -> Bool { left.severity < right.severity }
}

/// The text that a node writes to the catalog at each interval: `17 healthy 1798000000123`.
struct Heartbeat: Equatable {
    var count: Int
    var health: Health
    /// The node's wall clock, in Unix milliseconds. Nil: unknown.
    var milliseconds: Int64?

    var text: String { [String(count), health.rawValue, milliseconds.map { String($0) }].compactMap(\.self).joined(separator: " ") }
}

extension Heartbeat {
    init?(_ text: String) {
        let words = text.split(separator: " ")
        guard let count = words.first.flatMap({ Int($0) }) else { return nil }
        self.init(count: count, health: words.dropFirst().first.flatMap { Health(rawValue: String($0)) } ?? .healthy)
        milliseconds = words.dropFirst(2).first.flatMap { Int64($0) }
    }
}
