import LogModel
import Testing

@testable import Rules

@Suite struct RuleGroupTests {
    private func read(_ yaml: String) throws(RuleMistake) -> RuleGroup { try RuleGroupReader().group(Array(yaml.utf8)).group }

    private static let full = """
        name: full
        interval: 1m30s
        limit: 4
        rules:
            - alert: Name with blanks, ü
              expr: |
                sum by (app) (rate({app="x"} |= "a \\"b\\"" [1m]))
                  > 0.5
              for: 2m30s
              labels:
                empty: ""
                number: "1"
                severity: page
                "yes": "true"
              annotations:
                long: |
                    line one
                    line two
                summary: '{{ $labels.app }}: {{ $value }}'
            - record: ns:metric:rate1m
              expr: sum(rate({app="x"}[1m]))
              labels:
                a: b

        """

    @Test func `a group comes back as Loki writes it`() throws {
        #expect(try read(Self.full).yaml == Self.full)
        let listed = RuleGroup.yaml([("n1", [try read(Self.full)]), ("alpha b", [RuleGroup(name: "y")])])
        #expect(
            listed.hasPrefix(
                "n1:\n    - name: full\n      interval: 1m30s\n      limit: 4\n      rules:\n        - alert: Name with blanks, ü\n          expr: |\n            sum by"
            ))
        #expect(listed.hasSuffix("alpha b:\n    - name: \"y\"\n      rules: []\n"))
        #expect(try RuleGroupReader().listing(Array(listed.utf8)).map(\.groups.count) == [1, 1])
    }

    @Test func `JSON, anchors and merged keys are read`() throws {
        let json = try read(#"{"name": "j1", "interval": "1m", "rules": [{"alert": "X", "expr": "rate({a=\"b\"}[1m]) > 0", "for": "5m"}]}"#)
        #expect(json.interval == 60_000_000_000 && json.rules[0].pendingTime == 300_000_000_000)
        let merged = try read(
            "name: g\nrules:\n- &a {alert: A, expr: 'vector(1)', labels: {x: 1.50, y: true}}\n- {<<: *a, alert: B}\n---\n")
        #expect(merged.rules.map(\.name) == ["A", "B"] && merged.rules[1].labels == [Label("x", "1.50"), Label("y", "true")])
    }

    @Test(arguments: [
        ("", "group 0: Groupname must not be empty"), ("hello", "unable to decoded rule group"),
        ("- name: x", "unable to decoded rule group"),
        ("groups:\n- name: g\n  rules: []\n", "group 0: Groupname must not be empty"),
        ("name: a\nname: b\n", "unable to decoded rule group"),
        ("name: g\ninterval: 5\n", "unable to decoded rule group"), ("name: g\ninterval: \"\"\n", "unable to decoded rule group"),
        ("name: g\ninterval: 12h1d\n", "unable to decoded rule group"), ("name: g\nlimit: x\n", "unable to decoded rule group"),
        ("name: g\nrules:\n- {alert: A, expr: 'vector(1)', labels: {a: [1]}}", "unable to decoded rule group"),
        ("name: g\nrules:\n- {alert: A}", "field 'expr' must be set in rule"),
        ("name: g\nrules:\n- {expr: 'vector(1)'}", "one of 'record' or 'alert' must be set"),
        ("name: g\nrules:\n- {alert: A, record: r, expr: 'vector(1)'}", "only one of 'record' and 'alert' must be set"),
        (
            "name: g1\nrules:\n- alert: A1\n  expr: rate({a=\"b\"}[1m]\n",
            "could not parse expression for alert 'A1' in group 'g1': parse error at line 1, col 17: syntax error: unexpected $end, expecting )"
        ),
        ("name: g\nrules:\n- {record: a-b, expr: 'vector(1)'}", "invalid recording rule name: a-b"),
        ("name: g\nrules:\n- {record: a, for: 5m, expr: 'vector(1)'}", "invalid field 'for' in recording rule"),
        ("name: g\nrules:\n- {record: a, annotations: {a: b}, expr: 'vector(1)'}", "invalid field 'annotations' in recording rule"),
        ("name: g\nrules:\n- {alert: A, labels: {a-b: c}, expr: 'vector(1)'}", "invalid label name: a-b"),
        ("name: g\nrules:\n- {alert: A, labels: {__name__: c}, expr: 'vector(1)'}", "invalid label name: __name__"),
        (
            "name: g\nrules:\n- {alert: A1, annotations: {a: '{{ $value'}, expr: 'vector(1)'}",
            "annotation \"a\": template: __alert_A1:1: unclosed action"
        ),
    ])
    func `what is wrong is said in Loki's words`(yaml: String, sentence: String) {
        let mistake = #expect(throws: RuleMistake.self) { try read(yaml) }
        #expect(mistake?.sentence.hasPrefix(sentence) == true, "\(String(describing: mistake))")
    }

    @Test func `a mistake names group, rule and line`() {
        let yaml = "name: orders\nrules:\n- {alert: A, expr: 'vector(1)'}\n- alert: B\n  expr: up\n"
        let mistake = #expect(throws: RuleMistake.self) { try read(yaml) }
        #expect(mistake?.description.hasSuffix("(group \"orders\", rule 2 \"B\", line 4)") == true, "\(String(describing: mistake))")
        let duration = #expect(throws: RuleMistake.self) { try read("name: g\ninterval: 1.5m\n") }
        #expect(
            duration?.description
                == "unable to decoded rule group: interval expects a duration without fractions, such as 1m30s, not `1.5m` (line 2)")
    }

    @Test func `what is taken and has no effect is a warning`() throws {
        let yaml = "name: g\nbar: 2\nrules:\n- {alert: A, expr: '{a=\"b\"}', foo: 1}\n- {alert: B, expr: '1 > 0'}\n"
        let (group, warnings) = try RuleGroupReader().group(Array(yaml.utf8))
        #expect(group.rules.count == 2)
        #expect(warnings.map(\.sentence).filter { $0.contains("unknown key") }.count == 2)
        #expect(
            warnings.contains { $0.sentence.contains("must be a metric query") }
                && warnings.contains { $0.sentence.contains("is a constant") })
    }

    @Test func `every document of a file is read, or the text is rejected`() throws {
        let documents = [
            "# empty", "namespace: a\ngroups: [{name: x}]", "groups: [{name: y}]", "namespace: a\ngroups: [{name: z}]",
            "b: [{name: w, rules: []}]", "",
        ]
        func text(_ documents: some Sequence<String>) -> [UInt8] { Array(documents.map { "---\n\($0)\n" }.joined().utf8) }
        let reader = RuleGroupReader()
        let namespaces = try reader.namespaces(text(documents)).0
        #expect(namespaces.map(\.name) == ["a", nil, "b"])
        #expect(namespaces.map { $0.groups.map(\.name) } == [["x", "z"], ["y"], ["w"]])
        #expect(try reader.file(text(documents[..<4])).groups.map(\.name) == ["x", "y", "z"])
        for last in [documents[1], "groups: [", "other: 1"] {
            #expect(throws: RuleMistake.self) { try reader.namespaces(text([documents[1], last])) }
            #expect(throws: RuleMistake.self) { try reader.file(text([documents[1], last])) }
        }
        let error = #expect(throws: RuleMistake.self) { try reader.group(text(["name: a", "name: b"])) }
        #expect(error?.line == 4)
        let test = #expect(throws: RuleMistake.self) { try RuleTestFile(text(["rules: [a]", "rules: [b]"])) }
        #expect(test?.sentence.hasPrefix("expected one YAML document") == true)
    }

    @Test func `a file has many groups, each name once`() throws {
        let (groups, _) = try RuleGroupReader().file(Array("namespace: n\ngroups:\n- name: a\n- name: b\n  keep: 1\n".utf8))
        #expect(groups.map(\.name) == ["a", "b"])
        #expect(throws: RuleMistake.self) { try RuleGroupReader().file(Array("groups:\n- name: a\n- name: a\n".utf8)) }
        #expect(throws: RuleMistake.self) { try RuleGroupReader().file([]) }
        #expect(throws: RuleMistake.self) { try RuleGroupReader().file([0xFF, 0xFE, 0x20]) }
    }

    @Test(arguments: [
        "", "~", "null", "yes", "n", "1", "-1.5", "0x1F", "1e5", "2026-12-21", "12:30", " a", "a ", "a: b", "a #b", "#a", "- a", "'q'",
        "\"q\"", "a\nb", "a\nb\n\n", "\na", "tab\there", "ü☃", "{a}", "1m", "a:b", "%x", "\u{7f}", "a\\b", "...", "<<", "1_000", ".5", "+",
        "x\r\ny",
    ])
    func `every text comes back from YAML as it was`(text: String) throws {
        var group = RuleGroup(name: "g")
        var rule = Rule(.alert, "A", "vector(1)")
        rule.annotations = [Label("a", text)]
        group.rules = [rule]
        #expect(try read(group.yaml) == group, "\(group.yaml)")
    }

    @Test func `aliases that name each other again and again are refused`() {
        var yaml = "name: g\na0: &a0 {k: v}\n"
        for level in 1...30 { yaml += "a\(level): &a\(level) {<<: [*a\(level - 1), *a\(level - 1)], x\(level): 1}\n" }
        #expect(throws: RuleMistake.self) { try read(yaml + "rules:\n- {<<: *a30, alert: A, expr: 'vector(1)'}\n") }
    }
}
