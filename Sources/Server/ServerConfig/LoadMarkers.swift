import Glibc
import LogModel
import Logging
import ObjectStores

/// Empty files in the data directory that name what this node has loaded, so that a restart does
/// not take a blank file or a missing directory for a deletion (docs/format/README.md).
public struct LoadMarkers: Sendable {
    public static let overrides = "overrides"

    private let directory: String

    public init(_ config: Config) { directory = config.storage.directory + "/loaded" }

    /// Empty before the first start, and for a user who cannot enter the data directory.
    public func names() throws(DiskError) -> [String] {
        access(directory, R_OK) == 0 ? try SystemDisk().list(directory) : []
    }

    public func contains(_ name: String) -> Bool { access(directory + "/" + name, F_OK) == 0 }

    public func set(_ name: String, to isLoaded: Bool, log: Logger) {
        guard contains(name) != isLoaded else { return }
        mkdir(directory, 0o755)
        let path = directory + "/" + name
        let status = isLoaded ? close(creat(path, 0o644)) : unlink(path)
        if status != 0 { log.warning("cannot update a marker file", metadata: ["path": "\(path)"]) }
    }
}
