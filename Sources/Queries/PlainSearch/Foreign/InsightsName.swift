/// The fields that CloudWatch Logs Insights adds to a line, and their names here.
enum InsightsName {
    static let line = "@message"
    static let times = ["@timestamp", "@ingestionTime"]

    /// The metadata that logship sets in their place.
    static let labels = [
        "@logStream": "log_stream", "@log": "log_group", "@requestId": "request_id",
        "@duration": "duration_ms", "@billedDuration": "billed_duration_ms",
        "@initDuration": "init_duration_ms",
    ]
    /// What precedes their milliseconds in Lambda's REPORT lines.
    static let reportLabels = [
        "@duration": "Duration", "@billedDuration": "Billed Duration",
        "@initDuration": "Init Duration",
    ]
    /// These are bytes in Logs Insights, so their metadata cannot take their place.
    static let sizes = ["@memorySize": "memory_size_mb", "@maxMemoryUsed": "max_memory_used_mb"]
}
