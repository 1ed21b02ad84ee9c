import LogModel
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
        let reporting = HealthAlert.all.compactMap { alert -> String? in
            switch alert.selfAlert {
            case .heartbeat, .covered, .alertsPage, .noLoss: nil
            default: alert.name
            }
        }
        #expect(!named.isEmpty && Set(named).isSubset(of: reporting))
        let ofRuler = [
            SelfAlertCondition.ruleFailing, SelfAlertCondition.ruleBlind,
            SelfAlertCondition.ruleFileInvalid,
            SelfAlertCondition.receiverFailing,
        ]
        #expect(Set(reporting).isSuperset(of: ofRuler))
    }

    /// Returns the second of the first warning, for a disk whose use in percent is `used(second)`.
    private func firstWarning(within seconds: Int, used: (Double) -> Double) -> Int? {
        var forecast = DiskForecast()
        return stride(from: -600, through: seconds, by: 10).first { second in
            let bytes = Int((100 - used(Double(max(0, second)))) * 1e9)
            forecast.add(availableBytes: bytes, at: Int64(second) * Self.second)
            return forecast.secondsLeft != nil
        }
    }

    @Test(arguments: [2.0, 15], [10.0, 150, 3600])
    func `a write that leaves most of the disk is no trend`(percent: Double, seconds: Double) {
        #expect(firstWarning(within: 7200) { percent * min(1, $0 / seconds) } == nil)
    }

    @Test(arguments: [10, 25, 60, 200, 600, 1440])
    func `a disk that fills warns in the first third of its time`(minutes: Int) {
        #expect(firstWarning(within: minutes * 20) { 100 * $0 / Double(minutes * 60) } != nil)
    }

    @Test func `a disk that fills in three days, by flushes, warns a day ahead`() {
        let warning = firstWarning(within: 3 * 86_400) { ($0 / 600).rounded(.down) * 100 / 432 }
        #expect(warning.map { $0 / 3600 } == 48)
    }
}
