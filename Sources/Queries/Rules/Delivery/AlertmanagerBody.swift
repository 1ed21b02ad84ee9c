import LogModel
import LokiAPI

/// What is posted to `/api/v2/alerts` of an Alertmanager.
public enum AlertmanagerBody {
    /// Alerts of one request.
    public static let alertsMax = 256

    public static func json(_ notices: [AlertNotice]) -> [UInt8] {
        let alerts = notices.map { notice in
            var object = JSONObject()
            if !notice.annotations.isEmpty { object.pairs("annotations", notice.annotations) }
            object.string("endsAt", milliseconds(notice.endsAt))
            object.string("startsAt", milliseconds(notice.startsAt))
            object.string("generatorURL", notice.link)
            object.pairs("labels", notice.labels.pairs)
            return object.closed
        }
        return JSONObject.array(alerts)
    }

    private static func milliseconds(_ time: Timestamp) -> String { RFC3339.text(time, fractionDigits: 3) }

    /// Grafana's page of a query: `http://grafana.example/explore?left=…`.
    ///
    /// - Parameter datasource: the uid of Grafana's data source; "" leaves it open.
    public static func exploreURL(_ query: String, externalURL: String, datasource: String) -> String {
        var inner = JSONObject()
        inner.string("expr", query)
        inner.string("queryType", "range")
        if !datasource.isEmpty {
            inner.object("datasource") { object in
                object.string("type", "loki")
                object.string("uid", datasource)
            }
        }
        var object = JSONObject()
        object.array("queries", [inner.closed])
        return externalURL + "/explore?left=" + LinkText.escaped(String(decoding: object.closed, as: UTF8.self))
    }
}
