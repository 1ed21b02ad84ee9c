import LogModel

/// A line with which a job queue or AWS Lambda ends a job.
///
/// A format has a name only if its successes and its failures both have one. Otherwise all jobs of
/// that name would seem to fail.
struct JobLine {
    let result: Outcome.Result
    let name: LineText?
    let microseconds: Int64?
    /// Whether the line has an exception or another reason for a failure.
    let hasCause: Bool

    /// `2026-08-20 10:00:00`
    private static let timeBytes = 19

    init?(_ line: LineText) {
        let own = Self.sidekiq(line) ?? Self.celery(line) ?? Self.activeJob(line)
        guard let found = own ?? Self.rq(line) ?? Self.laravel(line) ?? Self.lambda(line) else {
            return nil
        }
        self = found
    }

    private init(
        _ result: Outcome.Result, name: LineText? = nil, microseconds: Int64? = nil,
        hasCause: Bool = false
    ) {
        self.result = result
        self.name = name
        self.microseconds = microseconds
        self.hasCause = hasCause
    }

    static func endsAsSidekiq(_ line: LineText) -> Bool {
        line.ends(": done") || line.ends(": fail")
    }

    /// `class=MailJob jid=6707 elapsed=0.017 INFO: done`, and before version 6
    /// `MailJob JID-6707 INFO: done: 0.017 sec`.
    private static func sidekiq(_ line: LineText) -> JobLine? {
        if endsAsSidekiq(line), line.cut(at: " jid=") != nil {
            let seconds = line.cut(at: " elapsed=")?.after.prefix { !$0.isOne(of: " :") }
            return JobLine(
                line.ends("done") ? .ok : .failed, name: line.cut(at: " class=")?.after.before(" "),
                microseconds: seconds.flatMap { LoggedDuration.microseconds($0, unit: .seconds) })
        }
        guard line.ends(" sec"), let (head, rest) = line.cut(at: " JID-"),
            let (word, duration) = rest.cut(at: ": ")?.after.cut(at: ": "),
            let result = Outcome.Result(word: word)
        else { return nil }
        return JobLine(
            result, name: head.afterLast { $0 == 0x20 },
            microseconds: LoggedDuration.microseconds(duration))
    }

    /// `Task shop.send[ID] succeeded in 0.2s: None`. A retry does not end the task.
    private static func celery(_ line: LineText) -> JobLine? {
        if let name = CeleryLine.taskOverTimeLimit(in: line) {
            return JobLine(.failed, name: name, hasCause: true)
        }
        guard let task = line.cut(at: "Task ")?.after else { return nil }
        if task.begins("handler raised error: WorkerLostError") {
            return JobLine(.failed, hasCause: true)
        }
        guard let (word, rest) = task.cut(at: " "), word.ends("]"),
            let name = word.cut(at: "[")?.before
        else { return nil }
        if rest.begins("succeeded in ") {
            let duration = rest.dropFirst("succeeded in ".utf8.count)
            return JobLine(
                .ok, name: name, microseconds: LoggedDuration.microseconds(duration))
        }
        if rest.begins("raised expected") { return JobLine(.rejected, name: name) }
        return rest.begins("raised unexpected")
            ? JobLine(.failed, name: name, hasCause: true) : nil
    }

    /// `Performed MailJob (Job ID: 6aff) from SolidQueue(default) in 5.4ms`
    private static func activeJob(_ line: LineText) -> JobLine? {
        guard let (head, rest) = line.cut(at: " (Job ID: "),
            let (queue, end) = rest.cut(at: ") from ")?.after.cut(at: " in "),
            // Sidekiq has a line of its own for the same job.
            !queue.begins("Sidekiq(")
        else { return nil }
        let name = head.afterLast { $0 == 0x20 }
        let verb = head[..<name.startIndex]
        let microseconds = LoggedDuration.microseconds(end)
        if verb.ends("Performed ") {
            return JobLine(.ok, name: name, microseconds: microseconds)
        }
        guard verb.ends("Error performing ") else { return nil }
        let isHalted = end.ends("callback halted the job execution")
        return JobLine(
            isHalted ? .rejected : .failed, name: name, microseconds: microseconds, hasCause: true)
    }

    /// `default: Job OK (ID)`
    private static func rq(_ line: LineText) -> JobLine? {
        if line.ends(")"), line.cut(at: ": Job OK (") != nil { return JobLine(.ok) }
        let hasFailed =
            line.cut(at: ": exception raised while executing (") != nil
            || line.cut(at: "to FailedJobRegistry (") != nil
        return hasFailed ? JobLine(.failed, hasCause: true) : nil
    }

    /// `2026-08-20 10:00:00 App\Jobs\Mail ...... 12.3ms DONE`, and before version 9
    /// `[2026-08-20 10:00:00][17] Processed:  App\Jobs\Mail`.
    private static func laravel(_ line: LineText) -> JobLine? {
        guard line.ends(" DONE") || line.ends(" FAIL") else {
            let name = line.afterLast { $0 == 0x20 }
            let head = line[..<name.startIndex].trimmed
            guard name.contains(UInt8(ascii: "\\")) else { return nil }
            if head.ends("] Processed:") { return JobLine(.ok, name: name) }
            return head.ends("] Failed:") ? JobLine(.failed, name: name) : nil
        }
        // Migrations have the same layout without a time.
        let text = line.dropFirst(LinePrefix(line.buffer)?.end ?? 0).trimmed
        guard text.dropFirst(4).begins("-"), text.dropFirst(timeBytes - 3).begins(":"),
            text.dropFirst(timeBytes).begins(" ")
        else { return nil }
        let rest = text.dropFirst(timeBytes).trimmed
        let command = rest.begins("Running [") ? rest.cut(at: "[")?.after.before("]") : nil
        let name = command ?? rest.before(" ")
        guard let microseconds = LoggedDuration.first(in: rest[name.endIndex...]) else {
            return nil
        }
        return JobLine(
            line.ends("DONE") ? .ok : .failed, name: name, microseconds: microseconds)
    }

    /// `REPORT RequestId: ID⇥Duration: 3000.00 ms⇥…⇥Status: timeout`
    private static func lambda(_ line: LineText) -> JobLine? {
        guard let rest = line.cut(at: "REPORT RequestId: ")?.after.cut(at: "Duration: ")?.after
        else { return nil }
        let hasFailed = rest.cut(at: "Status: ")?.after.begins("success") == false
        return JobLine(
            hasFailed ? .failed : .ok, microseconds: LoggedDuration.microseconds(rest),
            hasCause: true
        )
    }
}

public enum CeleryLine {
    /// Returns the task in `Hard time limit (30s) exceeded for shop.send[ID]`.
    public static func taskOverTimeLimit(in line: LineText) -> LineText? {
        line.cut(at: "Hard time limit ")?.after.cut(at: "exceeded for ")?.after.before("[")
    }
}
