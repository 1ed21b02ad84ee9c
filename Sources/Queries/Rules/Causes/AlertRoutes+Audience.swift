import LogModel
import LogQL

extension AlertRoutes {
    /// Returns the selector of the streams whose alerts of this rule a receiver would get too, so
    /// that one team is not sent the lines of another. It is empty if the receiver gets them all.
    func audience(of receiver: String, for alert: Alert, rule: Rule) -> String {
        guard let route = byName[receiver], !route.takesAll else { return "" }
        let routes = route.isDefault ? Array(byName.values) : [route]
        var matchers: [Matcher] = []
        for tested in routes.flatMap({ $0.matching?.matchers ?? [] }) {
            let name = alert.labels.label(aliased: tested.name)?.name ?? tested.name
            let fixed = rule.labels.first { $0.name == name }
            if tested.name == "alertname" || fixed?.value.contains("{{") == false { continue }
            if fixed == nil && alert.series.has(name) && !route.isDefault {
                matchers.append(Matcher(name, tested.operation, tested.value))
                matchers.append(Matcher(name, .matches, ".+"))
            } else if alert.labels.has(name) {
                // No stream has the labels of an outcome, so a route that tests one gets no errors.
                let own = alert.series.pairs.filter {
                    $0.name == name || !OutcomeLabel.all.contains($0.name)
                }
                matchers = (own.isEmpty ? alert.series.pairs : own).map {
                    Matcher($0.name, .equal, $0.value)
                }
                break
            }
        }
        return matchers.isEmpty ? "" : LogQuery(matchers: matchers).description
    }
}
