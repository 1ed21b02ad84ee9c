import LogModel

/// How many lines have a fact (a pattern or a value), and when. Counts are weighted, so they estimate the lines that a sample stands for.
///
/// The baseline is divided into slices, and slices and the compared range into bins.
public struct FactTally: Sendable {
    public struct Slice: Sendable {
        public var lines = 0.0
        /// Sums over the bins: the squared count, and the count times that of all lines.
        public var squares = 0.0
        public var products = 0.0
        /// The highest count of a bin.
        public var peak = 0.0

        public init() {}
    }

    /// The times of the lines on one side.
    public struct Times: Sendable {
        public var first = Timestamp.max
        public var last = Timestamp.min
        public var longestPause: Int64 = 0
        /// Lines within ``FactTally/eventLength`` of an event's first line are that one event: a request, its retries, a stack trace.
        public var events = 0

        public init() {}
    }

    public static let sliceCount = 8
    public static let binCount = 24
    public static let eventLength = Timestamp.nanosecondsPerSecond

    public var slices = [Slice](repeating: Slice(), count: sliceCount)
    /// The compared lines by bin.
    public var bins = [Double](repeating: 0, count: binCount)
    public var count = 0.0
    public var baseCount = 0.0
    public var times = Times()
    public var baseTimes = Times()
    /// How many lines are one observation because of sampling alone; 1 if all lines were read.
    public var sampling = 1.0
    public var baseSampling = 1.0

    public init() {}
}

/// How alarming the lines of a fact are.
public enum Severity: Comparable, Sendable {
    case normal, warning, error, fatal
}

/// A change that chance does not explain.
public struct Finding: Sendable {
    /// Whether the baseline knows the fact.
    public enum Novelty: Sendable {
        case familiar
        /// It occurs only in an earlier incident.
        case recurring
        /// It does not occur, or only directly before the compared range.
        case new
    }

    public var change: LineChange.Direction
    /// The lines that the quiet part of the baseline predicts.
    public var expected: Double
    /// The negative logarithm of the p-value.
    public var surprise = 0.0
    /// The size of the effect, which orders findings about values.
    public var score = 0.0
    public var novelty = Novelty.familiar
    /// The lines of earlier incidents in the baseline, which `expected` leaves out.
    public var earlierCount = 0.0
    /// It barely passed its test. It is listed beside a clear finding, but alone it is too often chance.
    public var isMarginal = false
}
