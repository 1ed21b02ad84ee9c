import LogEngine
import LogModel
import PlainSearch

/// The errors of one service and headline that have occurred during an alert.
struct Suspect: Sendable {
    /// How closely it matches the alert's failures.
    enum Fit: Comparable, Sendable {
        case none
        /// It has begun with them, and is about as frequent.
        case count
        /// It is logged for the same requests or jobs.
        case request
    }

    /// Empty for a warning, which has no group.
    var keys: [ErrorKey]
    let example: ExaminedLine
    var count: Int
    var first: Timestamp
    var last: Timestamp
    /// How often it would have occurred if nothing had changed.
    var expected: Double
    /// Whether it is logged at the moments of the failures.
    var accompanies = false

    // An ``Attribution`` sets the rest.
    var fit = Fit.none
    /// Whether it can explain a good part of the failures.
    var isMajor = false
    /// Whether it has begun with the failures, or before them.
    var isTimely = false
    /// Whether its service fell silent after it.
    var isCrash = false
    var isCoincident = false
    var change = Cause.CountedError.Change.increased

    var service: String { example.service }

    /// A single occurrence of an error that does not otherwise occur is a rise too.
    var hasRisen: Bool { Excess.isSignificant(Double(count), expected: expected, minimum: 1) }
    var isFrequent: Bool { Excess.isSignificant(Double(count), expected: expected) }

    /// Whether all of its occurrences are at one moment.
    var isBurst: Bool { last.isWithin(.nanosecondsPerSecond, of: first) }

    mutating func merge(_ other: Suspect) {
        keys += other.keys
        count += other.count
        expected += other.expected
        first = min(first, other.first)
        last = max(last, other.last)
        accompanies = accompanies || other.accompanies
    }

    func counted(isCause: Bool, ownServices: Set<String>) -> Cause.CountedError {
        let term = keys.first.map {
            ErrorTerm(fingerprint: $0.fingerprint, variant: $0.variant, service: service).text
        }
        return Cause.CountedError(
            quote: example.quote, service: service,
            isOfOtherService: !ownServices.contains(service), isCoincident: isCoincident,
            term: term ?? "", count: count, change: isCause ? change : .unrelated)
    }
}

extension [Suspect] {
    private static let causesMax = 3

    /// Returns those with the best evidence, the best cause first, without repetitions.
    var best: [Suspect] {
        var chosen = self
        func prefer(_ isBetter: (Suspect) -> Bool) {
            if chosen.contains(where: isBetter) { chosen = chosen.filter(isBetter) }
        }
        prefer { !$0.example.isSymptom }
        prefer(\.isMajor)
        prefer(\.hasRisen)
        // A burst that has ended gives way to an error of the same service that goes on.
        let lasting = Set(chosen.filter { !$0.isBurst }.map(\.service))
        prefer { !$0.isBurst || $0.isCrash || !lasting.contains($0.service) }
        prefer(\.isTimely)
        // The errors of other routes and jobs give way to one that matches the failures.
        let matched = Set(
            chosen.filter { $0.fit != .none && $0.example.rank >= .message }.map(\.service))
        prefer { $0.fit != .none || $0.isCrash || !matched.contains($0.service) }
        if chosen.contains(where: { !$0.isCoincident && $0.example.rank >= .message }) {
            prefer { !$0.isCoincident }
        }

        chosen.sort {
            ($0.isCoincident ? 0 : 1, $0.fit, $0.count) > (
                $1.isCoincident ? 0 : 1, $1.fit, $1.count
            )
        }
        var distinct: [Suspect] = []
        for suspect in chosen.rankedAsCauses(\.example) {
            let isRepeated = distinct.contains {
                $0.example.kind == suspect.example.kind || $0.example.restates(suspect.example)
            }
            if !isRepeated { distinct.append(suspect) }
        }
        return Array(distinct.prefix(Self.causesMax))
    }
}
