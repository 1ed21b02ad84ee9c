import JSONCoding
import LogModel

extension LineChange.Kind: Codable {}
extension LineChange.Direction: Codable {}
extension LineSpike.Kind: Codable {}

/// The response of `/loki/api/v1/compare`. `LineChanges` describes the members.
public struct ChangeReport: APIResponse {
    public struct Comparison: Codable, Sendable {
        public let lines: Int
        public let baseLines: Int
        public let sampled: Bool
        public let changes: [Change]
        public let baseStart: WireTime?
        public let baseEnd: WireTime?
        public let spikes: [Spike]
    }

    public struct Change: Codable, Sendable {
        public let kind: LineChange.Kind
        public let change: LineChange.Direction
        public let name: String
        public let value: String
        public let headline: String?
        public let place: String?
        public let term: String?
        /// The first of `parsers`.
        let parser: String?
        @OmitEmpty var parsers: [String]
        @OmitEmpty public var stages: [String]
        public let share: Double
        public let baseShare: Double
        public let count: Int
        public let expected: Int
        let p50: Double?
        let p99: Double?
        let baseP50: Double?
        let baseP99: Double?
        public let service: String?
        let serviceLabel: String?
        @OmitEmpty public var otherServices: [String]
        @OmitEmpty var relatedPatterns: Int
        public let start: WireTime?
        @OmitEmpty public var earlierCount: Int

        /// The percentiles of a numeric field.
        public var shifts: [(name: String, before: Double, now: Double)] {
            guard let p50, let p99, let baseP50, let baseP99 else { return [] }
            return [("p50", baseP50, p50), ("p99", baseP99, p99)]
        }
    }

    public struct Spike: Codable, Sendable {
        public let kind: LineSpike.Kind
        public let start: WireTime
        public let end: WireTime
        public let count: Int
        public let expected: Int
        @OmitEmpty public var lasting: Bool
    }

    let status: String
    public let data: Comparison

    public init(_ found: LineChanges) {
        let spikes = found.spikes.map { spike in
            Spike(
                kind: spike.kind, start: WireTime(spike.time.start), end: WireTime(spike.time.end),
                count: spike.count, expected: spike.expected, lasting: spike.isLasting)
        }
        status = "success"
        data = Comparison(
            lines: found.lines, baseLines: found.baseLines, sampled: found.isSampled,
            changes: found.changes.map(Self.change),
            baseStart: found.baseTime.map { WireTime($0.start) },
            baseEnd: found.baseTime.map { WireTime($0.end) }, spikes: spikes)
    }

    private static func change(_ found: LineChange) -> Change {
        // JSON has no infinity.
        let isFinite = (found.quantiles + found.baseQuantiles).allSatisfy(\.isFinite)
        let (now, before) = isFinite ? (found.quantiles, found.baseQuantiles) : ([], [])
        return Change(
            kind: found.kind, change: found.change, name: found.name, value: found.value,
            headline: found.headline, place: found.place, term: found.errorTerm,
            parser: found.parsers.first, parsers: found.parsers, stages: found.stages,
            share: rounded(found.share), baseShare: rounded(found.baseShare), count: found.count,
            expected: found.expected, p50: now.first, p99: now.last, baseP50: before.first,
            baseP99: before.last, service: found.service?.value, serviceLabel: found.service?.name,
            otherServices: found.otherServices, relatedPatterns: found.relatedPatterns,
            start: found.start.map { WireTime($0) }, earlierCount: found.earlierCount)
    }

    /// Four digits, and more for a share that would be rounded to 0.
    private static func rounded(_ share: Double) -> Double {
        let scale = share < 1e-3 ? 1e9 : 1e4
        return (share * scale).rounded() / scale
    }
}
