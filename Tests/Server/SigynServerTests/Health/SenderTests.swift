import Delivery
import Documents
import LogModel
import Testing

@testable import SigynServer

@Suite struct SenderTests {
    private static let second = Timestamp.nanosecondsPerSecond

    @Test(arguments: [([900, 1, 2], 2), ([480, 1, 490], 480), ([-5], 0)] as [([Int64], Int64)])
    func `lateness is that of the slowest line in a typical minute`(delays: [Int64], late: Int64) {
        var activity = ServiceActivity()
        for (minute, delay) in delays.enumerated() {
            activity.add(delay: delay * Self.second, at: Int64(minute) * 60 * Self.second)
            activity.add(delay: 0, at: Int64(minute) * 60 * Self.second)
        }
        #expect(activity.lateness == late * Self.second)
        #expect(activity.recent(at: 90_000 * Self.second) == nil)
    }

    @Test(arguments: [false, true])
    func `an agent is blamed only for silence that the server has heard`(isEphemeral: Bool) {
        var report = AgentReport(id: "1", host: "web", version: "1")
        report.isEphemeral = isEphemeral
        let record = AgentRecord(report, credential: "fleet", after: nil, at: 0)
        func status(since: Int64, now: Int64) -> AgentStatus {
            AgentStatus.all(
                of: [DocumentKey("a", "1"): record], listeningSince: since * Self.second,
                now: now * Self.second)[0]
        }
        #expect(status(since: 0, now: 299).health == .passing)
        #expect(status(since: 900, now: 1000).health == .unknown)
        #expect(status(since: 900, now: 1200).problem?.contains("`fleet`") == true)
    }
}
