import Glibc
import Testing

@testable import LogModel

@Suite struct OwnThreadTests {
    @Test func `a thread that is refused for a moment is created`() {
        var results = [EAGAIN, EAGAIN, 0]
        var pauses = 0
        let result = OwnThread.retryCreation(pause: { pauses += 1 }, { results.removeFirst() })
        #expect(result == 0)
        #expect(pauses == 2)
    }

    @Test(arguments: [EAGAIN, EINVAL]) func `a lasting failure is returned`(failure: Int32) {
        var pauses = 0
        let result = OwnThread.retryCreation(pause: { pauses += 1 }, { failure })
        #expect(result == failure)
        #expect((pauses > 0) == (failure == EAGAIN))
    }
}
