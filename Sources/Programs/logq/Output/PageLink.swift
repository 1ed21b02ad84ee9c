import LogModel
import LogqLines
import LokiAPI

/// Where the page that Sigyn has for browsers shows a query. All of it stands behind `#`, which browsers send to nobody.
///
///     http://127.0.0.1:3100/#/search?q=%7Bapp%3D%22shop%22%7D&live=1
enum PageLink {
    /// The server's URL without a final slash.
    static func base(_ settings: ServerSettings.Source) -> String {
        var address = settings["addr"]?.text ?? "http://127.0.0.1:3100"
        while address.hasSuffix("/") { address.removeLast() }
        // A link is meant to be shared.
        if let scheme = address.firstRange(of: "://"),
            let at = address[scheme.upperBound...].prefix(while: { $0 != "/" }).lastIndex(of: "@")
        {
            address.removeSubrange(scheme.upperBound...at)
        }
        return address
    }

    /// - Parameter range: nil shows lines as they come.
    static func text(_ settings: ServerSettings.Source, query: String, range: TimeRange?) -> String {
        let utc = TimeOutput(zone: .utc)
        var parts = ["q=" + URLEscape.escaped(query)]
        if let range {
            parts += ["from=" + utc.nanoseconds(range.start), "to=" + utc.nanoseconds(range.end)]
        } else {
            parts.append("live=1")
        }
        if let tenant = settings["org-id"]?.text { parts.append("org=" + URLEscape.escaped(tenant)) }
        return base(settings) + "/#/search?" + parts.joined(separator: "&")
    }
}
