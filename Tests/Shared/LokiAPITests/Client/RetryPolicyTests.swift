import APIClient
import Delivery
import Synchronization
import TestSupport
import Testing

@Suite struct RetryPolicyTests {
    @Test func `a call waits between attempts, as often as it may`() throws {
        let server = CannedServer([(503, ""), (500, ""), (200, #"{"data":["a"]}"#), (400, "no"), (503, "")])
        let waited = Waited()
        let policy = RetryPolicy(attemptsMax: 3, baseSeconds: 10, capSeconds: 20)
        let client = try LokiClient("127.0.0.1:\(server.port)", timeoutSeconds: 600, retries: policy) { waited.add($0) }
        #expect(try client.labels(start: 0, end: 1) == ["a"])
        #expect(waited.all.count == 2 && (5...10).contains(waited.all[0]) && (10...20).contains(waited.all[1]))
        #expect(throws: LokiClientError.self) { try client.labels(start: 0, end: 1) }
        #expect(waited.all.count == 2 && server.requests.count == 4)
    }

    private final class Waited: Sendable {
        private let pauses = Mutex<[Double]>([])
        var all: [Double] { pauses.withLock { $0 } }
        func add(_ pause: Double) { pauses.withLock { $0.append(pause) } }
    }
}
