import Delivery
import Documents
import LogModel

/// What an agent's record means at one moment.
struct AgentStatus: Sendable {
    enum State: String {
        case running, stopped, failed, silent
        /// An ephemeral agent is silent, and others with its credential are not.
        case removed
    }

    private static let startPatience = 10 * Timestamp.nanosecondsPerSecond
    private static let day = 86_400 * Timestamp.nanosecondsPerSecond

    let key: DocumentKey
    let record: AgentRecord
    let state: State
    /// The check of `SigynAgentDown`.
    let health: HealthStatus
    private let age: Int64

    /// - Parameter listeningSince: an agent is not blamed for silence before this time.
    static func all(
        of records: [DocumentKey: AgentRecord], listeningSince: Timestamp, now: Timestamp
    ) -> [AgentStatus] {
        var fleets: Set<[String]> = []
        for (key, record) in records where record.report.isEphemeral {
            guard record.report.state == .running, record.age(at: now) < record.silenceMax else {
                continue
            }
            fleets.insert([key.tenant, record.credential])
        }
        return records.map { key, record in
            AgentStatus(
                key, record, hasFleet: fleets.contains([key.tenant, record.credential]),
                listened: now.saturatingSubtract(listeningSince), now: now)
        }
    }

    private init(
        _ key: DocumentKey, _ record: AgentRecord, hasFleet: Bool, listened: Int64, now: Timestamp
    ) {
        self.key = key
        self.record = record
        age = record.age(at: now)
        let report = record.report
        let isOverdue = age >= record.silenceMax
        let isSilent = isOverdue && listened >= record.silenceMax
        if report.state == .stopped {
            state = .stopped
            health = .passing
        } else if isSilent && report.isEphemeral && hasFleet {
            state = .removed
            health = .passing
        } else if report.state == .failed {
            let isLasting = now.saturatingSubtract(record.since) >= Self.startPatience
            let summary = "logship on \(report.host) cannot start: \(report.error)"
            state = .failed
            health = isLasting ? .failing(summary + ". Correct that, and start it") : .unknown
        } else if isOverdue {
            state = .silent
            health = isSilent ? .failing(Self.silenceSummary(record)) : .unknown
        } else {
            state = .running
            health = .passing
        }
    }

    private static func silenceSummary(_ record: AgentRecord) -> String {
        let time = RFC3339.text(record.receivedAt - record.receivedAt % .nanosecondsPerSecond)
        let credential =
            record.credential.isEmpty ? "" : " with a valid credential (`\(record.credential)`)"
        return "logship on \(record.report.host) has not reported since about \(time). "
            + "Check that it runs, and reaches Sigyn\(credential). "
            + "If the host was removed, choose Forget under Agents in Admin"
    }

    /// Whether it has left on purpose. A shorter stop may be a restart.
    var isRetired: Bool { state == .removed || state == .stopped && age >= record.silenceMax }

    /// Whether its record can be deleted.
    var isExpired: Bool {
        state == .removed || isRetired && age >= (record.report.isEphemeral ? 0 : Self.day)
    }

    var problem: String? { if case .failing(let summary, _) = health { summary } else { nil } }

    var failingSourceCount: Int {
        isRetired ? 0 : record.report.sources.count { !$0.failures.isEmpty }
    }

    /// The alerts of `SigynSourceFailing`. `failure` is nil for the first one of a source.
    var sourceFailures: [(source: String, failure: String?, status: HealthStatus)] {
        if isRetired { return [] }
        return record.report.sources.flatMap { source in
            (record.failureGroups[source.name]?.failing(in: source) ?? []).map { name, failures in
                (source.name, name.isEmpty ? nil : name, status(of: source, with: failures))
            }
        }
    }

    private func status(
        of source: AgentReport.Source, with failures: [AgentReport.Failure]
    ) -> HealthStatus {
        guard let first = failures.first else { return .unknown }
        let subject = first.error.contains(first.subject) ? "" : "\(first.subject): "
        let more = source.failures.count > 1 ? ". Admin lists more failures" : ""
        let state = first.check == AgentReport.lossCheck ? "has missed logs" : "is failing"
        let what = "Source \(source.name) on \(record.report.host) \(state)"
        return .failing("\(what): \(subject)\(first.error). \(first.remedy)\(more)")
    }
}
