import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LokiAPI
import WorkScheduling

/// A pattern of lines with its estimated part of their stored size.
public struct PatternShare: Sendable, Equatable {
    /// What a line costs even if its text is constant: its timestamp and the number of its template.
    private static let lineOverhead = 4
    private static let placeholder = "<_>"

    public var pattern: String
    /// As in ``LinePatternSeries``.
    public var exclusions: [String]? = []
    public var lines = 0
    public var bytes = 0
    /// From 0 to 1.
    public var share = 0.0

    /// A segment stores the constant text of a pattern once, so only the rest of a line counts.
    private var weight: Double {
        let constantBytes = pattern.replacing(Self.placeholder, with: "").utf8.count
        return max(0, Double(bytes) - Double(lines) * Double(constantBytes)) + Double(lines) * Double(Self.lineOverhead)
    }

    /// The query for its lines among these streams. Nil if it cannot be separated from other patterns.
    public func query(in streams: [Matcher]) -> LogQuery? {
        func stage(_ operation: LineFilter.Operation, _ text: String) -> Stage {
            .lineFilter(LineFilter(operation: operation, alternatives: [.text(Array(text.utf8))]))
        }
        return exclusions.map { LogQuery(matchers: streams, stages: [stage(.pattern, pattern)] + $0.map { stage(.notPattern, $0) }) }
    }

    /// Returns the patterns of all levels together, the largest first.
    static func ranking(_ series: [LinePatternSeries]) -> [PatternShare] {
        var patterns: [String: PatternShare] = [:]
        for one in series {
            patterns[one.pattern, default: PatternShare(pattern: one.pattern, exclusions: one.exclusions)].lines += one.counts.reduce(0, +)
            patterns[one.pattern]?.bytes += one.bytes
        }
        var shares = patterns.values.sorted { $0.pattern < $1.pattern }
        let total = max(1, shares.reduce(0) { $0 + $1.weight })
        for index in shares.indices { shares[index].share = shares[index].weight / total }
        return shares.sorted { $0.share > $1.share }
    }
}

extension QueryService {
    /// A page asks for several services at once, and needs only their large patterns.
    private static let sampledBlocks = 32
    private static let sampledLines = 10_000

    /// Returns the patterns of a sample of some streams, the largest first.
    public func patternShares(of selector: [Matcher], in time: TimeRange, over source: Source, in work: Work) async throws(APIError)
        -> [PatternShare]
    {
        let lines = try checkScan(LogQuery(matchers: selector), in: time, plain: false, origin: .derived)
        let before = work.budget.memory.bytes
        defer { work.budget.memory.release(max(0, work.budget.memory.bytes - before)) }
        let found = try await patterns(of: lines, step: UTCDay.nanoseconds, over: source, in: work) { request in
            request.limit = .max
            request.blocksMax = Self.sampledBlocks
            request.rowsMax = Self.sampledLines
        }
        return PatternShare.ranking(found.series)
    }
}
