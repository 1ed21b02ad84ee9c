import LogModel

/// One sample or entry of history that a rule stores, with its source.
public struct StoredResult: Sendable {
    /// Of the internal stream.
    public let labels: Labels
    public let time: Timestamp
    /// Nil for the end of a series, which has the source of the last sample.
    public let source: ResultSource?

    public init(labels: Labels, time: Timestamp, source: ResultSource?) {
        self.labels = labels
        self.time = time
        self.source = source
    }
}
