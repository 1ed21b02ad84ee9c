import LogModel

/// A value of a series that rules write, or the mark of its end.
public struct RecordedSample: Equatable, Sendable {
    /// With `__name__`.
    public var labels: Labels
    public var time: Timestamp
    /// Of the number: what ends a series is a NaN that is told by its bits.
    public var bits: UInt64
    /// ``SourceCheck`` sets it for the values that Sigyn stores.
    public var source: ResultSource?
    /// Above 0, it replaces what is stored for its time.
    public internal(set) var revision = 0

    /// Prometheus' stale marker.
    public static let end: UInt64 = 0x7FF0_0000_0000_0002
    private static let notANumber: UInt64 = 0x7FF8_0000_0000_0001

    public var isEnd: Bool { bits == Self.end }
    public var value: Double { Double(bitPattern: bits) }

    init(_ labels: Labels, _ time: Timestamp, _ value: Double) {
        self.labels = labels
        self.time = time
        bits = value.isNaN ? Self.notANumber : value.bitPattern
    }

    init(endOf labels: Labels, at time: Timestamp) {
        self.labels = labels
        self.time = time
        bits = Self.end
    }
}
