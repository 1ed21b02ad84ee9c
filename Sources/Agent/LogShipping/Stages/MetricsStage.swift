import LogModel
import LogParsing

/// `metrics`: counts lines, or values in them, on the agent's own `/metrics`.
///
///     - metrics: {errors_total: {type: Counter, description: all errors, source: level, config: {value: error, action: inc}}}
struct MetricsStage: Stage {
    enum Kind: String, CaseIterable, Sendable {
        case counter = "Counter"
        case gauge = "Gauge"
        case histogram = "Histogram"
    }

    enum Action: String, CaseIterable, Sendable {
        case inc, dec, set, add, sub
    }

    struct Metric: Sendable {
        var name = ""
        var kind = Kind.counter
        var source: String?
        var value: String?
        var action = Action.inc
        var matchesAll = false
        var countsBytes = false
        var buckets: [Double] = []
    }

    var metrics: [Metric] = []

    static let type = StageType(
        "metrics", "Exposes metrics derived from lines on the agent's `/metrics`. Each key is a metric name with these settings:",
        rows: [
            ("type", "Counter, Gauge, Histogram", "required", "Metric type."),
            ("prefix", "string", "promtail_custom_", "Prefix of the metric name."),
            ("source", "string", "", "Extracted value to read; the default is the metric name. Lines without it are skipped."),
            ("config.value", "string", "", "Only counts lines whose source equals this value."),
            (
                "config.action", "inc, dec, set, add, sub", "inc",
                "`inc` and `dec` change the metric by 1; the others use the source's number."
            ),
            ("config.match_all", "boolean", "false", "Counts every line, without reading a source."),
            ("config.count_entry_bytes", "boolean", "false", "With `match_all` and `action: add`, counts bytes instead of lines."),
            ("config.buckets", "list of numbers", "", "Upper bounds of a histogram's buckets."),
            ("description", "string", "", "Ignored; accepted for compatibility with Promtail."),
            ("max_idle_duration", "duration", "", "Ignored: series are kept until logship exits."),
        ].map { SettingRow(name: $0.0, form: $0.1, standard: $0.2, meaning: $0.3) },
        sections: { (section) throws(ConfigError) in
            var stage = MetricsStage()
            for name in section.names {
                guard let inner = try section.section(name) else { continue }
                stage.metrics.append(try metric(name, inner))
            }
            return stage
        })

    private static func metric(_ name: String, _ section: Section) throws(ConfigError) -> Metric {
        var metric = Metric()
        metric.name = (try section.string("prefix") ?? "promtail_custom_") + name
        guard LabelName.isValid(metric.name) else {
            throw section.error("", "invalid metric name `\(metric.name)`: expected letters, digits and `_`")
        }
        guard let kind = try section.value("type", ValueKind<Kind>.choice) else { throw section.error("type", "is missing") }
        metric.kind = kind
        metric.source = try section.string("source") ?? name
        _ = try (section.string("description"), section.string("max_idle_duration"))
        if let config = try section.section("config") {
            metric.value = try config.string("value")
            metric.matchesAll = try config.value("match_all", .flag) ?? false
            metric.countsBytes = try config.value("count_entry_bytes", .flag) ?? false
            metric.action = try config.value("action", ValueKind<Action>.choice) ?? .inc
            for text in try config.strings("buckets") ?? [] {
                guard let bound = Double(text) else { throw config.error("buckets", "must be numbers, not `\(text)`") }
                metric.buckets.append(bound)
            }
            try config.finish()
        }
        try section.finish()
        return metric
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        guard let metrics = context.metrics else { return .keep }
        for metric in self.metrics {
            var text: [UInt8]?
            if metric.matchesAll {
                text = Array("\(metric.countsBytes ? record.line.count : 1)".utf8)
            } else {
                text = metric.source.flatMap { StageText.value($0, record) }
                if let value = metric.value, text.map({ $0.elementsEqual(value.utf8) }) != true { continue }
            }
            guard let text else { continue }
            // Labels with `__` before them are none of the stream.
            let labels = record.labels.labels.pairs.filter { !$0.name.hasPrefix("__") }.map { ($0.name, $0.value) }
            let number = metric.action == .inc || metric.action == .dec ? 1 : Double(String(decoding: text, as: UTF8.self))
            guard let number = metric.kind == .histogram ? Double(String(decoding: text, as: UTF8.self)) : number else { continue }
            switch (metric.kind, metric.action) {
            case (.histogram, _): metrics.observe(metric.name, labels, number, buckets: metric.buckets)
            case (.counter, _): metrics.add(metric.name, labels, number: max(0, number))
            case (.gauge, .set): metrics.set(metric.name, labels, number)
            case (.gauge, let action):
                let sign: Double = action == .dec || action == .sub ? -1 : 1
                metrics.set(metric.name, labels, metrics.value(metric.name, labels) + sign * number)
            }
        }
        return .keep
    }
}
