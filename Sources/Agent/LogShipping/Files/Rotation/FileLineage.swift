import LogModel

/// Decides which closed files a file continues: itself under another name, or the original that it is a copy of.
struct FileLineage<Files: ObservedFileSystem> {
    let files: Files

    /// Above this size a gzip trailer is trusted, because comparing the last bytes means decompressing the whole file.
    private static var largeFileBytes: Int64 { 1 << 20 }

    /// The entries that a file continues; none if it is new.
    ///
    /// - Parameter name: the followed path that it was rotated from, if that is known.
    func past(of file: Files.File, at path: String, _ closed: KnownFiles, name: String? = nil) -> [Positions.Entry] {
        let (same, related) = closed.candidates(file, path, name: name)
        // Whatever its name, a compressed file may be the copy of a neighbour.
        let neighbours = file.isPacked ? closed.neighbours(of: name ?? path, file).filter { !related.contains($0) } : []
        let own = same.filter { $0.identity.headCount > 0 && file.holds($0.identity, $0.tail) }
        let whole = own + (related + neighbours).filter { isWholeCopy(file, at: path, of: $0) }
        if !whole.isEmpty { return whole }
        let short = related.filter { path != $0.name && isShortCopy(file, at: path, of: $0) }
        // An empty file is known only by its inode, which may have been reused, so its entry comes last.
        return short.isEmpty ? same.filter { $0.identity.headCount == 0 && Rotation.areRelated($0.name, name ?? path) } : short
    }

    /// The copy that rotation has made of a file that was truncated or compressed.
    func copy(of entry: Positions.Entry) -> (String, Files.File)? {
        files.nearbyFile(namedAfter: entry.name, near: entry.path) { path, file in
            !entry.identity.isSame(as: file) && isWholeCopy(file, at: path, of: entry)
        }
    }

    /// Whether a large gzip file begins like, and is as long as, a file that was read to its end.
    func isCompressedAfterReading(_ file: Files.File, at path: String, _ closed: KnownFiles) -> Bool {
        guard let length = file.gzipLength else { return false }
        return closed.candidates(file, path).related.contains {
            $0.offset > Self.largeFileBytes && UInt32(truncatingIfNeeded: $0.offset) == length && $0.identity.matches(head: file.head)
        }
    }

    private func isWholeCopy(_ file: Files.File, at path: String, of entry: Positions.Entry) -> Bool {
        entry.identity.matches(head: file.head) && mayBeCopy(file, at: path, of: entry) && file.holds(entry.identity, entry.tail)
    }

    /// With `copytruncate`, lines that are written between the copy and the truncation may be read, but are not in the copy.
    private func isShortCopy(_ file: Files.File, at path: String, of entry: Positions.Entry) -> Bool {
        guard entry.identity.mayContinue(head: file.head), let lastRead = entry.marks.marks.last?.time,
            file.modified <= lastRead.saturatingAdd(.nanosecondsPerSecond), mayBeCopy(file, at: path, of: entry),
            file.isShorter(than: max(entry.tail?.end ?? 0, Int64(entry.identity.headCount)))
        else { return false }
        return copy(of: entry) == nil
    }

    /// Only a file that was truncated or removed has copies. Otherwise, files with the same text are different files.
    private func mayBeCopy(_ file: Files.File, at path: String, of entry: Positions.Entry) -> Bool {
        guard entry.identity.headCount > 0, entry.offset > 0 || !entry.marks.marks.isEmpty else { return false }
        if let original = files.file(at: entry.path), entry.identity.isSame(as: original) {
            return !original.holds(entry.identity, entry.tail)
        }
        if file.isPacked { return entry.packedBytes == nil }
        // Copied and removed, as by a move to another file system.
        return path != entry.name && Rotation.isCertain(Rotation.name(path), rotatedFrom: Rotation.name(entry.name))
    }
}
