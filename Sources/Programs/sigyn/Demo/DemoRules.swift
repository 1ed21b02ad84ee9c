import APIClient
import LogModel
import LokiAPI
import SigynAPI

/// The demo's rules, with the history and the series that they would have stored for its last hour.
struct DemoRules {
    private static let namespace = "demo"
    private static let step: Int64 = 60 * .nanosecondsPerSecond
    private static let threshold = 5
    private static let alerts = [
        (name: "CouponErrors", service: "checkout", text: "cannot apply the coupon", severity: "warning", summary: "coupons have failed"),
        (name: "PaymentsDatabase", service: "payments", text: "pool exhausted", severity: "page", summary: "requests got no connection"),
    ]
    private static let recorded = [
        (name: "shop:errors:count5m", expression: #"sum by (service) (count_over_time({env="demo", service=~".+"} | errors [5m]))"#),
        (name: "shop:lines:rate1m", expression: #"sum by (service) (rate({env="demo", service=~".+"} [1m]))"#),
    ]

    let client: LokiClient
    /// The end of the hour that has been pushed.
    let end: Timestamp

    /// A rule that exists is left as it is, since the user may have edited it.
    func install() throws(LokiClientError) {
        for alert in Self.alerts {
            let query = #"{service="\#(alert.service)"} |= "\#(alert.text)""#
            let expression = "sum(count_over_time(\(query) [5m])) > \(Self.threshold)"
            let rule = JSONValue.members([
                ("alert", .text(alert.name)), ("expr", .text(expression)), ("labels", .members([("severity", .text(alert.severity))])),
                ("annotations", .members([("summary", .text("{{ $value }} \(alert.summary) in 5 minutes"))])),
            ])
            guard try add(rule, name: alert.name) else { continue }
            let labels = Labels([Label("__alert__", alert.name), Label("alertname", alert.name), Label("severity", alert.severity)])
            try push(try past(of: expression).map { history($0.times, labels: labels, group: alert.name) })
        }
        for (name, expression) in Self.recorded {
            guard try add(.members([("record", .text(name)), ("expr", .text(expression))]), name: name) else { continue }
            let streams = try past(of: expression).map { series in
                var batch = StreamBatch(labels: Labels(series.labels.pairs + [Label("__metric__", name)]))
                for (time, value) in zip(series.times, series.values) { batch.entries.append(time: time, line: "value=\(value)") }
                return batch
            }
            try push(streams)
        }
    }

    /// A team would know the shop's usual errors.
    func markErrorsAsSeen(before time: Timestamp) throws(LokiClientError) {
        for selector in [#"{env="demo"}"#, #"{lb="shop"}"#, #"{distribution="E2DEMOEXAMPLE"}"#] {
            try markErrorsAsSeen(in: selector, before: time)
        }
    }

    private func markErrorsAsSeen(in selector: String, before time: Timestamp) throws(LokiClientError) {
        let range = TimeRange(start: time - 3 * UTCDay.nanoseconds, end: time)
        let list: ErrorList = try client.decode(client.post("/sigyn/api/v1/errors", FormValues(selector, in: range, ["limit": "1000"])))
        var form = FormValues()
        for group in list.groups { form.append("group", group.term) }
        if !list.groups.isEmpty { _ = try client.post("/sigyn/api/v1/errors/seen", form) }
    }

    /// Returns false if the rule exists.
    private func add(_ rule: JSONValue, name: String) throws(LokiClientError) -> Bool {
        let known: AlertList = try client.decode(client.get("/sigyn/api/v1/alerts"))
        if known.rules.contains(where: { $0.namespace == Self.namespace && $0.group == name }) { return false }
        var form = FormValues()
        form.append("action", "add")
        form.append("namespace", Self.namespace)
        form.append("group", name)
        form.append("definition", JSONValue.members([("name", .text(name)), ("interval", .text("10s")), ("rules", .array([rule]))]).text)
        _ = try client.post("/sigyn/api/v1/alerts/rule", form)
        return true
    }

    private func past(of expression: String) throws(LokiClientError) -> [ResultSeries] {
        let last = end - end % Self.step
        let response = try client.queryRange(expression, start: last - 55 * Self.step, end: last, step: Self.step)
        guard case .matrix(let series) = response.result else { return [] }
        return series
    }

    /// Has the episodes that are over; the ruler records one that goes on.
    private func history(_ firingTimes: [Timestamp], labels: Labels, group: String) -> StreamBatch {
        func line(_ state: String) -> String { #"{"state":"\#(state)","namespace":"\#(Self.namespace)","group":"\#(group)"}"# }
        var batch = StreamBatch(labels: labels)
        var start: Timestamp?
        for time in firingTimes {
            let first = start ?? time
            start = first
            guard !firingTimes.contains(time + Self.step), time + Self.step <= end else { continue }
            batch.entries.append(time: first, line: line("firing"))
            batch.entries.append(time: time + Self.step, line: line("resolved"))
            start = nil
        }
        return batch
    }

    private func push(_ streams: [StreamBatch]) throws(LokiClientError) {
        let filled = streams.filter { !$0.entries.isEmpty }
        if !filled.isEmpty { try client.push(filled) }
    }
}
