import LogModel
import Testing

@testable import Rules

/// Tests of rules, tested.
@Suite struct RuleTestTests {
    private static let rules = """
        groups:
        - name: orders
          rules:
          - alert: OrderErrors
            expr: sum by (shop) (count_over_time({app="orders"} |= "error" [5m])) > 2
            for: 2m
            annotations: {summary: '{{ $labels.shop }}: {{ $value }} errors'}
          - record: orders:errors
            expr: sum(count_over_time({app="orders"} |= "error" [5m]))
        """

    private static func test(_ expectations: String) -> String {
        """
        rules: [orders.yaml]
        tests:
        - name: errors
          lines:
          - stream: '{app="orders", shop="north"}'
            values: {30s: info, 1m..5m/30s: level=error}
          - stream: '{app="orders", shop="south"}'
            values: [{1m: error}, {1m: error two}]
        \(expectations)
        """
    }

    private func failures(_ expectations: String) async throws -> [String] {
        let file = try RuleTestFile(Array(Self.test(expectations).utf8))
        let groups = try RuleGroupReader().file(Array(Self.rules.utf8)).groups
        return try await RuleTestRun(file, groups).failures(of: file.tests[0])
    }

    @Test func `what is expected and comes is no failure`() async throws {
        let found = try await failures(
            """
              alerts:
              - {at: 1m, alert: OrderErrors, firing: [], pending: []}
              - {at: 3m, alert: OrderErrors, pending: [{labels: {shop: north}}]}
              - {at: 5m, alert: OrderErrors, firing: [{labels: {shop: north}, annotations: {summary: 'north: 9 errors'}, value: 9}]}
              - {at: 20m, alert: OrderErrors, firing: []}
              series:
              - {at: 5m, record: 'orders:errors', values: [{value: 11}]}
            """)
        #expect(found == [])
    }

    @Test func `what is other is said with its time and line`() async throws {
        let found = try await failures(
            """
              alerts:
              - {at: 5m, alert: OrderErrors, firing: [{labels: {shop: south}}]}
              - {at: 5m, alert: OrderErrors, firing: [{labels: {shop: north}, annotations: {summary: x}, value: 1}]}
              - {at: 5m, alert: Nobody}
              series:
              - {at: 5m, record: 'orders:errors', values: []}
            """)
        #expect(found.count == 6, "\(found)")
        #expect(found.contains { $0.contains("at 5m, OrderErrors (line") && $0.contains("no firing alert {shop=\"south\"}") })
        #expect(found.contains { $0.contains("unexpected") } && found.contains { $0.contains("no file has this rule") })
        #expect(
            found.contains { $0.contains("has the value 9, not 1") } && found.contains { $0.contains("\"north: 9 errors\", not \"x\"") })
    }

    @Test(arguments: [("1678-01-01T00:00:00Z", "290y"), ("2262-04-11T00:00:00Z", "0s")])
    func `a test may start near the ends of the time range`(start: String, offset: String) async throws {
        let rules = "groups: [{name: g, interval: 1d, query_offset: \(offset), rules: [{alert: A, expr: vector(1), for: 10d}]}]"
        let test = """
            rules: [a]
            tests:
            - start: '\(start)'
              lines: [{stream: '{a="b"}', values: {3d: x}}]
              alerts: [{at: 3d, alert: A, firing: []}]
            """
        let file = try RuleTestFile(Array(test.utf8))
        let groups = try RuleGroupReader().file(Array(rules.utf8)).groups
        #expect(try await RuleTestRun(file, groups).failures(of: file.tests[0]) == [])
    }

    @Test(arguments: [
        ("", "empty"), ("rules: [a]\ntests: []", "`tests` is empty"), ("rules: [a]\ntests: [{name: x}]", "no expectations"),
        ("rules: [a]\nfoo: 1\ntests: [{alerts: [{at: 1m, alert: A}]}]", "unknown key `foo`"),
        ("rules: [a]\ntests: [{alerts: [{alert: A}]}]", "`at` is missing"),
        ("rules: [a]\ntests: [{lines: [{stream: '{a=~\"b\"}', values: {}}], alerts: [{at: 1m, alert: A}]}]", "must use `=`"),
        ("rules: [a]\ntests: [{lines: [{stream: '{a=\"b\"}', values: {5: x}}], alerts: [{at: 1m, alert: A}]}]", "invalid time"),
        ("rules: [a]\ntests: [{lines: [{stream: '{a=\"b\"}', values: {0s..10y/1ms: x}}], alerts: [{at: 1m, alert: A}]}]", "lines"),
    ])
    func `a wrong file of tests says what is wrong`(yaml: String, reason: String) {
        let mistake = #expect(throws: RuleMistake.self) { try RuleTestFile(Array(yaml.utf8)) }
        #expect(mistake?.description.contains(reason) == true, "\(String(describing: mistake))")
    }
}
