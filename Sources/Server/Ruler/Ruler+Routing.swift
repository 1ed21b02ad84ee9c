import LogCatalog
import LogModel
import LogQL
import LokiAPI
import Rules
import SigynAPI

/// Who is notified of an alert, and which alerts reach no receiver.
extension Ruler {
    public static func alertLabels(_ text: String) throws(APIError) -> Labels {
        let invalid = APIError(400, "invalid labels: expected a label set such as {alertname=\"OrderErrors\", severity=\"page\"}\n")
        let matchers: [Matcher]
        do throws(SyntaxError) { matchers = try Query.parseMatchers(text, allowEmpty: true) } catch { throw invalid }
        guard matchers.allSatisfy({ $0.operation == .equal }), Set(matchers.map(\.name)).count == matchers.count else { throw invalid }
        return Labels(matchers.filter { !$0.value.isEmpty }.map { Label($0.name, $0.value) })
    }

    /// The body of `GET /sigyn/api/v1/receivers/route`.
    ///
    /// - Parameter text: an alert's labels, as `{alertname="OrderErrors", severity="page"}`.
    public func routeList(labels text: String, tenant: String) throws(APIError) -> RouteList {
        let labels = try Self.alertLabels(text)
        let routes = notifier.routes(of: tenant)
        let names = routes.receivers(of: labels)
        let receivers = notifier.senders.map(\.channel.receiver).filter { receiver in
            names.contains(receiver.name) && Relabeling.apply(receiver.relabeling, to: routes.outgoing(labels)) != nil
        }
        return RouteList(receivers.map { ($0.name, $0.kind.title) })
    }

    /// Returns the labels of the firing alerts that no receiver takes, except silenced ones.
    func unrouted(_ alerts: [Alert], tenant: String, at now: Timestamp) -> [Labels] {
        let (routes, silences) = (notifier.routes(of: tenant), silences.all(of: tenant))
        return Set(routes.unrouted(alerts, at: now, silences: silences)).sorted()
    }

    func writeRouting(to page: inout MetricsPage) {
        let byTenant = Dictionary(grouping: alertStates(of: nil), by: \.key.tenant)
        let count = byTenant.reduce(0) { $0 + unrouted($1.value.flatMap(\.allAlerts), tenant: $1.key, at: notifier.now).count }
        page.gauge("sigyn_alerts_unrouted", "Firing alerts that no receiver's matchers select, and that are not silenced.", Double(count))
        page.gauge("sigyn_receivers_file_current", "1 if the last load of the receivers file succeeded.", notifier.isCurrent ? 1 : 0)
    }
}
