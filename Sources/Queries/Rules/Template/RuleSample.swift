import LogModel

/// One element of a query's answer.
public struct RuleSample: Equatable, Sendable {
    public var labels: Labels
    public var value: Double

    public init(_ labels: Labels, _ value: Double) {
        self.labels = labels
        self.value = value
    }
}
