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
    /// - Parameters:
    ///   - rows: for each row, the row that now has its text; nil if that is stored already.
    ///   - count: the rows that there are now. One that no item has brought shares the item of the row before it.
    public mutating func joinRows(_ rows: [Int?], count: Int) {
        var firsts = [Int?](repeating: nil, count: count)
        for case (let item, let row?) in zip(byRow, rows) {
            if let first = firsts[row] { leaders[item] = first } else { firsts[row] = item }
        }
        var last = 0
        byRow = firsts.map { item in
            last = item ?? last
            return last
        }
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
