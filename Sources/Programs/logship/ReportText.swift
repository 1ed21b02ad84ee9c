import LogModel
import LogParsing
import LogShipping

/// What became of a file, in a sentence and as JSON.
enum ReportText {
    static func sentence(_ report: Backfill.Report) -> String {
        var text = "\(report.path): \(report.lines) lines, \(report.records) records, \(report.records - report.unparsed) parsed"
        for (reason, count) in report.dropped.sorted(by: { $0.key < $1.key }) { text += ", \(count) dropped (\(reason))" }
        if let detected = report.detected { text += "; detected \(detected.summary)" }
        let inputTime = report.path == "-" ? "the time of stdin" : "the file's modification time"
        if let untimed = report.untimed.summary(inputTime: inputTime) { text += "; \(untimed)" }
        if let failure = report.failure { text += "; \(failure)" }
        return text
    }

    static func json(_ report: Backfill.Report) -> String {
        let dropped = report.dropped.sorted { $0.key < $1.key }.map { "\"\($0.key)\":\($0.value)" }.joined(separator: ",")
        var text = "{\"file\":\(JSONValue.text(report.path).text),\"lines\":\(report.lines),\"records\":\(report.records),"
        text += "\"parsed\":\(report.records - report.unparsed),\"dropped\":{\(dropped)}"
        if report.untimed.total > 0 { text += ",\"without_time\":\(report.untimed.total)" }
        if let failure = report.failure { text += ",\"failure\":\(JSONValue.text(failure).text)" }
        return text + "}"
    }
}
