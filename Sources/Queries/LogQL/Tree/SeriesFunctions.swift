import LogModel

/// `abs(v)`, `clamp_min(v, 0)`: one of PromQL's functions of single values.
public struct FunctionCall: Equatable, Sendable {
    public enum Function: String, Equatable, Sendable, CaseIterable {
        case abs, ceil, floor, round
        case clampMin = "clamp_min"
        case clampMax = "clamp_max"

        var allowsParameter: Bool { self == .round || needsParameter }
        var needsParameter: Bool { self == .clampMin || self == .clampMax }
    }

    public var function: Function
    public var inner: MetricQuery
    /// The bound of a clamp, or the multiple that `round` rounds to.
    public var parameter: Double?

    public init(function: Function, inner: MetricQuery, parameter: Double? = nil) {
        self.function = function
        self.inner = inner
        self.parameter = parameter
    }
}

/// `label_join(v, "dst", "-", "a", "b")`.
public struct LabelJoin: Equatable, Sendable {
    public var inner: MetricQuery
    public var destination: String
    public var separator: String
    public var sources: [String]

    public init(inner: MetricQuery, destination: String, separator: String, sources: [String]) {
        self.inner = inner
        self.destination = destination
        self.separator = separator
        self.sources = sources
    }
}

extension FunctionCall {
    /// What follows the first argument.
    var laterArguments: [String] { parameter.map { [Printer.literal($0)] } ?? [] }
}

extension LabelJoin {
    /// What follows the first argument.
    var quotedArguments: [String] { ([destination, separator] + sources).map(GoQuote.quoted) }
}
