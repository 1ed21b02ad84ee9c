import LineStages
import LogModel
import LogQL

/// Counts errors by variant, and folds floods of variants into families before they fill memory.
struct ErrorTally {
    private static let unfoldedMax = 8192

    private(set) var rows: [ErrorKey: ErrorRow] = [:]
    private var nextFold = unfoldedMax
    private let resolutions: ErrorResolutions
    private let context: QueryContext

    init(resolutions: ErrorResolutions, context: QueryContext) {
        self.resolutions = resolutions
        self.context = context
    }

    mutating func count(_ query: LogQuery, in time: TimeRange) async throws(QueryError) {
        try await ErrorScan(query, context: context).forEach(in: time) {
            (key, title, version, times) throws(QueryError) in
            try add(ErrorRow(key, title: title, version: version, times: times, in: time))
        }
    }

    mutating func add(_ row: ErrorRow) throws(QueryError) {
        if rows[row.key] == nil { try context.reserve(ErrorRow.bytes) }
        rows[row.key, default: ErrorRow(row.key)].add(row)
        if rows.count >= nextFold { fold() }
    }

    /// - Parameter others: groups of another time, which count towards a flood too.
    mutating func fold(with others: [ErrorKey] = []) {
        let countBefore = rows.count
        for (service, keys) in Dictionary(grouping: Array(rows.keys) + others, by: \.service) {
            let known = resolutions.families(of: service).union(keys.compactMap(\.family))
            let families = ErrorFamily.fold(keys.map(\.variant), known: known)
            for key in keys {
                guard let family = families[key.variant], let row = rows.removeValue(forKey: key)
                else { continue }
                let folded = ErrorKey(service: service, family: family)
                rows[folded, default: ErrorRow(folded)].add(row)
            }
        }
        context.release((countBefore - rows.count) * ErrorRow.bytes)
        nextFold = 2 * rows.count + Self.unfoldedMax
    }
}
