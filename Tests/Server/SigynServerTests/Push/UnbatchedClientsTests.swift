import Logging
import Synchronization
import Testing

@testable import SigynServer

@Suite struct UnbatchedClientsTests {
    /// Returns what is logged about a client that pushes for 90 minutes. Times are in milliseconds.
    private func messages(wait: Int64, gap: Int64) -> [String] {
        let kept = RecordingLog.Lines()
        let log = Logger(label: "test") { _ in RecordingLog(kept: kept) }
        let clients = UnbatchedClients(objectInterval: 250_000_000, log: log)
        let source = Rejection.Source(
            tenant: "a", reason: "", address: "192.0.2.7", credential: "push", forwardedFor: "",
            userAgent: "python-requests")
        for start in stride(from: Int64(0), to: 90 * 60_000, by: Int(wait + gap)) {
            clients.record(
                source, service: "shop", start: start * 1_000_000, end: (start + wait) * 1_000_000)
        }
        return kept.lines.withLock { $0 }
    }

    @Test func `a client that waits for each line is named once an hour, with the remedy`() {
        let logged = messages(wait: 245, gap: 5)
        #expect(logged.count == 2)
        for text in ["192.0.2.7", "python-requests", "shop", "batches", "wal.object_interval"] {
            #expect(logged.allSatisfy { $0.contains(text) }, "\(text)")
        }
    }

    @Test func `a client that is not delayed, or has no next line waiting, is not named`() {
        #expect(messages(wait: 40, gap: 5).isEmpty)
        #expect(messages(wait: 245, gap: 755).isEmpty)
    }
}
