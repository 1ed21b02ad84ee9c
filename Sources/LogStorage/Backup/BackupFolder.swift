import LogCatalog
import LogModel
import ObjectStores

/// Where backups of one store lie: segments once, and for each backup the catalog and the log of that moment.
///
///     backup/sigyn-backup                                    what the folder is, as text
///     backup/segments/0000000000000042.seg                   as in the data folder
///     backup/states/20261218T052000Z/catalog.sqlite, wal/…   one for each backup; a name that ends in `.part` is one that was cut off
struct BackupFolder {
    static let marker = "sigyn-backup"
    private static let markerText = "A backup of a Sigyn data folder. `sigyn restore` reads it, `sigyn backup` adds to it.\n"
    static let unfinished = ".part"

    let path: String
    let disk = SystemDisk()

    var segments: String { path + "/segments" }
    var states: String { path + "/states" }

    func state(_ name: String) -> String { states + "/" + name }

    /// Names of the backups, oldest first.
    func names() throws(DiskError) -> [String] { try disk.list(states).filter { !$0.hasSuffix(Self.unfinished) }.sorted() }

    struct Stored {
        var name: String
        var lineage: BackupLineage
    }

    /// Reads the catalogs of all complete backups, oldest first.
    func backups() throws -> [Stored] {
        try names().map { name in
            do { return Stored(name: name, lineage: try BackupLineage(directory: state(name))) } catch {
                throw StorageError(
                    .corrupt, "cannot read backup \(name), so it is not replaced: use a new directory, or remove \(state(name)) (\(error))")
            }
        }
    }

    /// Deletes the old backups that the newest one supersedes, then the segments that no remaining backup needs.
    ///
    /// - Returns: the backups beyond `keeping` that stay.
    func prune(keeping: Int) throws -> [String] {
        let all = try backups()
        // The newest backup supersedes an unbroken chain of predecessors.
        let chainStart = all.indices.dropFirst().last { all[$0].lineage.relation(to: all[$0 - 1].lineage) != .successor } ?? 0
        let old = all.dropLast(keeping).map(\.name)
        let superseded = old.dropFirst(chainStart)
        for name in superseded {
            // In one step it is no backup any more.
            try disk.rename(state(name), to: state(name + Self.unfinished))
            Self.remove(state(name + Self.unfinished), disk)
        }
        try disk.syncDirectory(states)
        let needed = Set(all.filter { !superseded.contains($0.name) }.flatMap { $0.lineage.state.segments.map(\.objectName) })
        for name in try disk.list(segments) where !needed.contains("segments/" + name) { try disk.remove(segments + "/" + name) }
        return Array(old.prefix(chainStart))
    }

    /// Makes the folder, or finds that it is one.
    func prepare() throws(StorageError) {
        do throws(DiskError) {
            try disk.makeDirectory(path)
            if !(try disk.list(path)).contains(Self.marker) {
                guard try disk.list(path).isEmpty else {
                    throw DiskError("back up into", path, 39)
                }
                let file = try disk.create(path + "/" + Self.marker)
                try file.append(Array(Self.markerText.utf8))
                try file.sync()
            }
            try disk.makeDirectory(segments)
            try disk.makeDirectory(states)
            try disk.syncDirectory(path)
        } catch { throw StorageError(.cannotOpen, "\(error); a backup wants a folder of its own") }
    }

    /// A folder and what is in it, as far as that goes: what stays is cut off, and found the next time.
    static func remove(_ folder: String, _ disk: SystemDisk) {
        for name in (try? disk.list(folder)) ?? [] {
            let path = folder + "/" + name
            do throws(DiskError) { try disk.remove(path) } catch { remove(path, disk) }
        }
        try? disk.removeDirectory(folder)
    }
}
