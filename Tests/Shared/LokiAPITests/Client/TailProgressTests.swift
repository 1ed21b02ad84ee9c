import LogModel
import Testing

@testable import APIClient
@testable import LokiAPI

@Suite struct TailProgressTests {
    private static func streams(_ rows: [(Int64, String)]) -> [ResultStream] {
        [ResultStream(labels: Labels([Label("app", "a")]), entries: rows.map { ResultEntry(time: $0.0, line: Array($0.1.utf8)) })]
    }

    private static func lines(_ rows: [LogRow]) -> String {
        rows.map { "\($0.entry.time)\(String(decoding: $0.entry.line, as: UTF8.self))" }.joined(separator: " ")
    }

    @Test func `rows that come again after a new connection are skipped, each as often as it was seen`() {
        var progress = TailProgress()
        #expect(progress.newest == nil && progress.connectsAgain(now: 100) == nil)
        #expect(Self.lines(progress.received(Self.streams([(8, "b"), (7, "a"), (8, "b")]))) == "7a 8b 8b")
        #expect(progress.connectsAgain(now: 100) == 7)
        #expect(Self.lines(progress.received(Self.streams([(7, "a"), (8, "b"), (8, "b"), (8, "b"), (8, "c"), (9, "b")]))) == "8b 8c 9b")
        // Twice, before anything new has come.
        #expect(progress.connectsAgain(now: 100) == 7 && progress.connectsAgain(now: 100) == 7)
        #expect(Self.lines(progress.received(Self.streams([(7, "a"), (7, "late"), (9, "b")]))) == "7late")
        #expect(progress.newest == 9)
    }

    @Test func `a row from the future does not move the start beyond the present`() {
        var progress = TailProgress()
        let hour = 3600 * Timestamp.nanosecondsPerSecond
        _ = progress.received(Self.streams([(0, "first"), (9 * hour, "future")]))
        #expect(progress.connectsAgain(now: hour) == hour - TailProgress.overlap)
    }
}
