import Glibc
import LogModel

/// The setting `service_names`.
package enum ServiceNaming: String, CaseIterable, Sendable {
    /// The server chooses among the labels.
    case labels
    case programs
    /// As before, and `programs` in a new installation. A package may then replace its
    /// configuration file without renaming anything.
    case auto

    private static let fileName = "service-names.json"
    private static let positionSuffixes = [".positions.json", ".journal.json", ".containers.json"]

    /// Returns whether services are named after programs.
    ///
    /// - Parameter records: saves the decision, before any source writes its positions.
    func namesPrograms(stateFolder: String, on disk: any Disk, records: Bool) throws(DiskError)
        -> Bool
    {
        guard self == .auto else { return self == .programs }
        if !records && access(stateFolder, F_OK) != 0 && errno == ENOENT { return true }
        let files = try disk.list(stateFolder)
        if files.contains(Self.fileName) { return true }
        if files.contains(where: { Self.positionSuffixes.contains(where: $0.hasSuffix) }) {
            return false
        }
        if records {
            try disk.writeWhole(
                StateFile.bytes(version: 1, []), to: "\(stateFolder)/\(Self.fileName)")
        }
        return true
    }
}
