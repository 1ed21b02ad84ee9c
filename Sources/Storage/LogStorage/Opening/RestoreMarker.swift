import ObjectStores

/// The directory in which `sigyn restore` assembles a store.
public enum RestoreMarker {
    public static let name = "restore.part"

    /// Returns whether the directory has an interrupted restore: the catalog is the last file to take its place.
    static func isUnfinished(in directory: String) -> Bool {
        SystemDisk().exists(directory + "/" + name) && !SystemDisk().exists(directory + "/catalog.sqlite")
    }
}
