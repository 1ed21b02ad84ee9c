import LogModel
import LokiAPI
import Rules
import TestSupport
import Testing

@testable import SigynServer

@Suite struct HealthTests {
    private static let second = Timestamp.nanosecondsPerSecond

    @Test func `every row has a self-alert, or names a row that has one`() {
        let named = HealthAlert.all.compactMap { alert in
            if case .covered(let other) = alert.selfAlert { other } else { String?.none }
        }
        let reporting = HealthAlert.all.filter { $0.selfAlertName != nil }.map(\.name)
        #expect(!named.isEmpty && Set(named).isSubset(of: reporting))
        let ofRuler = [
            SelfAlertCondition.ruleFailing, SelfAlertCondition.ruleBlind,
            SelfAlertCondition.ruleFileInvalid,
            SelfAlertCondition.receiverFailing,
        ]
        #expect(Set(HealthAlert.all.compactMap(\.selfAlertName)).isSuperset(of: ofRuler))
    }

    /// Returns the hours that are left after `minutes`, for a disk whose use is `used(seconds)`.
    private func forecast(gigabytes: Int, after minutes: Int, used: (Int) -> Int) -> Double? {
        var forecast = DiskForecast()
        for seconds in stride(from: 0, through: minutes * 60, by: 10) {
            forecast.add(
                availableBytes: gigabytes << 30 - used(seconds), at: Int64(seconds) * Self.second)
        }
        return forecast.secondsLeft.map { ($0 / 3600).rounded() }
    }

    @Test func `a steady decline is found sooner the faster it is, and a single write is none`() {
        #expect(forecast(gigabytes: 10, after: 2) { $0 << 20 } == 3)
        #expect(forecast(gigabytes: 70, after: 5) { $0 << 20 } == nil)
        #expect(forecast(gigabytes: 70, after: 15) { $0 << 20 } == 20)
        #expect(forecast(gigabytes: 10, after: 400) { $0 > 23_900 ? 5 << 30 : 0 } == nil)
        // A flush every ten minutes.
        #expect(forecast(gigabytes: 70, after: 35) { $0 / 600 * 600 << 20 } == 19)
    }

    @Test func `a gap lasts until a push is stored, or agents would have retried`() {
        let outages = PushOutages(now: -1000 * Self.second)
        func reasons(_ tenant: String = "a", since: Int64, now: Int64) -> Int {
            outages.gaps(of: tenant, since: since * Self.second, now: now * Self.second).count
        }
        outages.rejected(.tooOld, tenant: "a", at: 0)
        #expect(reasons(since: 0, now: 1) == 0)
        outages.rejected(.quota, tenant: "a", at: 0)
        #expect(reasons(since: 200, now: 210) == 1 && reasons("b", since: 0, now: 210) == 0)
        #expect(reasons(since: 301, now: 400) == 0)
        outages.stored(tenant: "a", at: 220 * Self.second)
        #expect(reasons(since: 215, now: 230) == 1 && reasons(since: 221, now: 230) == 0)
    }

    @Test func `the gaps of streams are bounded`() {
        let outages = PushOutages(now: -1000 * Self.second)
        outages.rejected(
            .streamLimit, tenant: "a", streams: (0..<5000).map { Labels([Label("n", "\($0)")]) },
            at: 0)
        let gaps = outages.gaps(of: "a", since: 0, now: 1)
        #expect(gaps.count == 1001 && gaps.contains { $0.stream == nil })
    }

    @Test func `rejections between successes are reported only if they go on`() {
        let outages = PushOutages(now: 0)
        for seconds in stride(from: Int64(0), through: 120, by: 20) {
            #expect(outages.episodes(at: seconds * Self.second).refused?.isLasting != true)
            outages.rejected(.overloaded, tenant: "a", at: seconds * Self.second)
            outages.stored(tenant: "a", at: seconds * Self.second + 1)
        }
        #expect(outages.episodes(at: 121 * Self.second).refused?.isLasting == true)
        #expect(outages.episodes(at: 160 * Self.second).refused == nil)
    }
}
