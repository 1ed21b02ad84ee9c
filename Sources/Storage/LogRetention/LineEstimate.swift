import LogCatalog
import LogModel

/// The number of lines that a ``PendingDestruction`` affects, and how well it is known.
public enum LineEstimate: Equatable, Sendable, CustomStringConvertible {
    case unknown
    /// From the catalog, which knows neither filters nor unflushed lines.
    case atMost(Int)
    /// From a count that ran out of time.
    case atLeast(Int)
    /// From a complete count. Lines may have arrived or expired since.
    case about(Int)

    init(_ segments: [SegmentRecord]) { self = .atMost(segments.reduce(0) { $0 + $1.rows }) }

    public var count: Int? {
        switch self {
        case .unknown: nil
        case .atMost(let count), .atLeast(let count), .about(let count): count
        }
    }

    public var description: String {
        let noun = count == 1 ? "line" : "lines"
        return switch self {
        case .unknown: "an unknown number of lines"
        case .atMost(0): "an unknown number of unflushed lines"
        case .atMost(let count): "at most \(count) flushed \(noun)"
        case .atLeast(let count): "at least \(count) \(noun)"
        case .about(0): "only future lines"
        case .about(let count): "about \(count) \(noun)"
        }
    }
}
