import LogModel
import LogQL

/// Makes the links in notifications.
public struct AlertLinks: Sendable {
    private static let filterBytesMax = 240

    /// `ruler.external_url`, without a slash at its end.
    public var externalURL = ""
    /// The web UI's address.
    public var pageURL = ""
    /// With one, the external address is Grafana's.
    public var datasource = ""
    public var tenant: String?

    public init() {}

    private var tenantParameter: String { tenant.map { "&org=" + LinkText.escaped($0) } ?? "" }

    var alertList: String { page("alerts") }

    /// The page of the alerts that have these labels; without a name, the list of all.
    func alertPage(_ labels: Labels, since: Timestamp) -> String {
        guard let name = labels["alertname"] else { return alertList }
        let filter = labels.pairs.filter { $0.name != "alertname" }.map {
            "l.\(LinkText.escaped($0.name))=\(LinkText.escaped($0.value))&"
        }
        // The page lists the alerts that fewer labels do not tell apart.
        var room = Self.filterBytesMax
        let fitting = filter.filter { parameter in
            guard parameter.utf8.count <= room else { return false }
            room -= parameter.utf8.count
            return true
        }
        let query = fitting.joined() + "at=\(since / .nanosecondsPerSecond)" + tenantParameter
        return pageURL + "/#/alerts/\(PercentEncoding.encode(name))?" + query
    }

    func errorPage(_ term: String) -> String { page("errors/" + PercentEncoding.encode(term)) }

    func incidentPage(_ id: String) -> String { page("incidents/" + id) }

    private func page(_ path: String) -> String {
        pageURL + "/#/" + path + (tenant == nil ? "" : "?" + tenantParameter.dropFirst())
    }

    /// The list of errors, in whole seconds, from the oldest line of a digest until it was made.
    func inbox(since start: Timestamp, now: Timestamp) -> String {
        let second = Int64.nanosecondsPerSecond
        let from = RFC3339.text(min(start, now) / second * second)
        let to = RFC3339.text((now / second + 1) * second)
        return pageURL + "/#/errors?from=\(from)&to=\(to)" + tenantParameter
    }

    func explore(_ query: String) -> String {
        AlertmanagerBody.exploreURL(query, externalURL: externalURL, datasource: datasource)
    }

    /// - Parameter rule: nil for a self-alert, and if it was removed.
    func link(to alert: Alert, of rule: CompiledRule?, since: Timestamp) -> String {
        guard datasource.isEmpty else {
            let lines = rule.flatMap { AlertLines($0, series: alert.series) }
            return lines.map { explore($0.query.description) } ?? pageURL
        }
        // Rules of one name usually differ in their severity.
        let fixed = rule?.rule.labels.filter { !["alertname", "severity"].contains($0.name) } ?? []
        return alertPage(Labels(alert.labels.pairs.filter { !fixed.contains($0) }), since: since)
    }

    /// The Alerts page, with a silence for exactly these labels filled in.
    public func silenceURL(for labels: Labels) -> String {
        let selector = LogQuery(matchers: labels.pairs.map { Matcher($0.name, .equal, $0.value) })
            .description
        return pageURL + "/#/alerts?silence=" + LinkText.escaped(selector) + tenantParameter
    }
}

extension Notification {
    /// An Alertmanager gets none, because it has silences of its own.
    mutating func addSilenceURLs(_ links: AlertLinks) {
        guard validity == 0 else { return }
        for index in notices.indices
        where !notices[index].isResolved && !notices[index].labels.isEmpty {
            let notice = notices[index]
            // An incident's page silences all of its members.
            let hasMembers = notice.annotations.contains {
                $0.name == AlertNotice.membersAnnotation
            }
            notices[index].silenceURL =
                hasMembers ? notice.link : links.silenceURL(for: notice.labels)
        }
        for index in context.indices {
            context[index].silenceURL = links.silenceURL(for: context[index].labels)
        }
    }
}
