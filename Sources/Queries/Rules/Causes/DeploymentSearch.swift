import LineStages
import LogEngine
import LogModel
import LogQL

/// Finds a version of a service that has replaced another one shortly before an alert.
struct DeploymentSearch {
    private static let ageMax = 30 * 60 * Int64.nanosecondsPerSecond
    /// How long ago the previous version may have started.
    private static let lookback = 30 * UTCDay.nanoseconds
    private static let sampleLines = 100
    private static let startFilters = [
        #"(?i)start|ready|\bboot|listening|deploy|launch"#,
        #"(?i)(version|release)\W{1,4}\w|\sv\d+[.\s]|\sv\d+$|start(ing|ed) \S+ \d+\.\d"#,
    ]

    private let matchers: [Matcher]
    private let time: TimeRange
    private let logs: any CauseLogs

    init(_ matchers: [Matcher], before end: Timestamp, in logs: any CauseLogs) {
        self.matchers = matchers
        self.logs = logs
        time = TimeRange(start: end - Self.ageMax, end: end)
    }

    func find() async throws -> Cause.Deployment? {
        let sample = try await logs.newest(
            Self.sampleLines, of: LogQuery(matchers: matchers), in: time)
        let versions = sample.compactMap(\.applicationVersion)
        guard ApplicationVersion.areStated(versions, amongLines: sample.count) else {
            return try await fromStartLines()
        }
        var found: [Cause.Deployment] = []
        for version in Set(versions).sorted() {
            guard let line = sample.first(where: { $0.applicationVersion == version }) else {
                continue
            }
            if let deployment = try await beginning(of: version, asIn: line) {
                found.append(deployment)
            }
        }
        if found.isEmpty { return try await fromStartLines() }
        return found.max { $0.time < $1.time }
    }

    /// For a service that states its version with its ordinary lines.
    private func beginning(of version: String, asIn line: TailLine) async throws -> Cause
        .Deployment?
    {
        var query = LogQuery(matchers: matchers)
        if let name = ApplicationVersion.labels.first(where: { line.allLabels[$0] == version }) {
            query.stages = [.labelFilter(.string(Matcher(name, .equal, version)))]
        } else {
            let literal = version.replacing(#"\E"#, with: #"\E\\E\Q"#)
            query.stages = [Self.filter(#"(?i:version|release)\W{1,6}\Q\#(literal)\E([^\w.-]|$)"#)]
        }
        let oldest = try await logs.oldest(10, of: query, in: time)
        guard let first = oldest.first(where: { $0.applicationVersion == version }) else {
            return nil
        }
        let earlier = TimeRange(start: time.start - UTCDay.nanoseconds, end: first.entry.time)
        let before = try await logs.newest(
            Self.sampleLines, of: LogQuery(matchers: matchers), in: earlier)
        guard before.contains(where: { $0.applicationVersion != nil }) else { return nil }
        // A canary writes few lines, and may have run for long.
        let previous = TimeRange(start: time.start - Self.ageMax, end: time.start)
        guard !before.contains(where: { $0.applicationVersion == version }),
            try await logs.newest(1, of: query, in: previous).isEmpty
        else { return nil }
        return Cause.Deployment(service: first.service, version: version, time: first.entry.time)
    }

    /// A restart logs the same version again, so the previous start must be found too.
    private func fromStartLines() async throws -> Cause.Deployment? {
        let query = LogQuery(matchers: matchers, stages: Self.startFilters.map(Self.filter))
        var starts = try await logs.newest(Self.sampleLines, of: query, in: time).compactMap(
            StartLine.init)
        if starts.isEmpty { return nil }
        if let found = change(among: starts) { return found }
        let earlier = TimeRange(start: time.start - Self.lookback, end: time.start)
        starts += try await logs.newest(10, of: query, in: earlier).compactMap(StartLine.init)
        return change(among: starts)
    }

    /// - Parameter starts: the newest first.
    private func change(among starts: [StartLine]) -> Cause.Deployment? {
        let changes = Dictionary(grouping: starts, by: \.wording).values.compactMap { same in
            let current = same.prefix { $0.deployment.version == same[0].deployment.version }
            let recent = same.map(\.deployment).filter { time.contains($0.time) }
            let switches = zip(recent, recent.dropFirst()).count { $0.version != $1.version }
            let isChange =
                current.count < same.count && switches <= 2 * ApplicationVersion.runningMax
            return isChange ? current.last?.deployment : nil
        }
        return changes.filter { time.contains($0.time) }.max { $0.time < $1.time }
    }

    private static func filter(_ pattern: String) -> Stage {
        .lineFilter(LineFilter(operation: .matches, alternatives: [.text(Array(pattern.utf8))]))
    }
}

/// A line such as `Starting shop v1.4.2` or `ready version=41`.
private struct StartLine {
    let deployment: Cause.Deployment
    /// Tells the application's line from those of its libraries.
    let wording: [Substring]

    init?(_ line: TailLine) {
        let quote = line.quote
        guard !quote.isException, !quote.line.contains("HTTP/") else { return nil }
        guard
            let version = line.applicationVersion
                ?? ApplicationVersion.mentioned(in: quote.headline)
        else { return nil }
        deployment = Cause.Deployment(
            service: line.service, version: version, time: line.entry.time)
        wording = Array(quote.words.filter { !version.contains($0) }.prefix(3))
    }
}
