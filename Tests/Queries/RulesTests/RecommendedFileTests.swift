import LogModel
import TestSupport
import Testing

@testable import Rules

@Suite struct RecommendedFileTests {
    private static let second = Timestamp.nanosecondsPerSecond

    private static func shipped(_ name: String, hasServiceNames: Bool = true) throws -> [RuleGroup]
    {
        let text = try #require(Repository.text("config/rules/\(name).yaml"))
        return try RuleGroupReader(hasServiceNames: hasServiceNames).file(Array(text.utf8)).groups
    }

    private static func rows(of groups: [RuleGroup], _ releases: ClosedRange<Int>) -> [ShippedText]
    {
        groups.flatMap { group in
            [ShippedText(releases, group.name, nil, group.settingsHash)]
                + group.rules.map { ShippedText(releases, group.name, $0.name, $0.textHash) }
        }
    }

    private static func lines(_ texts: [ShippedText]) -> [String: [String]] {
        Dictionary(grouping: texts) { "\($0.group)/\($0.name ?? "")" }.mapValues { $0.map(\.hash) }
    }

    @Test(arguments: [true, false])
    func `every shipped text is listed, and a changed one needs a new row`(hasNames: Bool) throws {
        let files = TemporaryFolder.entries("\(Repository.root)/config/rules")
        let names = files.filter { !$0.hasSuffix(".test.yaml") }.map { String($0.dropLast(5)) }
        #expect(Set(names) == Set(ShippedText.all.keys))
        for (name, texts) in ShippedText.all {
            let groups = try Self.shipped(name, hasServiceNames: hasNames)
            let listed = texts.filter { $0.releases.contains(ShippedText.today) }
            #expect(Self.lines(listed) == Self.lines(Self.rows(of: groups, 0...0)))
            for group in groups {
                let file = RecommendedFile(name, groups: groups)
                #expect(file.followed(group, among: groups.map(\.name)) == .init(group))
            }
        }
    }

    @Test(arguments: ["services", "errors", "aws"])
    func `the alerts of the recommended rules are symptoms`(name: String) throws {
        for group in try Self.shipped(name) {
            let rules = try GroupRun(group).compiledRules.filter { $0.newErrors == nil }
            #expect(rules.allSatisfy { $0.rule.kind == .record || $0.measuresHealth })
        }
    }

    @Test(arguments: [(true, 0), (false, 1)])
    func `a group with the key incidents loads`(value: Bool, warnings: Int) throws {
        let read = try RuleGroupReader().group(Array("name: g\nincidents: \(value)".utf8))
        #expect(read.group == RuleGroup(name: "g") && read.warnings.count == warnings)
    }

    @Test func `the texts of the releases stay listed`() {
        let released = ShippedText.all.values.joined().flatMap { text in
            text.releases.filter { $0 <= 8 }.map { "\($0) \(text.group) \(text.hash)" }
        }
        #expect(AlertNotice.hash(released.sorted()) == "f3a8bb328ed25d3e")
    }

    /// Otherwise its copies look like today's from which a user has deleted the new rule.
    @Test func `a release that adds a rule to a group also changes one there`() {
        for texts in ShippedText.all.values {
            let rules = texts.filter { $0.name != nil }
            for added in rules where added.releases.lowerBound == ShippedText.today {
                let last = ShippedText.today - 1
                let before = rules.filter { $0.releases.contains(last) }
                let isNewGroup = !before.contains { $0.group == added.group }
                let host = isNewGroup ? before.first?.group : added.group
                let changes = before.contains { $0.group == host && $0.releases.upperBound == last }
                #expect(changes || before.isEmpty, "\(added.name ?? "")")
            }
        }
    }

    // MARK: two made-up releases

    /// `A1` is version 1 of the rule A, and `A1!` is paused.
    private static func group(_ name: String, _ rules: String, interval: Int64 = 1) -> RuleGroup {
        var group = RuleGroup(name: name)
        group.interval = interval * second
        group.rules = rules.split(separator: " ").map { word in
            var rule = Rule(.alert, String(word.prefix(1)), "vector(\(word.filter(\.isNumber)))")
            rule.isPaused = word.hasSuffix("!")
            return rule
        }
        return group
    }

    /// A changes, B loses one of its rules, C goes, D gains a rule, N is new, and so is a group.
    private static let file: RecommendedFile = {
        let old = [group("g", "A1 B1 B2 C1 D1"), group("h", "H1")]
        let new = [group("g", "A2 B3 D1 D2 N1", interval: 2), group("h", "H2"), group("i", "I1")]
        return RecommendedFile(
            groups: new, texts: rows(of: old, 8...8) + rows(of: new, 9...ShippedText.today))
    }()

    @Test(arguments: [
        ("A1 B1 B2 C1 D1", "A2 B3 D1 D2 N1 I1", "B2 C1"),
        ("A1! B1 C1! D1!", "A2! B3 D1! D2! N1 I1", ""),
        ("B1 X1", "B3 X1 N1 I1", ""),
        ("A7 B1 B7 C7 D7 N7", "A7 B3 B7 C7 D7 N7 I1", ""),
        ("A2 D1", "A2 D1", ""),
        ("A2 C1", "A2", "C1"),
        ("A7 X1", "A7 X1", ""),
    ])
    func `unedited rules follow, and edits, pauses and deletions stay`(
        written: String, expected: String, retired: String
    ) {
        let followed = Self.file.followed(Self.group("g", written), among: ["g"])
        #expect(followed.group.rules == Self.group("g", expected).rules)
        #expect(followed.retired == Self.group("g", retired).rules)
    }

    @Test func `only unedited settings follow, and a new group arrives once`() {
        func followed(_ group: RuleGroup) -> RuleGroup {
            Self.file.followed(group, among: ["g", "h", "i"]).group
        }
        #expect(followed(Self.group("g", "A1")) == Self.group("g", "A2 N1", interval: 2))
        #expect(
            followed(Self.group("g", "A1", interval: 5)) == Self.group("g", "A2 N1", interval: 5))
        #expect(followed(Self.group("g", "A2")) == Self.group("g", "A2"))
        #expect(followed(Self.group("h", "H1")) == Self.group("h", "H2"))
        #expect(followed(Self.group("own", "A1")) == Self.group("own", "A1"))
    }

    @Test func `an edited rule is offered the text that its group lacks`() {
        let group = Self.group("g", "A7! B3 B7 D1 D7 X1")
        let offers = group.rules.compactMap { Self.file.replacement(for: $0, in: group) }
        #expect(offers == [Self.group("g", "A2!"), Self.group("g", "D2")])
    }

    @Test func `a dropped rule is evaluated until its alert has resolved`() async throws {
        let written = Self.group("g", "A1 B1 B2 C1")
        var routes = AlertRoutes()
        routes.direct = [DirectReceiver(name: "chat")]
        var step: Int64 = 0
        func told(_ run: inout GroupRun, firing: [Int]) async -> [String] {
            step += 1
            let evaluation = RuleEvaluation(clock: WallClock { 0 }) { query, _ in
                let fires = firing.contains { "\(query)".contains("(\($0)") }
                return .samples(fires ? [RuleSample(Labels(), 1)] : [])
            }
            _ = await run.evaluate(at: step * Self.second, evaluation)
            let planner = NotificationPlanner(routes, at: step * Self.second, interval: Self.second)
            return planner.plan(&run).flatMap(\.notices).map {
                ($0.isResolved ? "-" : "+") + $0.name
            }
        }
        var old = try GroupRun(written)
        #expect(await told(&old, firing: [1]) == ["+A", "+B", "+C"])

        let fresh = try GroupRun(Self.file.followed(written, among: ["g"]))
        var run = try GroupSnapshot(restoring: try #require(GroupSnapshot(old).text), into: fresh)
            .run
        #expect(run.group.rules.map(\.name) == ["A", "B", "N", "I", "C"])
        var edited = fresh
        edited.inherit(run, at: step * Self.second)
        #expect(edited.group == run.group && edited.firingLabels == run.firingLabels)

        #expect(await told(&run, firing: [1, 2, 3]) == ["+N", "+I"])
        #expect(await told(&run, firing: [2, 3]) == ["-N", "-I", "-C"])
        #expect(await told(&run, firing: [1, 2, 3]) == ["+N", "+I"])
        #expect(run.group == fresh.group)
    }
}
