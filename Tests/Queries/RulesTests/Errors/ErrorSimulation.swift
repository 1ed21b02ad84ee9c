import LogEngine
import LogModel
import LogQL
import LogScan

@testable import Rules

/// A store in memory, and one event rule that reads it every minute.
final class ErrorSimulation: StoredErrors {
    struct Line {
        var key: ErrorKey
        var time: Timestamp
        var isFlushed = false
        /// Tells it from all other lines, also when it is masked.
        var number = 0
    }

    static let minute = 60 * Timestamp.nanosecondsPerSecond

    var now = 20_000 * UTCDay.nanoseconds
    var lines: [Line] = []
    var resolutions: [ErrorKey: Timestamp] = [:]
    var erasures = ""
    var maskedBefore = Timestamp.min
    var hasTime = true
    let isComplete = true
    var linesRead = 0
    var examinesRelations = false
    var recipients: (ErrorKey) -> Set<String> = { _ in ["chat"] }
    /// The news of the last digest that follows another error.
    private(set) var followers: Set<ErrorID> = []
    private(set) var examples: [ErrorKey: TailLine] = [:]
    private(set) var ledger: ErrorLedger?
    private var arrivals = Arrivals(since: 0)
    private var additions = Arrivals(since: 0)
    private var redacted: [TimeRange] = []
    private var restores: [ImportRange] = []
    private var pushedCount = 0

    /// Different numbers are unrelated errors.
    static func key(_ number: Int, environment: String = "") -> ErrorKey {
        let variant = AlertNotice.hash([AlertNotice.hash(["\(number)"])])
        return ErrorKey(
            service: "shop", fingerprint: "f", variant: variant, environment: environment)
    }

    /// The key that an error has once its message is masked.
    static func masked(_ key: ErrorKey) -> ErrorKey {
        var masked = key
        masked.fingerprint = key.variant
        masked.variant = AlertNotice.hash([AlertNotice.hash([key.variant, "masked"])])
        return masked
    }

    var outline: StoreOutline {
        var outline = StoreOutline()
        outline.history = SnapshotHistory(
            tenant: "", arrivals: arrivals, mark: arrivals.mark, now: now)
        outline.additions = SnapshotHistory(
            tenant: "", arrivals: additions, mark: additions.mark, now: now)
        outline.erasures = erasures
        outline.redacted = redacted
        outline.redactions = redacted.isEmpty ? "" : "\(redacted.count)"
        outline.maskedBefore = maskedBefore
        for line in lines {
            if line.isFlushed {
                // Each day is large enough for a slice of its own.
                outline.dayBytes[UTCDay.number(line.time), default: 300 << 20] +=
                    1 + line.number * line.key.fingerprint.count
            } else {
                outline.unflushed.append(TimeRange(first: line.time, last: line.time))
            }
        }
        return outline
    }

    func forEach(_ query: LogQuery, in time: TimeRange, _ body: (ErrorOccurrences) -> Void) {
        for (key, found) in Dictionary(grouping: lines.filter { time.contains($0.time) }, by: \.key)
        {
            let outcome = examples[key]?.outcome
            let bareTitle = outcome?.status.map { "HTTP \($0)" } ?? "job failed"
            let title = outcome?.isBare == true ? bareTitle : "failed"
            var errors = ErrorOccurrences(
                key, title: title, times: found.map(\.time).sorted()[...])
            errors.resolved = resolutions[key]
            linesRead += found.count
            body(errors)
        }
    }

    func hasReturned(_ errors: ErrorOccurrences) -> Bool { true }

    func line(of query: LogQuery, at time: Timestamp) -> TailLine? {
        examples.first { $0.key.query == query }?.value
    }

    /// Logs a text at some seconds of the minute that the next evaluation ends.
    func log(
        _ service: String, _ text: String, at seconds: some Sequence<Double>,
        level: String = "error", environment: String = ""
    ) {
        let variant = AlertNotice.hash([AlertNotice.hash([service, text])])
        let key = ErrorKey(
            service: service, fingerprint: "f", variant: variant, environment: environment)
        let labels = Labels([Label("service_name", service), Label("detected_level", level)])
        examples[key] = TailLine(
            labels: labels, entry: ResultEntry(time: 0, line: Array(text.utf8)))
        let times = seconds.map { now + Timestamp($0 * 1e9) }
        lines += times.map { Line(key: key, time: $0) }
        arrivals.add(times: times, mark: arrivals.mark + 1)
        additions.add(times: times, mark: arrivals.mark)
    }

    func push(_ key: ErrorKey, count: Int = 1, minutesAgo: Int = 0) {
        let numbers = pushedCount + 1...pushedCount + max(1, count)
        let added = numbers.prefix(count).map {
            Line(key: key, time: now - Int64(minutesAgo) * Self.minute + Int64($0), number: $0)
        }
        pushedCount += count
        lines += added
        arrivals.add(times: added.map(\.time), mark: arrivals.mark + 1)
        additions.add(times: added.map(\.time), mark: arrivals.mark)
    }

    /// Masks lines as a redaction does.
    ///
    /// - Parameter isPending: only queries mask them, so that no segment changes.
    func redact(isPending: Bool = false, where isMasked: (Line) -> Bool) {
        redacted.append(.all)
        mask(isPending: isPending, where: isMasked)
    }

    /// Masks lines as an age rule does.
    func mask(isPending: Bool = false, where isMasked: (Line) -> Bool) {
        if !isPending { flush() }
        for (index, line) in lines.enumerated() where isMasked(line) {
            lines[index].key = Self.masked(line.key)
            if !isPending { noteRewrite(of: line) }
        }
    }

    func delete(where isDeleted: (Line) -> Bool) {
        erasures += "d"
        for line in lines where isDeleted(line) { noteRewrite(of: line) }
        lines.removeAll(where: isDeleted)
    }

    private func noteRewrite(of line: Line) {
        let day = UTCDay.number(line.time)
        let segment = TimeRange(start: UTCDay.start(day), end: UTCDay.end(day))
        arrivals.add(segment, mark: arrivals.mark + 1)
    }

    /// Stops the server, brings the lines of the backup back as they were, and starts it.
    func undo(to backup: [Line]) throws {
        let current = Dictionary(uniqueKeysWithValues: lines.map { ($0.number, $0.key) })
        let restored = backup.filter { current[$0.number] != $0.key }
        lines = lines.filter { line in !restored.contains { $0.number == line.number } } + restored
        flush()
        erasures += "u"
        var record = ImportRange(selector: "", first: 0, last: now, until: Int64(restores.count))
        record.restored = restored.map { TimeRange(first: $0.time, last: $0.time) }
        restores.append(record)
        try restart()
    }

    func flush() {
        for index in lines.indices { lines[index].isFlushed = true }
    }

    func restart() throws {
        arrivals = Arrivals(since: 0)
        additions = arrivals
        guard let stored = ledger else { return }
        ledger = try ErrorLedger(JSONValue(parsing: stored.json), readAt: stored.position.readAt)
    }

    /// Restarts with the state that 0.7.0 would have stored.
    func upgrade() throws {
        let added = ["rewritten", "redactions", "restores", "erased"]
        let members = try JSONValue(parsing: ledger?.json ?? []).object ?? []
        let old = JSONValue.members(members.filter { !added.contains($0.name) })
        ledger = try ErrorLedger(old, readAt: now)
        try restart()
    }

    /// Returns the digest of the next minute.
    @discardableResult
    func evaluate() async throws -> [ErrorNews] {
        now += Self.minute
        let start = ErrorRuleStart(time: now, mark: nil)
        let restores = ErrorRestores(restores, startMark: 0)
        var current = ledger ?? ErrorLedger(start, store: outline, after: restores, at: now)
        let news = try await current.read(
            LogQuery(matchers: []), from: self, after: restores, at: now)
        defer { ledger = current }
        guard examinesRelations else { return current.select(news, at: now, interval: Self.minute) }
        let related = RelatedErrors(
            ledger: current, query: LogQuery(matchers: []), store: self)
        var selection = ErrorSelection(relations: try await related.find(among: news, at: now))
        for sighting in news.map(\.sighting) + selection.knownLeaders {
            selection.recipients[sighting.id] = recipients(sighting.latest.key)
        }
        let independent = selection.sort(news, &current)
        var due = current.select(independent, at: now, interval: Self.minute)
        due += selection.followers(of: due, &current)
        followers = Set(due.filter { selection.leader(of: $0) != nil }.map(\.sighting.id))
        return due
    }

    /// Returns the digests that are not empty.
    func run(minutes: Int, _ step: (Int) -> Void = { _ in }) async throws -> [[ErrorNews]] {
        var digests: [[ErrorNews]] = []
        for minute in 0..<minutes {
            step(minute)
            digests.append(try await evaluate())
        }
        return digests.filter { !$0.isEmpty }
    }
}
