import GoTemplate
import LogModel

/// What a template of an alert may speak of.
public struct AlertData: Sendable {
    /// Of the element that raised it, without `alertname`.
    public var labels: Labels
    public var value: Double
    /// When the rule is evaluated.
    public var time: Timestamp
    public var externalLabels: Labels
    /// Without a slash at its end; "" if none is set.
    public var externalURL: String

    public init(labels: Labels, value: Double, time: Timestamp, externalLabels: Labels = Labels(), externalURL: String = "") {
        self.labels = labels
        self.value = value
        self.time = time
        self.externalLabels = externalLabels
        self.externalURL = externalURL
    }
}

/// A label or an annotation of an alerting rule: Go's text/template with the functions of Prometheus.
///
///     try AlertTemplate(parsing: "{{ $labels.shop }}: {{ humanize $value }}", alert: "Errors").expanded(data, answers: [:])
///
/// Expanding is pure: a template that runs a query says so, and is expanded again with its answer.
public struct AlertTemplate: Sendable {
    public enum Expansion: Equatable, Sendable {
        case text(String)
        /// LogQL; its answer, or why there is none, is to be among the answers.
        case needs(query: String)
    }

    public enum Answer: Sendable {
        case samples([RuleSample])
        case failed(String)
    }

    private static let dialect: TemplateDialect = {
        var dialect = TemplateDialect(AlertFunctions.table)
        (dialect.stepsMax, dialect.outputBytesMax) = (200_000, 64 << 10)
        // Thousands of rules stay loaded, and each is expanded rarely.
        dialect.precompilesPatterns = false
        dialect.variables = [("$labels", "Labels"), ("$externalLabels", "ExternalLabels"), ("$value", "Value")]
        // Loki puts the definitions of these variables before the template, and its errors count them.
        dialect.firstColumn = 112
        return dialect
    }()

    private let name: String
    private let text: String
    /// Nil for a text without actions.
    private let template: Template?

    /// - Throws: ``TemplateMistake``: `template: __alert_Errors:1: unclosed action`.
    public init(parsing text: String, alert: String) throws(TemplateMistake) {
        name = "__alert_" + alert
        self.text = text
        do throws(TemplateSyntaxError) {
            template = text.firstRange(of: "{{") == nil ? nil : try Template(parsing: text, name: name, dialect: Self.dialect)
        } catch { throw TemplateMistake(message: error.message) }
    }

    /// What is wrong when it runs becomes its text, as in Prometheus: an alert with an odd annotation is better than none.
    public func expanded(_ data: AlertData, answers: [String: Answer]) -> Expansion {
        guard let template else { return .text(text) }
        // A rule can have many templates, and its evaluation checks the budget only after all of them.
        if let failure = Budget.current?.failure { return .text("<error expanding template: \(failure)>") }
        let host = AlertFunctions.Host(data: data, answers: answers)
        do throws(TemplateExecutionError) {
            return .text(String(decoding: try template.execute(data: data.templateValue, host: host), as: UTF8.self))
        } catch {
            if let query = host.pendingQuery { return .needs(query: query) }
            return .text("<error expanding template: error executing template \(name): \(error.details)>")
        }
    }
}

extension AlertData {
    fileprivate var templateValue: TemplateValue {
        .record(
            typeName: "struct { Labels map[string]string; ExternalLabels map[string]string; ExternalURL string; Value interface {} }",
            fields: [
                (Array("Labels".utf8), .labelSet(labels)), (Array("ExternalLabels".utf8), .labelSet(externalLabels)),
                (Array("ExternalURL".utf8), .string(externalURL)), (Array("Value".utf8), .float(value)),
            ])
    }
}
