import LogModel
import LokiAPI

extension LogRow {
    /// A shorter line has been rewritten by the query.
    private static let recordBytesMin = 100

    /// The service and the line; for a record of an AWS access log, its time, method, path and status instead of the line.
    func summary(time: TimeOutput) -> [UInt8] {
        let service = labels["service_name"].flatMap { $0 == "unknown_service" ? nil : $0 + "  " } ?? ""
        let request = ["method", "path", "status"].compactMap { entry.structuredMetadata[$0] }
        guard request.count == 3, labels["job"]?.hasPrefix("aws_") == true, entry.line.count >= Self.recordBytesMin else {
            return Array(service.utf8) + entry.line
        }
        return Array((service + time.milliseconds(entry.time) + "  " + request.joined(separator: " ")).utf8)
    }
}
