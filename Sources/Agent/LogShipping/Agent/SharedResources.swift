import LogModel
import ObjectStores
import Synchronization

/// Something that outlives a reload of the configuration: a socket, a lock, a buffer, a half-read line.
protocol SharedResource: AnyObject, Sendable {
    /// Called when no configuration uses it any more.
    func close()
}

extension FileLock: SharedResource {
    func close() { unlock() }
}

/// One agent's claims on the resources of its process. A resource stays open as long as any agent claims it.
final class SharedResources: Sendable {
    private final class Pool: Sendable {
        let open = Mutex<[String: (resource: any SharedResource, claims: Int)]>([:])
    }

    static let lockedText = "is in use by another logship"

    private let pool: Pool
    private let claimed = Mutex<Set<String>>([])

    /// - Parameter other: the claims of the agent that is being replaced.
    init(sharing other: SharedResources? = nil) { pool = other?.pool ?? Pool() }

    /// Returns the resource of that name, and opens it if no agent has.
    func claim<Resource: SharedResource>(_ name: String, open: () throws -> Resource) throws -> Resource {
        guard !claimed.withLock({ $0.contains(name) }) else { throw ConfigError("\(name) is used twice in the configuration") }
        let existing = pool.open.withLock { $0[name]?.resource }
        guard let resource = try (existing ?? open()) as? Resource else { throw ConfigError("\(name) is in use for another purpose") }
        pool.open.withLock { $0[name] = (resource, ($0[name]?.claims ?? 0) + 1) }
        claimed.withLock { _ = $0.insert(name) }
        return resource
    }

    /// Creates a directory, and locks it against other processes.
    func lock(directory: String, _ role: String, on disk: any Disk) throws {
        try disk.makeDirectory(directory)
        // Other disks exist only within this process.
        guard disk is SystemDisk else { return }
        let path = Nearby.realpath(directory) + "/lock"
        if claimed.withLock({ $0.contains(path) }) { return }
        _ = try claim(path) { () throws -> FileLock in
            guard let lock = try FileLock(path) else {
                throw ConfigError("\(role) \(directory) \(Self.lockedText): stop it, or choose another directory")
            }
            return lock
        }
    }

    func release() {
        for name in claimed.withLock({ exchange(&$0, with: []) }) {
            let unused = pool.open.withLock { open -> (any SharedResource)? in
                open[name]?.claims -= 1
                return open[name]?.claims == 0 ? open.removeValue(forKey: name)?.resource : nil
            }
            unused?.close()
        }
    }
}
