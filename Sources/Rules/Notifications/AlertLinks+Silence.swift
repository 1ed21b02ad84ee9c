import LogModel
import LogQL

extension AlertLinks {
    /// The Alerts page, with a silence for exactly these labels filled in.
    public func silenceURL(for labels: Labels) -> String {
        let selector = LogQuery(matchers: labels.pairs.map { Matcher($0.name, .equal, $0.value) }).description
        return pageURL + "/#page=alerts&silence=" + LinkText.escaped(selector) + (tenant.map { "&org=" + LinkText.escaped($0) } ?? "")
    }
}

extension Notification {
    /// An Alertmanager gets none, because it has silences of its own.
    mutating func addSilenceURLs(_ links: AlertLinks) {
        guard validity == 0 else { return }
        for index in notices.indices where !notices[index].isResolved {
            notices[index].silenceURL = links.silenceURL(for: notices[index].labels)
        }
        for index in context.indices { context[index].silenceURL = links.silenceURL(for: context[index].labels) }
    }
}
