import LogCatalog
import LogModel
import Logging
import Synchronization

/// The self-alert reports of this node that a shared catalog lacks (docs/format/rules.md). An outage of the catalog is a common cause of
/// self-alerts, and of restarts. All calls block, and log their failures: an alert is sent whether or not it can be stored.
final class SelfAlertFile: Sendable {
    private struct Content: Codable {
        let reports: [String: String]
    }

    private static let version = 1

    private let disk: any Disk
    private let path: String
    private let log: Logger
    private let state = Mutex((written: [String: String](), isFailing: false))

    init(disk: any Disk, directory: String, log: Logger) {
        self.disk = disk
        self.log = log
        path = directory + "/self-alerts.json"
    }

    /// Returns the reports by tenant.
    func read() -> [String: String] {
        do {
            guard let bytes = try disk.readWhole(path) else { return [:] }
            let reports = try ChecksummedJSON.decode(Content.self, version: Self.version, from: bytes).reports
            state.withLock { $0.written = reports }
            return reports
        } catch {
            log.error("cannot read the self-alert file", metadata: ["file": "\(path)", "error": "\(error)"])
            return [:]
        }
    }

    /// Replaces the content; without reports there is no file.
    func write(_ reports: [String: String]) {
        if state.withLock({ $0.written }) == reports { return }
        let bytes = ChecksummedJSON.encode(Content(reports: reports), version: Self.version)
        do throws(DiskError) {
            if reports.isEmpty { try disk.remove(path) } else { try disk.writeWhole(bytes, to: path) }
        } catch {
            if !(reports.isEmpty && error.isNotFound) {
                if state.withLock({ exchange(&$0.isFailing, with: true) }) { return }
                log.warning("cannot write the self-alert file, retrying", metadata: ["file": "\(path)", "error": "\(error)"])
                return
            }
        }
        state.withLock { $0 = (reports, false) }
    }
}
