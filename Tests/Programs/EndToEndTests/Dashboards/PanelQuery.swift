import Foundation

/// The query of one panel as Grafana sends it: its variables replaced, its step and range filled in.
struct PanelQuery: CustomStringConvertible {
    var dashboard: String
    var panel: DashboardFile.Panel
    var text: String
    var isInstant: Bool
    /// Labels that the legend shows: `{{name}}`.
    var legend: [String]

    var description: String { "\(dashboard), \(panel.title): \(text)" }

    /// All queries of a dashboard that go to a data source of this type.
    ///
    /// - Parameter chosen: values of variables by name, where somebody has chosen some; others have their first value.
    static func all(
        of name: String, _ file: DashboardFile, source: String = "loki", rangeSeconds: Int, stepSeconds: Int,
        chosen: [String: [String]] = [:]
    ) -> [PanelQuery] {
        file.panels.flatMap { panel in
            (panel.targets ?? []).compactMap { target in
                guard target.datasource.type == source, let expression = target.expr else { return nil }
                let isInstant = target.queryType == "instant"
                return PanelQuery(
                    dashboard: name, panel: panel,
                    text: expand(expression, file.templating.list, chosen, isInstant: isInstant, range: rangeSeconds, step: stepSeconds),
                    isInstant: isInstant,
                    legend: Self.labels(target.legendFormat ?? ""))
            }
        }
    }

    /// The names in `balancer {{status}}`.
    private static func labels(_ legend: String) -> [String] {
        legend.components(separatedBy: "{{").dropFirst().compactMap { $0.components(separatedBy: "}}").first }
    }

    /// Replaces `$name`: first what Grafana knows by itself, then the variables of the page.
    ///
    /// `$__auto` is the step in a range query and the whole range in an instant one. Several chosen values are joined to a regular expression.
    static func expand(
        _ text: String, _ variables: [DashboardFile.Variable], _ chosen: [String: [String]], isInstant: Bool, range: Int, step: Int
    ) -> String {
        var text = text
        let known = [
            ("$__auto", "\(isInstant ? range : step)s"), ("$__interval_ms", "\(step * 1000)"), ("$__interval", "\(step)s"),
            ("$__range_ms", "\(range * 1000)"), ("$__range_s", "\(range)"), ("$__range", "\(range)s"), ("$__rate_interval", "\(step * 4)s"),
        ]
        for (name, value) in known { text = text.replacingOccurrences(of: name, with: value) }
        for variable in variables {
            let first = variable.current.map { $0.value == "$__all" ? variable.allValue ?? ".*" : $0.value } ?? ""
            let value = chosen[variable.name]?.joined(separator: "|") ?? first
            // Grafana 11 escapes apostrophes, except in the format `raw`.
            text = text.replacingOccurrences(of: "$\(variable.name)", with: value.replacingOccurrences(of: "'", with: #"\\'"#))
            text = text.replacingOccurrences(of: "${\(variable.name):raw}", with: value)
        }
        return text
    }
}
