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

    private static let newline = [UInt8(ascii: "\n")]
}
