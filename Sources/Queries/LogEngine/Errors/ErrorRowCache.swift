import LogModel
import LogScan

/// Groups of errors by the period in which they were found.
struct KeptErrorRows: Sendable {
    var rows: [TimeRange: [ErrorRow]]
    var grid: TrendGrid?
    var version: SnapshotHistory.Version

    var byteCount: Int {
        rows.values.joined().reduce(0) {
            $0 + ErrorRow.bytes + ($1.example?.byteCount ?? 0) + ($1.firstExample?.byteCount ?? 0)
        }
    }
}

/// One entry of the result cache, for the counts or the examples of a list of errors.
struct ErrorRowCache {
    let history: SnapshotHistory
    private let parts: KeptParts
    private let question: KeptParts.Question
    private let grid: TrendGrid?

    /// Returns nil if the request bypasses the cache.
    init?(_ text: String, on grid: TrendGrid? = nil, _ context: QueryContext) {
        guard context.passes.contains(.cacheResults), let parts = context.parts,
            let history = context.snapshot.history
        else { return nil }
        self.history = history
        self.parts = parts
        self.grid = grid
        question = KeptParts.Question(kind: .errors, history, text: text, width: grid?.grain ?? 0)
    }

    func unchangedRows() -> [TimeRange: [ErrorRow]] {
        guard case .errorRows(let kept)? = parts.value(question), kept.grid == grid else {
            return [:]
        }
        let unchanged = history.unchanged(since: kept.version)
        return kept.rows.filter { unchanged.cover($0.key) }
    }

    func keep(_ rows: [TimeRange: [ErrorRow]]) {
        let kept = KeptErrorRows(rows: rows, grid: grid, version: history.version)
        parts.offer(.errorRows(kept), for: question)
    }
}
