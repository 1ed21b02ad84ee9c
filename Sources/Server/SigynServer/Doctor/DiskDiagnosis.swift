import LogModel
import ObjectStores
import Ruler
import ServerConfig

/// Compares the disk limits with the data directory's file system, and names what fills it. For `sigyn check`, `doctor` and every start.
struct DiskDiagnosis {
    let config: Config
    private let space: FileSystemSpace
    private let sharesCache: Bool
    private let disk = SystemDisk()

    private var directory: String { config.storage.directory }

    /// - Parameter space: replaces that of the file system.
    init(_ config: Config, space: FileSystemSpace? = nil) throws(DiskError) {
        self.config = config
        let existing = SystemDisk().nearestExisting(config.storage.directory)
        let isCached = !config.storage.store.isEmpty && config.s3.cacheSize > 0
        sharesCache = isCached && SystemDisk().isSameFileSystem(existing, SystemDisk().nearestExisting(config.cacheFolder))
        if let space { self.space = space } else { self.space = try FileSystemSpace(at: existing) }
    }

    /// Blocks on the disk.
    var findings: [Doctor.Finding] { [freeSpace, inodes, limits, separateCache].compactMap { $0 } }

    // MARK: - What fills the disk

    /// An entry of the data directory, or the cache.
    private struct Content {
        var name: String
        var bytes: Int
        var files: Int
    }

    private func contents() -> [Content] {
        // `doctor` reports a directory that cannot be read.
        var paths = ((try? disk.list(directory)) ?? []).map { (name: $0, path: directory + "/" + $0) }
        if sharesCache {
            paths.removeAll { disk.isSameFile($0.path, config.cacheFolder) }
            paths.append(("cache", config.cacheFolder))
        }
        return paths.map { name, path in
            let usage = disk.usage(of: path)
            return Content(name: disk.isDirectory(path) ? name + "/" : name, bytes: usage.bytes, files: usage.files)
        }
    }

    private var freeSpace: Doctor.Finding {
        let (free, reserve) = (space.freeBytes, config.storage.diskReserve)
        let text = "the data directory, \(directory), has \(MemoryPlan.text(free)) free"
        if free / 4 >= reserve { return Doctor.Finding(grade: .fine, text: text) }
        let own = contents().sorted { $0.bytes > $1.bytes }
        let others = max(0, space.sizeBytes - free - own.reduce(0) { $0 + $1.bytes })
        let sizes = own.prefix(4).filter { $0.bytes >= 1 << 20 }.map { "\($0.name) \(MemoryPlan.text($0.bytes))" }
        let usage = (sizes + ["other files on its file system \(MemoryPlan.text(others))"]).joined(separator: ", ")
        let remedies = own.prefix(2).filter { $0.bytes >= 1 << 20 }.compactMap { remedy(for: $0.name) }
        let advice = "in use: \(usage); " + (remedies + ["free disk space or enlarge the disk"]).joined(separator: ", or ")
        if free >= reserve { return Doctor.Finding(grade: .warning, text: "\(text); \(advice)") }
        if sharesCache, let cache = own.first(where: { $0.name == "cache/" }), cache.bytes >= reserve - free {
            return Doctor.Finding(
                grade: .warning, text: "\(text), less than storage.disk_reserve until the server shrinks its cache; \(advice)")
        }
        let effect = config.keepsLog ? "pushes are rejected" : "nothing is cached"
        return Doctor.Finding(grade: .wrong, text: "\(text), less than storage.disk_reserve: \(effect); \(advice)")
    }

    private func remedy(for name: String) -> String? {
        switch name {
        case "cache/": "lower s3.cache_size"
        case "segments/" where config.storage.store.isEmpty:
            (config.retention.sizeMax > 0 ? "lower retention.size_max" : "set retention.size_max")
                + (config.retention.period > 0 ? ", or shorten retention.period" : ", or set retention.period")
        case "ruler/": "repair the remote-write receiver, or lower ruler.queue_max"
        case "wal/": "look for `flush failed` in the server's log, or lower storage.head_max"
        default: nil
        }
    }

    private var inodes: Doctor.Finding? {
        guard space.freeInodes < 1000 else { return nil }
        let isExhausted = space.freeInodes < DiskPlan.floor(of: .push, reserveBytes: 0).inodes
        let largest = contents().sorted { $0.files > $1.files }.prefix(3).filter { $0.files > 1 }
        var text = "the file system of \(directory) has only \(plural(space.freeInodes, "inode")) left"
        if isExhausted && config.keepsLog { text += ": pushes are rejected" }
        if !largest.isEmpty { text += "; files: " + largest.map { "\($0.name) \($0.files)" }.joined(separator: ", ") }
        return Doctor.Finding(grade: isExhausted ? .wrong : .warning, text: text + "; delete unused files there (`du --inodes` finds them)")
    }

    // MARK: - Limits

    /// The limits of data that does not yield its space.
    private var firmLimits: [(name: String, bytes: Double)] {
        var limits = [("storage.disk_reserve", Double(config.storage.diskReserve))]
        if config.storage.store.isEmpty {
            let isTotal = config.retention.sizeMax > 0
            let bytes = isTotal ? config.retention.sizeMax : config.limits.maxStoredBytes
            limits.append((isTotal ? "retention.size_max" : "limits.max_stored_bytes", Double(bytes)))
            limits.append(("audit.size_max", Double(config.audit.sizeMax)))
        }
        if config.keepsLog { limits.append(("the WAL (storage.head_max)", Double(config.storage.headMax))) }
        return limits
    }

    private var yieldingLimits: [(name: String, bytes: Double)] {
        // An invalid receivers file is reported by its own check.
        let queues = ((try? [Receiver](config.ruler)) ?? []).count(where: \.hasDiskQueue)
        return [
            ("s3.cache_size", sharesCache ? Double(config.s3.cacheSize) : 0),
            ("ruler.queue_max", Double(queues) * Double(config.ruler.queueMax)),
        ]
    }

    private var limits: Doctor.Finding? {
        let firm = firmLimits.filter { $0.bytes > 0 }
        let all = firm + yieldingLimits.filter { $0.bytes > 0 }
        func sum(_ limits: [(name: String, bytes: Double)]) -> Double { limits.reduce(0) { $0 + $1.bytes } }
        if sum(all) <= Double(space.freeBytes) { return nil }
        let available = Double(space.freeBytes) + Double(contents().reduce(0) { $0 + $1.bytes })
        if sum(all) <= available { return nil }
        func size(_ bytes: Double) -> String { MemoryPlan.text(Int(min(bytes, 9e18))) }
        let isFirm = sum(firm) > available
        let listed = (isFirm ? firm : all).map { "\($0.name) \(size($0.bytes))" }.joined(separator: ", ")
        let effect = isFirm ? "the disk fills up before a limit applies" : "the cache and the remote-write queues stay below their limits"
        return Doctor.Finding(
            grade: .warning,
            text: "the limits do not fit the \(size(available)) that \(directory) can use (\(listed)): \(effect); "
                + "lower them, or enlarge the disk")
    }

    private var separateCache: Doctor.Finding? {
        guard !config.storage.store.isEmpty, config.s3.cacheSize > 0, !sharesCache else { return nil }
        let folder = config.cacheFolder
        guard let free = try? disk.freeBytes(disk.nearestExisting(folder)), free < config.s3.cacheSize else { return nil }
        let available = free + disk.usage(of: folder).bytes
        guard available < config.s3.cacheSize else { return nil }
        let text = "s3.cache_size does not fit the \(MemoryPlan.text(available)) that \(folder) can use: lower it, or enlarge that disk"
        return Doctor.Finding(grade: .warning, text: text)
    }
}
