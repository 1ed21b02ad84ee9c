import LogModel

/// Answers of the routes that Grafana's log explorer asks.
public enum DrilldownResponses {
    /// One line of `/detected_fields`.
    public struct Field: Sendable {
        public var label: String
        public var type: String
        public var cardinality: Int
        /// Nil: structured metadata, which Grafana knows by `null`.
        public var parsers: [String]?
        public var jsonPath: [String]

        public init(label: String, type: String, cardinality: Int, parsers: [String]?, jsonPath: [String]) {
            self.label = label
            self.type = type
            self.cardinality = cardinality
            self.parsers = parsers
            self.jsonPath = jsonPath
        }
    }

    /// One line of `/patterns`.
    public struct Pattern: Sendable {
        public var text: String
        /// Empty: left out of the answer.
        public var level: String
        public var times: [Timestamp]
        public var counts: [Int]
        /// The patterns for `!>` without which `|>` would select lines of other patterns too. Nil: there are too many.
        public var exclusions: [String]?
        /// The stages that select its lines, if it is a pattern of headlines.
        public var stages: [String]

        public init(text: String, level: String, times: [Timestamp], counts: [Int], exclusions: [String]? = [], stages: [String] = []) {
            self.stages = stages
            self.exclusions = exclusions
            self.text = text
            self.level = level
            self.times = times
            self.counts = counts
        }
    }

    /// `/detected_labels`: `{"detectedLabels":[{"label":"app","cardinality":3}]}`, or `{}`.
    public static func labels(_ labels: [(name: String, cardinality: Int)]) -> [UInt8] {
        var object = JSONObject()
        if !labels.isEmpty {
            object.objects("detectedLabels", labels) { label, object in
                object.string("label", label.name)
                object.int("cardinality", label.cardinality)
            }
        }
        return object.closed + newline
    }

    /// `/detected_fields`: `{"fields":[…],"limit":1000}`, or `{}`.
    public static func fields(_ fields: [Field], limit: Int) -> [UInt8] {
        var object = JSONObject()
        if !fields.isEmpty {
            object.objects("fields", fields, write)
            object.int("limit", limit)
        }
        return object.closed + newline
    }

    private static func write(_ field: Field, to object: inout JSONObject) {
        object.string("label", field.label)
        object.string("type", field.type)
        object.int("cardinality", field.cardinality)
        object.strings("parsers", field.parsers)
        if !field.jsonPath.isEmpty { object.strings("jsonPath", field.jsonPath) }
    }

    /// `/detected_field/{name}/values`: `{"values":["error","info"],"limit":1000}`, or `{}`.
    public static func values(_ values: [String], limit: Int) -> [UInt8] {
        var object = JSONObject()
        if !values.isEmpty {
            object.strings("values", values)
            object.int("limit", limit)
        }
        return object.closed + newline
    }

    /// `/patterns`: `{"status":"success","data":[{"pattern":"<_> paid","level":"info","samples":[[1787000000,12]]}]}`
    ///
    /// - Parameter extent: how many patterns there are in all, and of how many lines they were mined if that is a sample.
    public static func patterns(_ patterns: [Pattern], extent: (total: Int, sampledLines: Int?)? = nil) -> [UInt8] {
        var object = JSONObject()
        object.string("status", "success")
        object.objects("data", patterns, write)
        if let extent { object.int("total", extent.total) }
        if let lines = extent?.sampledLines { object.int("sampledLines", lines) }
        return object.closed + newline
    }

    private static func write(_ pattern: Pattern, to object: inout JSONObject) {
        object.string("pattern", pattern.text)
        if !pattern.level.isEmpty { object.string("level", pattern.level) }
        if pattern.exclusions == nil { object.bool("ambiguous", true) }
        if let exclusions = pattern.exclusions, !exclusions.isEmpty { object.strings("exclusions", exclusions) }
        if !pattern.stages.isEmpty { object.strings("stages", pattern.stages) }
        let samples = zip(pattern.times, pattern.counts).map { time, count in
            Array("[\(time / Timestamp.nanosecondsPerSecond),\(count)]".utf8)
        }
        object.array("samples", samples)
    }

    /// `/compare`: `{"status":"success","data":{"lines":3200,"baseLines":3200,"changes":[{"kind":"label","name":"host","value":"web-3","share":0.6,"baseShare":0.1}]}}`
    public static func comparison(_ comparison: LineChanges) -> [UInt8] {
        var data = JSONObject()
        data.int("lines", comparison.lines)
        data.int("baseLines", comparison.baseLines)
        data.bool("sampled", comparison.isSampled)
        data.objects("changes", comparison.changes) { change, object in
            object.string("kind", change.kind.rawValue)
            object.string("name", change.name)
            object.string("value", change.value)
            if let headline = change.headline { object.string("headline", headline) }
            if let place = change.place { object.string("place", place) }
            if let term = change.errorTerm { object.string("term", term) }
            if let parser = change.parsers.first {
                object.string("parser", parser)
                object.strings("parsers", change.parsers)
            }
            if !change.stages.isEmpty { object.strings("stages", change.stages) }
            object.raw("share", share(change.share))
            object.raw("baseShare", share(change.baseShare))
            object.string("change", change.change.rawValue)
            object.int("count", change.count)
            object.int("expected", change.expected)
            for (name, value) in Array(zip(["p50", "p99"], change.quantiles)) + zip(["baseP50", "baseP99"], change.baseQuantiles) {
                object.double(name, value)
            }
            if let service = change.service {
                object.string("service", service.value)
                object.string("serviceLabel", service.name)
            }
            if !change.otherServices.isEmpty { object.strings("otherServices", change.otherServices) }
            if change.relatedPatterns > 0 { object.int("relatedPatterns", change.relatedPatterns) }
            if let start = change.start { object.string("start", "\(start)") }
            if change.earlierCount > 0 { object.int("earlierCount", change.earlierCount) }
        }
        if let time = comparison.baseTime {
            data.string("baseStart", "\(time.start)")
            data.string("baseEnd", "\(time.end)")
        }
        data.objects("spikes", comparison.spikes, write)
        var object = JSONObject()
        object.string("status", "success")
        object.raw("data", data.closed)
        return object.closed + newline
    }

    private static func write(_ spike: LineSpike, to object: inout JSONObject) {
        object.string("kind", spike.kind.rawValue)
        object.string("start", "\(spike.time.start)")
        object.string("end", "\(spike.time.end)")
        object.int("count", spike.count)
        object.int("expected", spike.expected)
        if spike.isLasting { object.bool("lasting", true) }
    }

    /// Four digits, and more for a share that would be rounded to 0.
    private static func share(_ share: Double) -> [UInt8] {
        let scale = share < 1e-3 ? 1e9 : 1e4
        return Array("\((share * scale).rounded() / scale)".utf8)
    }

    private static let newline = [UInt8(ascii: "\n")]
}
