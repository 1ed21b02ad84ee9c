import LogModel

/// What became of a source's records on the way to one target. Lines that `multiline` or a container format joins are one record.
///
/// Each number is counted where it happens, so comparing `read` with the sum of the others is a real check.
public struct RecordCounts: Equatable, Sendable {
    public var read = 0
    public var delivered = 0
    /// By the name of the rule.
    public var dropped: [String: Int] = [:]
    /// Rejected by the target, or unreadable.
    public var rejected = 0
    /// In a stage, a batch or a queue.
    public var pending = 0

    mutating func add(_ other: RecordCounts) {
        read += other.read
        delivered += other.delivered
        dropped.merge(other.dropped, uniquingKeysWith: +)
        rejected += other.rejected
        pending += other.pending
    }

    var json: JSONValue {
        func number(_ count: Int) -> JSONValue { .number("\(count)") }
        return .members([
            ("read", number(read)), ("delivered", number(delivered)),
            ("dropped", .members(dropped.sorted { $0.key < $1.key }.map { ($0.key, number($0.value)) })), ("rejected", number(rejected)),
            ("pending", number(pending)),
        ])
    }
}
