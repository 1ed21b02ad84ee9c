import LogModel
import LogParsing
import LokiAPI

/// A record as one line of JSON, for people and tests:
/// `{"time":"1782900001000000000","labels":{…},"line":"…","metadata":{…}}`
public enum RecordText {
    public static func json(_ record: Record) -> String {
        var object = JSONObject(escaping: .minimal)
        object.string("time", "\(record.time)")
        object.labels("labels", record.labels.labels)
        object.string("line", String(decoding: record.line, as: UTF8.self))
        object.labels("metadata", record.metadata.labels)
        return String(decoding: object.closed, as: UTF8.self)
    }
}
