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

    func errorPage(_ term: String) -> String {
        let parameters = tenant == nil ? "" : "?" + tenantParameter.dropFirst()
        return pageURL + "/#/errors/" + PercentEncoding.encode(term) + parameters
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

    func link(to lines: AlertLines, at time: Timestamp) -> String {
        datasource.isEmpty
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
