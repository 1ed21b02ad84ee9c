import Delivery
import Glibc
import LogModel
import Testing

@testable import LogShipping

@Suite struct SourceHealthTests {
    /// One character for every 5 seconds: `x` is a failed attempt, and `.` a successful one.
    @Test(arguments: [
        ("xx", "unknown"), ("x    x", "unknown"), ("xx.xx", "unknown"), ("xxx", "failing"),
        ("xxx   ", "failing"), ("xxx.", "unknown"), ("xxx. ", "passed"),
    ])
    func `only lasting results are reported`(attempts: String, expected: String) {
        let time = Monitor(Int64(0))
        let health = SourceHealth(clock: WallClock(now: { 0 }, monotonic: { time.withLock { $0 } }))
        for attempt in attempts {
            time.withLock { $0 += 5 * .nanosecondsPerSecond }
            if attempt == " " { continue }
            health.record(.read, of: "a", attempt == "x" ? SourceProblem("no", remedy: "") : nil)
        }
        let report = health.report(name: "files", type: "file")
        #expect(report.failures.map(\.subject) == (expected == "failing" ? ["a"] : []))
        #expect(report.passed.contains("read") == (expected == "passed"))
    }

    @Test func `many lasting failures hide neither a later one nor a loss`() {
        let time = Monitor(Int64(0))
        let health = SourceHealth(clock: WallClock(now: { 0 }, monotonic: { time.withLock { $0 } }))
        var problems = ["disk": SourceProblem("no", remedy: "Repair it")]
        func fail(_ subjects: [String]) -> AgentReport.Source {
            for subject in subjects { problems[subject] = SourceProblem("no", remedy: "Allow it") }
            for _ in 0..<3 {
                time.withLock { $0 += 5 * .nanosecondsPerSecond }
                health.recordRound(.read, problems)
            }
            return health.report(name: "files", type: "file")
        }
        _ = fail([])
        _ = fail((0..<30).map { "a\($0)" })
        health.record(
            Gap(
                cause: .rotated, subject: "gone", error: "deleted", remedy: "Keep it", size: 1,
                unit: .bytes))
        #expect(fail(["z"]).failures.prefix(4).map(\.subject) == ["z", "gone", "disk", "a0"])
        time.withLock { $0 += 3600 * .nanosecondsPerSecond }
        #expect(fail([]).passed == [AgentReport.lossCheck])
    }

    @Test(
        arguments: [("s=a;i=20;b=c", 0), ("s=a;i=2a;b=d", 10), ("s=b;i=2a", nil), ("x", nil)]
            as [(String, UInt64?)])
    func `cursors tell how many entries journald has removed`(next: String, count: UInt64?) {
        #expect(JournalCursor(next)?.entries(since: JournalCursor("s=a;i=1f;b=c")) == count)
    }

    @Test(arguments: [
        ("/x/var/log/*.log", "/x/var/log/boot.log", false),
        ("/x/var/log/**/*.log", "/x/var/log/private", false),
        ("/x/{*,*/*}.log", "/x/private", false), ("/x/*/*.log", "/x/lost+found", false),
        ("/x/var/log/*.log", "/x/var/log", true), ("/x/var/log/a*.log", "/x/var/log/a.log", true),
        ("/x/var/log/{*,shop}/*.log", "/x/var/log/shop/a.log", true),
        ("/x/**/*.log", "/x/a/b/c", true),
    ])
    func `a denied path fails if it was asked for`(pattern: String, path: String, fails: Bool) {
        var paths = UnreadablePaths()
        paths.add(path, FileFailure(code: EACCES))
        let verdict = paths.judge(patterns: [pattern]) { _ in false }
        #expect(verdict.problems.isEmpty == !fails && verdict.notes.isEmpty == fails)
    }

    @Test(arguments: [
        "cannot reach https://ann:hunter2@host/", "GET https://host/?sig=hunter2 failed",
        "invalid Authorization: Bearer hunter2", #"{"token":"hunter2"}"#, "bad signature\nhunter2",
        String(repeating: "a ", count: 300) + "hunter2",
    ])
    func `a reported text has no credentials`(text: String) {
        let cleaned = ReportedText.cleaned(text)
        #expect(!cleaned.contains("hunter2") && cleaned.first == text.first)
        #expect(ReportedText.cleaned(cleaned) == cleaned)
    }
}
