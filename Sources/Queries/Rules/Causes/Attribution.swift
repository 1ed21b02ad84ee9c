import LineReading
import LogEngine
import LogModel
import LogQL

/// Decides which errors may be called the cause of one alert (decision 0083).
struct Attribution: Sendable {
    /// An error is major if it has occurred once for this many failures.
    private static let failuresPerErrorMax = 4
    /// Only the start of a line names a service or a request.
    private static let textMax = 1000

    let search: ErrorSearch
    let lines: AlertLines
    /// Some of the lines that have caused the alert, the newest first.
    let sample: [ExaminedLine]

    private var onset: Onset { search.onset }

    /// Returns the errors of the alert's own services that may be its cause.
    ///
    /// - Parameter selector: selects the streams of the suspects.
    func own(
        _ suspects: [Suspect], among selector: [Matcher], in logs: any CauseLogs
    ) async throws -> [Suspect] {
        try await weighed(suspects, selector, logs).filter {
            $0.isMajor || $0.isFrequent || $0.isCrash
        }
    }

    /// Whether the alert's lines can be the effect of another service's failure.
    func pointsElsewhere(_ own: [Suspect]) -> Bool {
        if lines.isSilence { return false }
        if let best = own.best.first, best.isMajor { return best.example.pointsElsewhere }
        return sample.contains { example in
            example.line.outcome.map { $0.result != .rejected } ?? example.pointsElsewhere
        }
    }

    /// Returns the errors of other services that may be the alert's cause.
    func neighbours(
        _ suspects: [Suspect], of own: [Suspect], among selector: [Matcher], in logs: any CauseLogs
    ) async throws -> [Suspect] {
        // Another service's symptoms are those of a caller.
        let others = try await weighed(suspects.filter { !$0.example.isSymptom }, selector, logs)
        let evidence = sample + own.map(\.example)
        var named = Self.names(in: evidence)
        let ofNamed = others.filter { $0.isMajor && named.contains($0.service[...]) }
        named.formUnion(Self.names(in: ofNamed.map(\.example)))
        // A service that is not running logs no error for each request.
        let isUnreachable = own.best.first?.example.isUnreachable == true
        return others.compactMap { other in
            var suspect = other
            let isLinked = named.contains(other.service[...]) || other.fit == .request
            suspect.isCoincident = !isLinked
            // Few exceptions can fail many requests, as in a crash loop or a hang.
            let isRepeatedException = other.isFrequent && other.example.rank == .exception
            let isPlausible = isLinked || other.isTimely && !isUnreachable
            let isBlamed =
                other.isCrash || isRepeatedException || other.isMajor && isPlausible
                || other.isFrequent && isLinked
                || other.example.isFatal && other.hasRisen && other.isTimely
            return isBlamed ? suspect : nil
        }
    }

    /// Returns the crashes that began shortly before unanswered requests, and still recur.
    func crashLoops(among selector: [Matcher], in logs: any CauseLogs) async throws -> [Suspect] {
        guard !lines.isSilence, 2 * sample.count(where: \.isUnreachable) > sample.count else {
            return []
        }
        let start = onset.time.start.saturatingSubtract(Onset.episode)
        let earlier = ErrorSearch(
            onset: Onset(time: TimeRange(start: start, end: onset.time.end)), end: search.end,
            failures: [], exclusions: search.exclusions)
        let current = search.end.saturatingSubtract(lines.range)
        return try await earlier.errors(among: selector, in: logs).compactMap { error in
            guard error.example.isFatal, error.isFrequent, error.last >= current else { return nil }
            var crash = error
            crash.isCrash = true
            crash.isCoincident = !sample.contains { $0.service == error.service }
            return crash
        }
    }

    /// Leaves out the errors that have neither risen nor accompany the failures.
    private func weighed(
        _ suspects: [Suspect], _ selector: [Matcher], _ logs: any CauseLogs
    ) async throws -> [Suspect] {
        let kinds = Set(sample.map(\.kind))
        let requests = Set(sample.flatMap(Self.requestTokens))
        // During a long alert, one incident may follow another.
        let newest = sample.first?.time ?? search.end
        let current = min(sample.last?.time ?? newest, newest.saturatingSubtract(lines.range))
        var weighed: [Suspect] = []
        for var suspect in suspects {
            let isCounted = kinds.contains(suspect.example.kind)
            guard suspect.hasRisen || suspect.accompanies && !isCounted else { continue }
            suspect.isTimely = suspect.first <= onset.time.end + Onset.lead
            suspect.isMajor =
                !lines.isSilence && suspect.last >= current
                && Self.failuresPerErrorMax * suspect.count >= onset.count
            let sharesRequest = !requests.isDisjoint(with: Self.requestTokens(of: suspect.example))
            if isCounted || sharesRequest || suspect.accompanies {
                suspect.fit = .request
            } else if suspect.isTimely
                && (onset.count / 2...2 * onset.count).contains(suspect.count)
            {
                suspect.fit = .count
            }
            if !suspect.isMajor, try await hasStopped(after: suspect, selector, logs) {
                suspect.isCrash = true
                suspect.isMajor = suspect.example.rank == .exception || lines.isSilence
            }
            weighed.append(suspect)
        }
        // A supervisor may take seconds to give up after its worker's exception.
        let crashes = weighed.filter(\.isCrash)
        for (index, error) in weighed.enumerated() where error.example.rank == .exception {
            let precedesCrash = crashes.contains {
                $0.service == error.service && (0...Onset.lead).contains($0.first - error.first)
            }
            guard precedesCrash else { continue }
            weighed[index].isCrash = true
            weighed[index].isMajor = true
        }
        return weighed
    }

    /// Whether the service fell silent after an error that preceded the failures.
    private func hasStopped(
        after error: Suspect, _ selector: [Matcher], _ logs: any CauseLogs
    ) async throws -> Bool {
        // A process may write its last words for a moment.
        let moment = Int64.nanosecondsPerSecond
        guard !error.example.isSymptom, error.first <= onset.time.end + moment else { return false }
        let query = LogQuery(matchers: selector + [Matcher(services: [error.service])])
        let after = TimeRange(start: min(error.first + moment, search.end), end: search.end)
        let next = try await logs.oldest(1, of: query, in: after).first?.entry.time
        if next == nil && (error.example.isFatal || lines.isSilence) { return true }
        let earlier = TimeRange(start: error.first - Onset.episode, end: error.first)
        let before = try await logs.newest(CauseFinder.sampleLines, of: query, in: earlier)
        guard let oldest = before.last?.entry.time, Double(before.count) >= Excess.countMin else {
            return false
        }
        let rate = Double(before.count) / Double(max(error.first - oldest, moment))
        return Excess.isSignificant(rate * Double((next ?? after.end) - after.start), expected: 1)
    }

    /// Returns the words that may be names of services. A stack trace has too many.
    private static func names(in lines: [ExaminedLine]) -> Set<Substring> {
        Set(lines.flatMap { tokens(of: $0.quote.isException ? $0.quote.headline : $0.quote.line) })
    }

    private static func tokens(of text: String, joinedBy marks: String = "-_") -> [Substring] {
        text.prefix(textMax).split { !$0.isLetter && !$0.isNumber && !marks.contains($0) }
    }

    /// Returns the paths and IDs by which two lines can refer to the same request.
    private static func requestTokens(of example: ExaminedLine) -> [Substring] {
        let ids = example.line.entry.structuredMetadata.pairs.filter {
            ["trace_id", "request_id"].contains($0.name)
        }
        let firstLine = String(example.line.text.prefix(textMax).prefix { !$0.isNewline })
        return ids.map { $0.value[...] }
            + tokens(of: firstLine, joinedBy: "-_/").filter { token in
                if token.first == "/" {
                    return token.count > 3 && token.dropFirst().first?.isLetter == true
                }
                return token.count >= 16 && token.allSatisfy { $0.isHexDigit || $0 == "-" }
            }
    }
}
