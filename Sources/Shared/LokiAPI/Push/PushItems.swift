import LogModel

/// The items of a `_bulk` request, each of which gets its own status.
public struct PushItems: Sendable, Equatable {
    public enum Action: String, Sendable, CaseIterable {
        case index, create, update, delete
    }

    struct Target: Sendable, Equatable {
        var index: Range<Int>
        var identifier: Range<Int>
    }

    /// By item, in the order of the request.
    public internal(set) var actions: [Action] = []
    /// By item: its `_index` and `_id` in `names`. They are empty where the action has none.
    private(set) var targets: [Target] = []
    private(set) var names: [UInt8] = []
    /// The item of each row, until validation.
    var byRow: [Int] = []
    /// The items of each stream, after validation.
    private(set) var byStream: [Labels: [Int]] = [:]
    /// For each item whose line was joined to another, the item whose status it shares.
    private(set) var leaders: [Int: Int] = [:]

    public init() {}

    /// - Parameter names: the item's index, followed by its ID.
    mutating func append(_ action: Action, names own: [UInt8], indexBytes: Int) {
        let indexEnd = names.count + indexBytes
        actions.append(action)
        targets.append(Target(index: names.count..<indexEnd, identifier: indexEnd..<names.count + own.count))
        names += own
    }

    /// Follows the joining of lines.
    ///
    /// - Parameter rows: for each row, the row that now has its text.
    public mutating func joinRows(_ rows: [Int]) {
        var firsts: [Int] = []
        for (item, row) in zip(byRow, rows) {
            if row == firsts.count { firsts.append(item) } else { leaders[item] = firsts[row] }
        }
        byRow = firsts
    }

    /// Follows the ingest rules, whose dropped entries count as accepted.
    public mutating func removeRows(_ rows: [Int]) {
        if rows.isEmpty { return }
        let removed = Set(rows)
        byRow = byRow.indices.filter { !removed.contains($0) }.map { byRow[$0] }
    }

    /// - Parameter rejected: rows, ascending.
    mutating func group(by streams: [PushedEntries.Stream], except rejected: [Int]) {
        let rejected = Set(rejected)
        for stream in streams {
            let items = rejected.isEmpty ? Array(byRow[stream.rows]) : stream.rows.filter { !rejected.contains($0) }.map { byRow[$0] }
            byStream[stream.labels, default: []] += items
        }
        byRow = []
    }
}
