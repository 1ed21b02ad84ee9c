import LogModel
import SigynAPI

extension DrilldownListing.Pattern {
    /// The stages that select the lines that were counted for it. Nil if it cannot be separated from other patterns.
    ///
    /// - Parameter all: the patterns of the response, among which the same text may have another level.
    func filter(among all: [Self]) -> String? {
        if ambiguous { return nil }
        var stages = stages
        if stages.isEmpty { stages = ["|> " + GoQuote.quoted(pattern)] + exclusions.map { "!> " + GoQuote.quoted($0) } }
        if all.contains(where: { $0.pattern == pattern && $0.level != level }) {
            stages.append("| detected_level=" + GoQuote.quoted(level))
        }
        return stages.joined(separator: " ")
    }
}
