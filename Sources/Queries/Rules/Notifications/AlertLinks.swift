import LogModel
import LogQL

/// Makes the links in notifications.
public struct AlertLinks: Sendable {
    /// `ruler.external_url`, without a slash at its end.
    public var externalURL = ""
    /// The web UI's address.
    public var pageURL = ""
    /// With one, the external address is Grafana's.
    public var datasource = ""
    public var tenant: String?

    public init() {}

    private var tenantParameter: String { tenant.map { "&org=" + LinkText.escaped($0) } ?? "" }

    var alertsPage: String { pageURL + "/#page=alerts" + tenantParameter }

    func explore(_ query: String) -> String {
        AlertmanagerBody.exploreURL(query, externalURL: externalURL, datasource: datasource)
    }

    func link(to lines: AlertLines, at time: Timestamp) -> String {
        let lines = lines.shortened
        return datasource.isEmpty
            ? lines.link(externalURL: pageURL, tenant: tenant, at: time)
            : explore(lines.query.description)
    }

    /// The Alerts page, with a silence for exactly these labels filled in.
    public func silenceURL(for labels: Labels) -> String {
        let selector = LogQuery(matchers: labels.pairs.map { Matcher($0.name, .equal, $0.value) })
            .description
        return pageURL + "/#page=alerts&silence=" + LinkText.escaped(selector) + tenantParameter
    }
}

extension Notification {
    /// An Alertmanager gets none, because it has silences of its own.
    mutating func addSilenceURLs(_ links: AlertLinks) {
        guard validity == 0 else { return }
        for index in notices.indices
        where !notices[index].isResolved && !notices[index].labels.isEmpty {
            notices[index].silenceURL = links.silenceURL(for: notices[index].labels)
        }
        for index in context.indices {
            context[index].silenceURL = links.silenceURL(for: context[index].labels)
        }
    }
}
