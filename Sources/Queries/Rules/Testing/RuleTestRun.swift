import LogEngine
import LogModel
import LogQL

/// Runs tests of rules by the engine of the server, on a clock of their own.
///
///     let file = try RuleTestFile(bytes)
///     for test in file.tests { print(test.name, try await RuleTestRun(file, groups).failures(of: test)) }
public struct RuleTestRun: Sendable {
    private static let evaluationsMax: Int64 = 1_000_000

    private let file: RuleTestFile
    private let groups: [RuleGroup]
    private let engine: QueryEngine

    /// - Parameter groups: those of the files that the tests name.
    public init(_ file: RuleTestFile, _ groups: [RuleGroup]) {
        self.file = file
        self.groups = groups
        var limits = QueryLimits()
        limits.series = 0
        limits.timeout = 0
        engine = QueryEngine(threads: 1, limits: limits)
    }

    /// What is other than expected, a sentence each.
    ///
    /// - Throws: ``RuleMistake`` for rules that cannot be evaluated.
    public func failures(of test: RuleTestFile.Test) async throws(RuleMistake) -> [String] {
        var streams: [Labels: [TestSnapshot.Entry]] = [:]
        for line in test.lines {
            streams[line.stream, default: []].append(
                TestSnapshot.Entry(time: test.start.saturatingAdd(line.offset), line: line.text, metadata: line.metadata))
        }
        let asWritten = TestSnapshot(streams)
        let withLevels = TestSnapshot(detectingLevelsOf: streams)
        let asPushed = TestSnapshot(pushing: streams)
        let compiled = try groups.flatMap(\.rules).map { rule throws(RuleMistake) in try CompiledRule(rule) }
        let searches = compiled.filter(\.meaning.isSearch).compactMap(\.meaning.value).flatMap(\.rangeAggregations).map(\.log)
        let plain = compiled.filter { !$0.meaning.isSearch }.flatMap(\.aggregations).map(\.log)
        let clock = WallClock { test.start }
        let evaluation = RuleEvaluation(clock: clock, externalLabels: file.externalLabels, externalURL: file.externalURL) {
            [engine] metric, time in
            // The queries of `unusual` add matchers and stages to a search.
            let isSearch = metric.rangeAggregations.map(\.log).contains { log in
                searches.contains(log)
                    || !plain.contains(log)
                        && searches.contains { log.matchers.starts(with: $0.matchers) && log.stages.starts(with: $0.stages) }
            }
            // In other rules, the level and the service would be labels that their tests do not expect.
            let snapshot = isSearch ? asPushed : Query.metric(metric).testsErrors ? withLevels : asWritten
            do throws(QueryError) {
                let (result, _) = try await engine.runInstant(InstantQueryRequest(query: metric, time: time), over: snapshot)
                return RuleAnswer(result)
            } catch { return .failed(error.message) }
        }
        var failures: [String] = []
        let names = Set(groups.flatMap { group in group.rules.map { "\($0.kind) \($0.name)" } })
        for expectation in test.expectations {
            let wanted = (expectation.kind == .series ? "record " : "alert ") + expectation.name
            if !names.contains(wanted) { failures.append(Self.place(expectation) + "no file has this rule") }
        }
        for group in groups {
            var run = try GroupRun(group, isLive: false)
            let interval = group.interval > 0 ? group.interval : file.interval
            let ours = test.expectations.filter { expectation in
                group.rules.contains { $0.name == expectation.name && ($0.kind == .record) == (expectation.kind == .series) }
            }
            guard let last = ours.map(\.at).max() else { continue }
            guard last / interval < Self.evaluationsMax else {
                throw RuleMistake(
                    "the test needs more than \(Self.evaluationsMax) evaluations: use an earlier `at` or a longer interval",
                    group: group.name)
            }
            var samples: [RecordedSample] = []
            var checked = Set<Int>()
            var offset: Int64 = 0
            while offset <= last {
                samples = await run.evaluate(at: test.start.saturatingAdd(offset), evaluation).samples
                for (index, expectation) in ours.enumerated() where expectation.at < offset + interval && checked.insert(index).inserted {
                    failures += Self.failures(of: expectation, run, samples)
                }
                offset += interval
            }
        }
        return failures
    }

    private static func place(_ expectation: RuleTestFile.Expectation) -> String {
        "at \(DurationText.prometheus(expectation.at)), \(expectation.name)" + (expectation.line.map { " (line \($0))" } ?? "") + ": "
    }

    private static func failures(of expectation: RuleTestFile.Expectation, _ run: GroupRun, _ samples: [RecordedSample]) -> [String] {
        let rules = run.rules.filter { $0.rule.name == expectation.name }
        if let broken = rules.first(where: { $0.health == .err }) { return [place(expectation) + broken.lastError] }
        var found: [RuleTestFile.Element] = []
        if expectation.kind == .series {
            for sample in samples where !sample.isEnd && sample.labels["__name__"] == expectation.name {
                var labels = sample.labels
                labels["__name__"] = nil
                found.append(RuleTestFile.Element(labels: labels, annotations: [], value: sample.value))
            }
        } else {
            for alert in rules.flatMap(\.alerts) where alert.state.rawValue == expectation.kind.rawValue {
                var labels = alert.labels
                labels["alertname"] = nil
                found.append(RuleTestFile.Element(labels: labels, annotations: alert.annotations, value: alert.value))
            }
        }
        var failures: [String] = []
        let what = expectation.kind == .series ? "series" : "\(expectation.kind.rawValue) alert"
        for wanted in expectation.elements {
            var labels = wanted.labels
            labels["alertname"] = nil
            guard let place = found.firstIndex(where: { $0.labels == labels }) else {
                let there = found.isEmpty ? "there is none" : "there is " + found.map { "\($0.labels)" }.joined(separator: ", ")
                failures.append(Self.place(expectation) + "no \(what) \(labels); \(there)")
                continue
            }
            let element = found.remove(at: place)
            if let value = wanted.value, let have = element.value, value != have, !(value.isNaN && have.isNaN) {
                let (have, value) = (GoNumber.general(have), GoNumber.general(value))
                failures.append(Self.place(expectation) + "\(labels) has the value \(have), not \(value)")
            }
            for annotation in wanted.annotations ?? [] {
                let have = element.annotations?.first { $0.name == annotation.name }?.value
                if have != annotation.value {
                    failures.append(
                        Self.place(expectation) + "the annotation \(annotation.name) of \(labels) is "
                            + (have.map { GoQuote.quoted($0) } ?? "missing") + ", not " + GoQuote.quoted(annotation.value))
                }
            }
        }
        for rest in found { failures.append(Self.place(expectation) + "unexpected \(what) \(rest.labels)") }
        return failures
    }
}
