import LineReading
import LogEngine
import LogModel

/// A line, with how much it says about the cause of a failure (decision 0083).
struct ExaminedLine: Sendable {
    /// The least telling first.
    enum Rank: Comparable, Sendable {
        /// No more than that a request or a job has failed: `GET /cart 500`.
        case outcome
        /// What a proxy or a supervisor logs about the application: `connect() failed`.
        case effect
        /// A message that another system has failed: `dial tcp: connection refused`.
        case relay
        case message
        case exception
    }

    private static let effectWords = [
        "to upstream", "from upstream", "upstream timed out", "upstream connect error",
        "no server available", "is down, reason", "proxy error", "connection to backend",
        "from remote server", "main process exited", "failed with result", "was sent sig",
        "exited on signal",
    ]
    private static let unreachableWords = [
        "connection refused", "econnrefused", "connection reset", "econnreset", "no such host",
        "enotfound", "no route to host", "prematurely closed", "no live upstreams",
        "no server available", "fetch failed", "socket hang up",
    ]
    private static let relayWords = [
        "upstream", "gateway", "dial tcp", "timed out", "timeout", "deadline exceeded",
        "unavailable", "internal server error",
    ]
    private static let failureStatuses: Set<Substring> = ["500", "502", "503", "504"]
    private static let fatalLevels = ["fatal", "panic", "critical", "crit", "emerg", "emergency"]

    let line: TailLine
    let quote: Quote
    /// Equal for lines that differ only in numbers and IDs.
    let kind: String
    let rank: Rank
    /// Whether another service may have logged the reason.
    let pointsElsewhere: Bool
    /// Whether it says that a service was not running, as during a restart.
    let isUnreachable: Bool
    /// Whether it says that a service has not responded, and so may have logged nothing.
    let isUnanswered: Bool

    init(_ line: TailLine) {
        self.line = line
        quote = line.quote
        kind = quote.kind
        let headline = quote.headline.lowercased()
        let words = headline.split { $0.isWhitespace || "=:,;()\"".contains($0) }
        func says(_ phrases: [String]) -> Bool { phrases.contains { headline.contains($0) } }

        let outcome = line.outcome
        let isBare = outcome?.isBare == true
        let relaysStatus = zip(words, words.dropFirst()).contains {
            ["status", "code", "http"].contains($0) && Self.failureStatuses.contains($1)
        }
        // A supervisor ends a Python process with this exception.
        let isEffect =
            quote.isException ? words.first == "systemexit" : relaysStatus || says(Self.effectWords)
        let isGivenUp = outcome?.status == 504 || outcome?.result == .abandoned
        isUnreachable = isBare ? [502, 503].contains(outcome?.status) : says(Self.unreachableWords)
        isUnanswered = isUnreachable || isGivenUp || isEffect && !isBare
        pointsElsewhere =
            isBare || isUnanswered || says(Self.relayWords)
            || words.contains(where: Self.failureStatuses.contains)
        if isBare || isEffect {
            rank = isBare ? .outcome : .effect
        } else {
            rank = quote.isException ? .exception : pointsElsewhere ? .relay : .message
        }
    }

    var service: String { line.service }
    var time: Timestamp { line.entry.time }
    /// Whether it only shows that something has failed.
    var isSymptom: Bool { rank <= .effect }

    var isFatal: Bool {
        let level = line.allLabels["detected_level"]?.lowercased() ?? ""
        let headline = quote.headline.lowercased()
        return Self.fatalLevels.contains(level)
            || ["panic", "fatal error"].contains(where: headline.hasPrefix)
    }

    /// Symptoms give no reason, so they restate nothing.
    func restates(_ other: ExaminedLine) -> Bool {
        !isSymptom && !other.isSymptom && quote.restates(other.quote)
    }
}

extension Array {
    /// Sorts the errors of one failure, the best cause first, and equal ones as they were.
    ///
    /// An exception leads, unless it only points elsewhere and another service gives a reason.
    func rankedAsCauses(_ line: (Element) -> ExaminedLine) -> [Element] {
        var ranked = sorted { line($0).rank > line($1).rank }
        guard let best = ranked.first.map(line), best.pointsElsewhere else { return ranked }
        let deeper = ranked.firstIndex { element in
            let other = line(element)
            return !other.pointsElsewhere
                && (other.service != best.service || other.rank == best.rank)
        }
        if let deeper { ranked.insert(ranked.remove(at: deeper), at: 0) }
        return ranked
    }
}

extension StringProtocol {
    /// Without numbers and IDs.
    fileprivate var plainWords: [SubSequence] {
        split { !$0.isLetter && !$0.isNumber }.filter { !$0.contains(where: \.isNumber) }
    }
}

extension Quote {
    var words: [Substring] { headline.plainWords }
    var kind: String { words.joined(separator: " ") }

    /// Whether two lines give the same reason, as an exception repeats the database's message.
    func restates(_ other: Quote) -> Bool {
        let kinds = (own: kind, other: other.kind)
        return kinds.own == kinds.other || other.hasReason(in: kinds.own)
            || hasReason(in: kinds.other)
    }

    /// The reason follows the last colon or dash. One or two words could be those of any error.
    private func hasReason(in kind: String) -> Bool {
        let clause = headline.split(separator: ": ").last ?? ""
        var reason = (clause.split(separator: " - ").last ?? "").plainWords
        if headline.hasSuffix("\u{2026}") { _ = reason.popLast() }
        return reason.count > 2 && " \(kind) ".contains(" \(reason.joined(separator: " ")) ")
    }
}
