import Glibc
import LogCatalog
import LogModel
import ObjectStores

/// One instance of a store. A store and its restored or copied data directory have the same store
/// id, but are different writers.
public struct BackupWriter: Hashable, Codable, Sendable, CustomStringConvertible {
    private enum CodingKeys: String, CodingKey {
        case id = "writer"
        case machine, directory
    }

    /// Stays the same across restarts, and wherever the data directory is mounted.
    public var id: String
    /// The host name and boot id.
    var machine: String
    /// The absolute path of a single node's data directory; empty for a cluster.
    public var directory: String

    /// A single node.
    public init(directory: String, rules: RuleState) {
        var info = stat()
        let inode = stat(directory, &info) == 0 ? info.st_ino : 0
        id = "\(inode)/\(rules.restoreID)"
        machine = Self.thisMachine
        let resolved = realpath(directory, nil)
        defer { free(resolved) }
        self.directory = resolved.map { String(cString: $0) } ?? directory
    }

    /// A cluster.
    public init(prefix: String, rules: RuleState) {
        self.init(id: "\(prefix)/\(rules.restoreID)", machine: "", directory: "")
    }

    init(id: String, machine: String, directory: String) {
        self.id = id
        self.machine = machine
        self.directory = directory
    }

    public var description: String {
        guard directory.isEmpty else { return "\(directory) on \(machine.prefix { $0 != "/" })" }
        return "the cluster in \(id[..<(id.lastIndex(of: "/") ?? id.endIndex)])"
    }

    /// Returns whether it is a cluster with this `storage.store`.
    public func isCluster(in prefix: String) -> Bool {
        directory.isEmpty && id[..<(id.lastIndex(of: "/") ?? id.endIndex)] == prefix
    }

    /// What this machine knows about a writer.
    public enum Presence: Sendable {
        case running
        /// Its data directory is on this machine, and no server uses it.
        case stopped
        /// Its data directory was on this machine, and has been removed or replaced.
        case gone
        case unknown
    }

    /// Blocks.
    public var presence: Presence {
        if directory.isEmpty { return .unknown }
        let catalog = directory + "/catalog.sqlite"
        let absent: Presence = machine == Self.thisMachine ? .gone : .unknown
        guard access(catalog, F_OK) == 0 else { return errno == ENOENT ? absent : .unknown }
        do {
            let rules = try SQLiteCatalog.readRules(path: catalog)
            guard BackupWriter(directory: directory, rules: rules).id == id else { return absent }
            guard let lock = try FileLock(directory + "/lock") else { return .running }
            lock.unlock()
            return .stopped
        } catch {
            // Another user's directory, or a corrupt catalog, proves nothing.
            return .unknown
        }
    }

    private static let thisMachine: String = {
        ["hostname", "random/boot_id"].map { name in
            var text = [UInt8](repeating: 0, count: 256)
            let descriptor = open("/proc/sys/kernel/" + name, O_RDONLY | O_CLOEXEC)
            defer { close(descriptor) }
            // A machine that cannot be identified equals no other.
            guard read(descriptor, &text, text.count) > 0 else {
                return "\(UInt64.random(in: 0 ... .max))"
            }
            return String(decoding: text.prefix { $0 > 0x20 }, as: UTF8.self)
        }.joined(separator: "/")
    }()
}
