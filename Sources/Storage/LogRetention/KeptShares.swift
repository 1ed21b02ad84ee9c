import LogCatalog
import LogModel
import Synchronization

/// How much of a segment is kept forever by a rule, and therefore exempt from the size limit.
public enum KeptShare: Equatable, Sendable {
    case nothing, part, everything
    /// Its streams cannot be read now.
    case unknown
}

/// Determines the ``KeptShare`` of segments. It reads the streams of a segment only if the rules do not decide it, and only once.
public final class KeptShares: Sendable {
    /// Returns the labels and raw bytes of each stream, or nil if the segment cannot be read.
    public typealias StreamReader = @Sendable (SegmentRecord) -> AnySequence<(Labels, Int)>?

    private struct Division {
        var share: KeptShare
        var evictableBytes = 0
    }

    /// The current policies, and those of the grace period.
    private static let viewsMax = 2

    private let streams: StreamReader
    private let cached = Mutex<[UInt64: [(rules: [RetentionRules], division: Division)]]>([:])

    public init(streams: @escaping StreamReader) { self.streams = streams }

    public func share(of segment: SegmentRecord, in view: RetentionView) -> KeptShare { division(of: segment, in: view).share }

    /// Returns the stored bytes that no rule keeps forever, estimated by raw bytes; 0 if the segment cannot be read.
    public func evictableBytes(of segment: SegmentRecord, in view: RetentionView) -> Int {
        division(of: segment, in: view).evictableBytes
    }

    private func division(of segment: SegmentRecord, in view: RetentionView) -> Division {
        let horizon = view.horizon(of: segment.tenant)
        let decided = horizon.rules.map(\.keptShare)
        if decided.contains(.everything) { return Division(share: .everything) }
        if decided.allSatisfy({ $0 == .nothing }) { return Division(share: .nothing, evictableBytes: segment.storedBytes) }
        if let known = cached.withLock({ $0[segment.id] })?.first(where: { $0.rules == horizon.rules }) { return known.division }
        guard let streams = streams(segment) else { return Division(share: .unknown) }
        var kept = 0.0
        var others = 0.0
        for (labels, rawBytes) in streams {
            // A stream of empty lines counts too.
            let weight = Double(max(1, rawBytes))
            if horizon.keepsForever(labels) { kept += weight } else { others += weight }
        }
        let share: KeptShare = kept == 0 ? .nothing : others > 0 ? .part : .everything
        let evictable = kept == 0 ? segment.storedBytes : Int(Double(segment.storedBytes) * (others / (kept + others)))
        let division = Division(share: share, evictableBytes: evictable)
        cached.withLock { cached in
            let earlier = (cached[segment.id] ?? []).suffix(Self.viewsMax - 1)
            cached[segment.id] = Array(earlier) + [(horizon.rules, division)]
        }
        return division
    }

    public func forgetSegments(missingFrom segments: SegmentIndex) {
        cached.withLock { $0 = $0.filter { segments.contains(id: $0.key) } }
    }
}
