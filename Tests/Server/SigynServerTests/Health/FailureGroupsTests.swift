import Delivery
import Documents
import LogModel
import Testing

@testable import SigynServer

@Suite struct FailureGroupsTests {
    /// Returns the alerts after each report, which goes through its stored form.
    ///
    /// - Parameter reports: each letter is a failing subject; capitals have another remedy.
    private func alerts(_ reports: [String], type: String = "file") throws -> [String] {
        var record: AgentRecord?
        return try reports.enumerated().map { number, subjects in
            var source = AgentReport.Source(name: "logs", type: type)
            source.passed = subjects.isEmpty ? ["read"] : []
            source.failures = subjects.map {
                AgentReport.Failure(
                    check: "read", subject: String($0), error: "request \(number) has failed",
                    remedy: $0.isUppercase ? "Repair it" : "Allow it")
            }
            var report = AgentReport(id: "1", host: "web", version: "1")
            report.sources = [source]
            let now = Int64(number) * 30 * .nanosecondsPerSecond
            let new = AgentRecord(report, credential: "", after: record, at: now)
            record = try AgentRecord(id: "1", stored: new.stored)
            #expect(record?.failureGroups == new.failureGroups)
            return Self.alerts(of: new)
        }
    }

    private static func alerts(of record: AgentRecord) -> String {
        let statuses = AgentStatus.all(
            of: [DocumentKey("a", "1"): record], listeningSince: 0, now: 0)
        return statuses[0].sourceFailures.map { $0.failure?.suffix(1) ?? "1" }.joined()
    }

    /// `1` is the first alert, and a letter the one that this subject has begun.
    @Test(arguments: [
        (["ab", "ab", "b", ""], ["1", "1", "1", ""]),
        (["a", "bca", "ca", "c", ""], ["1", "1b", "1b", "b", ""]),
        // A member that returns is no news.
        (["ab", "a", "ba"], ["1", "1", "1"]),
        // One cause reaches ever more subjects, and does not hide another.
        (["a", "ba", "cba", "dcba", "Xdcba"], ["1", "1b", "1bc", "1bc", "1bcX"]),
        // Full reports leave out the oldest failures.
        (["a", "bcdefghijk", "cdefghijkl", "a"], ["1", "1b", "1b", "1"]),
        (["abcdefghij", "zabcdefghi", "abcdefghij"], ["1", "1z", "1"]),
    ])
    func `a later failure has an alert of its own`(reports: [String], expected: [String]) throws {
        #expect(try alerts(reports) == expected)
    }

    @Test func `the messages of a queue share the alert of their cause`() throws {
        #expect(try alerts(["q", "aq", "baq", "Xbaq"], type: "sqs") == ["1", "1", "1", "1X"])
    }

    @Test func `the failures in a record of an earlier release keep their one alert`() throws {
        let failures = ["a", "b"].map { #"{"check":"read","subject":"\#($0)"}"# }
        let stored = """
            {"credential":"","received":0,"since":0,"report":{"v":1,"id":"1","host":"web",
            "state":"running","intervalSeconds":30,
            "sources":[{"name":"logs","failures":[\(failures.joined(separator: ","))]}]}}
            """
        let old = try AgentRecord(id: "1", stored: stored)
        #expect(Self.alerts(of: old) == "1")
        #expect(Self.alerts(of: AgentRecord(old.report, credential: "", after: old, at: 1)) == "1")
    }
}
