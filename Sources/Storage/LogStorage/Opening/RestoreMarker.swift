import LogModel
import ObjectStores

/// What shows that `sigyn restore` has not finished with a data directory.
public enum RestoreMarker {
    /// The directory in which a store is assembled.
    public static let name = "restore.part"
    /// An empty file that exists while lines may be stored both masked and unmasked.
    public static let undoName = "undo.part"

    /// Throws if the directory has an interrupted restore: the catalog is the last file to take its place.
    public static func verifyFinished(in directory: String) throws(StorageError) {
        let exists = { SystemDisk().exists(directory + "/" + $0) }
        guard exists(undoName) || (exists(name) && !exists("catalog.sqlite")) else { return }
        let marker = exists(undoName) ? undoName : name
        throw StorageError(
            .cannotOpen,
            "`sigyn restore` into \(directory) is unfinished: run it again, or remove \(marker) to start without it"
        )
    }

    public static func setUndoing(_ isUndoing: Bool, in directory: String) throws(DiskError) {
        let disk = SystemDisk()
        let path = directory + "/" + undoName
        if disk.exists(path) == isUndoing { return }
        if isUndoing { try disk.create(path).sync() } else { try disk.remove(path) }
        try disk.syncDirectory(directory)
    }
}
