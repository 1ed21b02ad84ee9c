import LogModel

/// One element of a query's answer.
public struct RuleSample: Equatable, Sendable {
    public var labels: Labels
    public var value: Double
    /// The estimated start of the failures, if the rule knows it.
    public var onset: Timestamp?

    public init(_ labels: Labels, _ value: Double, onset: Timestamp? = nil) {
        self.labels = labels
        self.value = value
        self.onset = onset
    }
}
