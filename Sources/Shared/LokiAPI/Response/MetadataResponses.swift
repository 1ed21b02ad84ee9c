import LogModel

/// Answers of the routes that list what is there.
public enum MetadataResponses {
    public static let buildInfoContentType = "application/json"

    /// `/labels` and `/label/{name}/values`, in byte order. Loki leaves `data` out when there is nothing.
    public static func labels(_ texts: ByteTexts) -> ListResponse {
        let order = texts.sorted()
        return ListResponse(count: order.count, omitsEmptyData: true) { JSONText.append(string: texts.string(order[$0]), to: &$1) }
    }

    /// `/series`: one object per stream.
    public static func series(_ streams: [Labels]) -> ListResponse {
        ListResponse(count: streams.count, omitsEmptyData: false) { JSONText.append(labels: streams[$0], to: &$1) }
    }

    /// `/index/stats`: a bare object.
    public static func indexStats(streams: Int, chunks: Int, bytes: Int, entries: Int) -> [UInt8] {
        var object = JSONObject()
        object.int("streams", streams)
        object.int("chunks", chunks)
        object.int("bytes", bytes)
        object.int("entries", entries)
        return object.closed + [UInt8(ascii: "\n")]
    }

    /// `/status/buildinfo`. Grafana decides by `version` what to offer: at least 3.2 for its log explorer.
    public static func buildInfo(version: String, revision: String = "") -> [UInt8] {
        var object = JSONObject()
        object.string("version", version)
        object.string("revision", revision)
        object.string("branch", "")
        object.string("buildUser", "")
        object.string("buildDate", "")
        object.string("goVersion", "")
        return object.closed + [UInt8(ascii: "\n")]
    }
}
