import LogModel
import LogQL

/// Finds the line that a notification quotes: the newest match.
///
/// A waiting notification stores this instead of the line, so erasure and redaction apply to it.
public struct LineQuery: Equatable, Sendable {
    /// LogQL.
    public let text: String
    public let times: TimeRange
    /// The only labels that the line may have. A filter cannot exclude the lines that have further
    /// ones, and so belong to another series. Nil: any.
    let labelNames: Set<String>?

    /// The number of lines to request.
    public var limit: Int { labelNames == nil ? 1 : 50 }

    public func includes(_ labels: Labels) -> Bool {
        guard let labelNames else { return true }
        return labels.pairs.allSatisfy { labelNames.contains($0.name) }
    }
}

extension LineQuery {
    public init(query: LogQuery, times: TimeRange, labelNames: Set<String>? = nil) {
        self.init(text: query.description, times: times, labelNames: labelNames)
    }
}
