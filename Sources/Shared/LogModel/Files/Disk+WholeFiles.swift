/// Small files that are complete or absent, whenever the power fails.
extension Disk {
    /// Writes beside the file, syncs, renames, syncs the folder.
    public func writeWhole(_ bytes: [UInt8], to path: String) throws(DiskError) {
        let temporary = path + ".new"
        // What an earlier run left there; where it cannot go, creating says why.
        try? remove(temporary)
        do throws(DiskError) {
            let file = try create(temporary)
            try file.append(bytes)
            try file.sync()
            try rename(temporary, to: path)
        } catch {
            try? remove(temporary)
            throw error
        }
        try syncDirectory(String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)]))
    }

    /// Bytes of a file; nil when there is none.
    public func readWhole(_ path: String) throws(DiskError) -> [UInt8]? {
        do throws(DiskError) { return try open(path).readAll() } catch {
            if error.isNotFound { return nil }
            throw error
        }
    }
}
