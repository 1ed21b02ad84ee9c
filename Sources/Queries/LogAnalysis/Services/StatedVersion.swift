import LineStages
import LogEngine
import LogModel
import LogQL
import LogScan

/// The version that a service states with its ordinary lines.
struct StatedVersion {
    private static let sampleLines = 20
    /// Only the time directly before a service's last line is read.
    private static let sampleTime = 10 * ServiceGrid.minute

    let version: String
    /// The label, metadata or field that has it.
    let field: String
    let needsParser: Bool

    static func latest(
        of services: [(id: ServiceID, lastLine: Timestamp)], oldest: Timestamp,
        _ context: QueryContext
    ) async throws(QueryError) -> [ServiceID: StatedVersion] {
        let own = services.filter { $0.id.kind == .service && $0.lastLine > oldest }
        let requests = own.map { id, lastLine in
            let time = TimeRange(
                first: max(oldest, lastLine.saturatingSubtract(sampleTime)), last: lastLine)
            return LogQueryRequest(
                query: LogQuery(matchers: id.matchers), time: time, limit: sampleLines)
        }
        var found: [ServiceID: StatedVersion] = [:]
        try await context.forEachResult(of: requests) { found[own[$0].id] = StatedVersion(in: $1) }
        return found
    }

    private init?(in sample: [TailLine]) {
        let stated = sample.compactMap { line in
            line.applicationVersion.map { (line: line, version: $0) }
        }
        guard ApplicationVersion.areStated(stated.map(\.version), amongLines: sample.count),
            let (line, version) = stated.max(by: { $0.line.entry.time < $1.line.entry.time })
        else { return nil }
        let label = ApplicationVersion.labels.first { line.value(of: $0) == version }
        let text = String(decoding: line.entry.line, as: UTF8.self)
        let nested = text.contains(#""service":{"#) || text.contains("service.version")
        self.version = version
        needsParser = label == nil
        field =
            label ?? ApplicationVersion.labels.first { nested || text.contains($0) } ?? "version"
    }
}
