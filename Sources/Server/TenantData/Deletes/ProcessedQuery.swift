import LogCatalog
import LogModel
import LogQL
import LogScan
import LokiAPI

/// What a processed delete request keeps of its query, which may name what it has erased.
enum ProcessedQuery {
    private static let mask = "\u{2026}"

    /// The filters go. A matcher keeps its value while a stored stream has that. Blocks.
    static func text(of record: DeleteRecord, _ query: LogQuery, in stored: any LogSnapshot) throws
        -> String
    {
        // The later ends of its series and alerts are recognized by it.
        let isOfRules = !InternalStream.selected(by: query.matchers).isEmpty
        if isOfRules && !record.isOfResults { return record.query }
        let matchers = try query.matchers.map { matcher in
            let hasWord = matcher.value.contains { $0.isLetter || $0.isNumber }
            guard hasWord else { return matcher }
            let test = Matcher(
                matcher.name, matcher.operation.isRegex ? .matches : .equal, matcher.value)
            // Other alternatives of an expression may be gone.
            let parts = test.operation.isRegex ? test.value.split(separator: "|") : []
            let alternatives = parts.map { Matcher(test.name, .matches, String($0)) }
            let stays = try ([test] + alternatives).allSatisfy { try isStored($0, in: stored) }
            return stays ? matcher : Matcher(matcher.name, matcher.operation, mask)
        }
        if matchers == query.matchers && query.stages.isEmpty { return record.query }
        let selector = LogQuery(matchers: matchers).description
        return query.stages.isEmpty ? selector : #"\#(selector) |= "\#(mask)""#
    }

    /// Returns whether a policy covers a processed request, given the right values for its masks.
    static func mayBeCovered(_ matchers: [Matcher], by policy: StreamPolicy) -> Bool {
        let kept = matchers.filter { $0.value != mask }
        let masked = matchers.filter { $0.value == mask }.map(\.name)
        guard !masked.isEmpty, let narrowed = policy.narrowing(kept) else { return false }
        return narrowed.allSatisfy { kept.contains($0) || masked.contains($0.name) }
    }

    private static func isStored(_ matcher: Matcher, in stored: any LogSnapshot) throws -> Bool {
        let matching: LabelMatching
        // A part of a group is no expression by itself.
        do { matching = try LabelMatching([matcher]) } catch { return false }
        return try !stored.streams(matching: matching, in: .all).isEmpty
    }
}
