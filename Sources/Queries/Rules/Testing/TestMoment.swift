import LogModel
import LokiAPI

extension TestTime {
    static func moment(_ text: String) -> Timestamp? { TimeText.rfc3339(text) }
}
