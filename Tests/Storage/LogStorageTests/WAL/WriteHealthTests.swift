import LogModel
import Testing

@testable import LogStorage

@Suite struct WriteHealthTests {
    private let patience = WriteHealth.patience
    private var health = WriteHealth()

    @Test mutating func `a write that hangs counts as failing until it succeeds`() {
        health.begin(at: 0)
        #expect(!health.isFailing(at: patience - 1) && health.isFailing(at: 9 * patience))
        health.succeed()
        #expect(!health.isFailing(at: 9 * patience))
    }

    @Test mutating func `a single failure does not count`() {
        health.begin(at: 0)
        health.fail(at: 1)
        #expect(!health.isFailing(at: patience) && !health.isFailing(at: 2 * patience))
    }

    @Test mutating func `repeated failures count until no push has come for a while`() {
        for time in [0, patience / 2, patience] {
            health.begin(at: time)
            health.fail(at: time + 1)
        }
        #expect(health.isFailing(at: 2 * patience) && !health.isFailing(at: 2 * patience + 1))
    }
}
