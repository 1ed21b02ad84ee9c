/// One way in which some lines differ from a baseline.
public struct LineChange: Sendable, Equatable {
    public enum Kind: String, Sendable {
        /// A label of the stream, structured metadata, what a parser finds in the line.
        case label, metadata, field
        /// The pattern of the headline, or a group of errors.
        case pattern
        /// A numeric field beyond a threshold; the value is the comparison, such as `> 38`.
        case number
        /// All lines.
        case volume
    }

    public enum Direction: String, Sendable { case new, increase, burst, shift, decrease, silent }

    public var kind: Kind
    public var change: Direction
    /// Of the label or field; of a pattern the level of its lines.
    public var name: String
    public var value: String
    /// The parsers that the field needs besides those of the query: `json`, `logfmt`, or a `regexp` stage.
    public var parsers: [String] = []
    /// Of a pattern: the stages that select the lines that were counted. Empty if it cannot be separated from other patterns.
    public var stages: [String] = []
    /// Of a group of errors: the headline of its latest line, the application's file and line, and its search term.
    public var headline: String?
    public var place: String?
    public var errorTerm: String?
    /// Of the lines that have it.
    public var share = 0.0
    public var baseShare = 0.0
    /// How many they are, and how many the baseline would predict.
    public var count = 0
    public var expected = 0
    /// Of a number: the median and the 99th percentile, of the lines and of the baseline. Durations are seconds.
    public var quantiles: [Double] = []
    public var baseQuantiles: [Double] = []
    /// The service that writes the lines, as the label that names it; nil if they have none, or come from many.
    public var service: Label?
    /// Further services in which the same error pattern has changed. The counts include them.
    public var otherServices: [String] = []
    /// The number of patterns that are written together with this one and are not listed, such as the frames of a stack trace.
    public var relatedPatterns = 0
    /// When it began, if that is clearly after the start of the compared range.
    public var start: Timestamp?
    /// Its lines in earlier incidents of the baseline, which `expected` leaves out.
    public var earlierCount = 0

    public init(kind: Kind, change: Direction, name: String, value: String) {
        (self.kind, self.change, self.name, self.value) = (kind, change, name, value)
    }
}

/// A part of the compared range with many more errors, warnings or lines than the rest of it, or with far fewer lines.
public struct LineSpike: Sendable, Equatable {
    public enum Kind: String, Sendable { case errors, warnings, lines }

    public var kind: Kind
    public var time: TimeRange
    /// The errors or lines in it, and how many the rest of the range predicts.
    public var count: Int
    public var expected: Int
    /// It goes on at the end of the range: a step.
    public var isLasting = false

    public init(kind: Kind, time: TimeRange, count: Int, expected: Int) {
        self.kind = kind
        self.time = time
        self.count = count
        self.expected = expected
    }
}

public struct LineChanges: Sendable, Equatable {
    /// The lines of each side; estimates if they were sampled.
    public var lines: Int
    public var baseLines: Int
    public var isSampled: Bool
    /// The most telling first.
    public var changes: [LineChange]
    /// The baseline that was used: it starts later than requested if the logs do. Nil if it has no lines.
    public var baseTime: TimeRange?
    /// In order of time.
    public var spikes: [LineSpike] = []

    public init(lines: Int, baseLines: Int, isSampled: Bool, changes: [LineChange]) {
        (self.lines, self.baseLines, self.isSampled, self.changes) = (lines, baseLines, isSampled, changes)
    }
}
