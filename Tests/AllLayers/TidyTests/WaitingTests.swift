import TestSupport
import Testing

/// A sleep is too short on a busy machine and wasted on an idle one, and so is a short timeout. Tests wait with `eventually`.
@Suite struct WaitingTests {
    private static let exempt = ["Tests/AllLayers/TestSupport/Eventually.swift", "Tests/AllLayers/TidyTests/WaitingTests.swift"]

    /// Lines that sleep in real time, or that set a timeout below ten minutes. A simulation's sleeps take no time.
    private static func fixedWaits(in source: String) -> [String] {
        let sleep = /(usleep|nanosleep|Task\.sleep|Thread\.sleep)\(| sleep\((?!milliseconds:|_ )/
        let shortTimeout = /(wait\(seconds|eventually\(seconds|timeoutSeconds): [1-5]?\d?\d[,)]/
        let candidates = SwiftText.lines(of: source, containing: "sleep(") + SwiftText.lines(of: source, containing: "econds: ")
        return Set(candidates).filter { $0.contains(sleep) || $0.contains(shortTimeout) }.sorted()
    }

    @Test func `no test sleeps or sets a short timeout`() throws {
        let files = Repository.files(below: "Tests", endingIn: ".swift").filter { !Self.exempt.contains($0) }
        #expect(files.count > 100)
        for file in files { #expect(Self.fixedWaits(in: try #require(Repository.text(file))) == [], "\(file)") }
    }

    @Test(arguments: [
        ("usleep(300_000)", 1), (" sleep(6)", 1), ("try await Task.sleep(for: .seconds(1))", 1), ("OwnThread.sleep(seconds: 0.1)", 1),
        ("child.wait(seconds: 20)", 1), ("HTTPConnection(port: port, timeoutSeconds: 599)", 1),
        ("build.wait(seconds: 1800)", 0), ("simulation.sleep(5)", 0), (" sleep(milliseconds: 1...20)", 0),
    ])
    func `fixed waits are recognized`(source: String, count: Int) { #expect(Self.fixedWaits(in: source).count == count) }
}
