import LogModel
import LogQL

/// A rule, ready to be evaluated.
public struct CompiledRule: Sendable {
    public let rule: Rule
    public let query: Query
    /// The query as Loki prints it.
    public let shownQuery: String
    public let meaning: RuleMeaning
    public let inputs: RuleInputs
    let baseline: Baseline?
    /// See ``RuleMeaning/measuresHealth``.
    let measuresHealth: Bool
    let labels: [(name: String, template: AlertTemplate)]
    let annotations: [(name: String, template: AlertTemplate)]

    /// - Parameter groupLabels: of all rules of the group, below this one's.
    /// - Throws: ``RuleMistake``, as when the group was read.
    public init(_ rule: Rule, groupLabels: [Label] = []) throws(RuleMistake) {
        var rule = rule
        rule.labels = (groupLabels.filter { label in !rule.labels.contains { $0.name == label.name } } + rule.labels).sorted()
        self.rule = rule
        do throws(SyntaxError) { query = try Query(parsing: rule.expression) } catch { throw RuleMistake("\(error)") }
        shownQuery = query.description
        meaning = RuleMeaning(rule, query: query)
        inputs = RuleInputs(rule, query: query)
        baseline = try Baseline(meaning)
        measuresHealth = meaning.measuresHealth
        if rule.kind == .record {
            labels = []
            annotations = []
            return
        }
        do throws(TemplateMistake) {
            labels = try rule.labels.map { label throws(TemplateMistake) in
                (label.name, try AlertTemplate(parsing: label.value, alert: rule.name))
            }
            annotations = try rule.annotations.map { label throws(TemplateMistake) in
                (label.name, try AlertTemplate(parsing: label.value, alert: rule.name))
            }
        } catch { throw RuleMistake(error.message) }
    }
}
