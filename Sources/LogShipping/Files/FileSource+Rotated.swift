import Glibc
import LogModel
import LogParsing

/// Finding files that were created and rotated between two scans, while the agent was blocked or stopped. No glob names them.
///
/// Every file with a modification time after ``FileMemory/horizon`` that was read has an entry. So one without is unread.
extension FileSource {
    /// A directory in which rotated files may appear.
    struct Lookout: Hashable {
        var folder: String
        /// A glob of their names before rotation.
        var word: String
        /// Their `filename`, if that is not in `folder`.
        var name: String?
    }

    private struct Candidate {
        var path: String
        var name: String
        var info: stat
    }

    /// - Parameter matched: the files that globs name.
    func openRotated(_ lookouts: Set<Lookout>, matched: Set<FileNode>) {
        var all = lookouts
        for file in files where !file.isClosed {
            if file.rotatedAt != nil { noteRotation(to: file.currentPath, of: file.name) }
            if let real = file.linkTarget {
                all.insert(Lookout(folder: Rotation.folder(real), word: Glob.escaped(Rotation.name(real)), name: file.name))
            }
        }
        for (name, folder) in archives { all.insert(Lookout(folder: folder, word: Glob.escaped(Rotation.name(name)), name: name)) }
        let folders = Dictionary(grouping: all, by: \.folder)
        examined = examined.filter { folders[$0.key] != nil }
        for (folder, lookouts) in folders where !flow.isOver {
            var info = stat()
            guard stat(folder, &info) == 0 else { continue }
            let state = (modified: info.modified, lookouts: Set(lookouts))
            if let before = examined[folder], before == state { continue }
            let isDecided = open(candidates(in: folder, lookouts, matched))
            // A change within the same tick of the file system's clock would go unnoticed.
            examined[folder] = isDecided && now - info.modified > 2 * Timestamp.nanosecondsPerSecond ? state : nil
        }
    }

    /// Remembers how a file was rotated, and where to (logrotate's `olddir`): later ones are treated alike.
    func noteRotation(to path: String, of name: String) {
        let folder = Nearby.realpath(Rotation.folder(path))
        if ![Rotation.folder(name), Rotation.folder(Nearby.realpath(name))].map(Nearby.realpath).contains(folder) {
            archives[name] = folder
        }
        if Rotation.earlierNames(of: Rotation.name(path)).last?.isCertain == false,
            rotatedShapes[name, default: []].insert(Rotation.shape(Rotation.name(path))).inserted
        {
            examined[Rotation.folder(path)] = nil
        }
    }

    /// The oldest come first, and a file before its compressed copy.
    private func candidates(in folder: String, _ lookouts: [Lookout], _ matched: Set<FileNode>) -> [Candidate] {
        let names: [String]
        do { names = try FolderNames.list(folder) } catch { return [] }
        var found: [Candidate] = []
        for name in names {
            guard let origin = origin(of: name, lookouts) else { continue }
            var candidate = Candidate(path: Glob.join(folder == "." ? "" : folder, name), name: origin, info: stat())
            guard stat(candidate.path, &candidate.info) == 0, candidate.info.st_mode & S_IFMT == S_IFREG, candidate.info.st_size > 0,
                !matched.contains(FileNode(candidate.info)), !isTooOld(candidate.info),
                isFirstScan || candidate.info.st_mtim.tv_sec >= memory.horizon - 1
            else { continue }
            found.append(candidate)
        }
        return found.sorted { ($0.info.modified, $0.path.count) < ($1.info.modified, $1.path.count) }
    }

    /// The followed path that a file was rotated from.
    private func origin(of name: String, _ lookouts: [Lookout]) -> String? {
        for (earlier, isCertain) in Rotation.earlierNames(of: name) {
            for lookout in lookouts where fnmatch(lookout.word, earlier, FNM_PERIOD) == 0 {
                let path = lookout.name ?? Glob.join(lookout.folder == "." ? "" : lookout.folder, earlier)
                // `app.1.log` may be another program's file, unless `app.log` is known to be rotated like that.
                if isCertain || rotatedShapes[path]?.contains(Rotation.shape(name)) == true { return path }
            }
        }
        return nil
    }

    /// Returns false if some must be examined again.
    private func open(_ candidates: [Candidate]) -> Bool {
        var isDecided = true
        var closed: KnownFiles?
        for candidate in candidates {
            guard let labels = target(of: candidate.name)?.labels else { continue }
            if files.contains(where: { !$0.isClosed && $0.identity.isSameInode(candidate.info) }) { continue }
            let view: FileView
            do throws(FileFailure) { view = try FileView(candidate.path) } catch {
                if error.code != ENOENT { report(candidate.path, "cannot be opened: \(error.text)") }
                isDecided = false
                continue
            }
            if isFirstScan && view.info.modified < startedAt {
                memory.skip(view, path: candidate.path, name: candidate.name, now: now)
                continue
            }
            guard canDecide(view, rotatedFrom: candidate.name, &closed) else {
                isDecided = false
                continue
            }
            if files.contains(where: { !$0.isClosed && $0.identity.isSameInode(view.info) }) { continue }
            let known = closed ?? memory.closed
            closed = known
            if isCompressedAfterReading(view, candidate.path, known) { continue }
            let past = past(of: view, at: candidate.path, known, name: candidate.name)
            if memory.isRead(view, past) || past.isEmpty && isBinary(view, candidate.path) { continue }
            closed?.use(past)
            follow(view, at: candidate.path, name: candidate.name, labels: labels, after: past).rotatedAt = now
            // The file that has the name now is the newest.
            files =
                files.filter { $0.name != candidate.name || $0.rotatedAt != nil }
                + files.filter { $0.name == candidate.name && $0.rotatedAt == nil }
        }
        return isDecided
    }

    /// Returns false while rotation may still be at work on a file. Otherwise the entries of its predecessors are up to date afterwards.
    ///
    /// - Parameter closed: reset if those have changed.
    func canDecide(_ view: FileView, rotatedFrom name: String, _ closed: inout KnownFiles?) -> Bool {
        let (root, folder) = (Rotation.root(Rotation.name(name)), Rotation.folder(name))
        let related = files.filter { !$0.isClosed && $0.root == root && Rotation.folder($0.name) == folder }
        if isUnfinishedCopy(view, of: related) {
            if now - view.info.changed < 60 * Timestamp.nanosecondsPerSecond { hasUndecidedFile = true }
            return false
        }
        // Only now, so that a truncation cannot fall between this and the comparison above.
        for file in related where file.wasTruncated {
            emptied(file)
            closed = nil
        }
        return true
    }

    /// Whether a file is still being written or compressed, or repeats an open one that is about to be truncated or removed.
    private func isUnfinishedCopy(_ view: FileView, of related: [TailedFile]) -> Bool {
        if view.head.isEmpty || view.isPacked && abs(now - view.info.changed) < Timestamp.nanosecondsPerSecond { return true }
        return related.contains { file in
            guard file.unpacker == nil, FileView.read(file.descriptor, view.head.count, at: 0) == view.head else { return false }
            if view.isPacked { return file.rotatedAt != nil }
            let count = min(FileTail.bytesMax, Int(view.info.st_size))
            let start = Int64(view.info.st_size) - Int64(count)
            return FileView.read(file.descriptor, count, at: start) == FileView.read(view.descriptor, count, at: start)
        }
    }

    /// Avoids decompressing a large gzip file that begins like, and is as long as, a file that was read to its end.
    private func isCompressedAfterReading(_ view: FileView, _ path: String, _ known: KnownFiles) -> Bool {
        guard let length = view.gzipLength else { return false }
        return known.candidates(FileNode(view.info), path).related.contains {
            $0.offset > 1 << 20 && UInt32(truncatingIfNeeded: $0.offset) == length && $0.identity.matches(head: view.head)
        }
    }
}

extension stat {
    var modified: Timestamp { Self.time(st_mtim) }
    var changed: Timestamp { Self.time(st_ctim) }

    private static func time(_ time: timespec) -> Timestamp {
        Int64(max(0, time.tv_sec)).saturatingMultiply(by: .nanosecondsPerSecond).saturatingAdd(Int64(time.tv_nsec))
    }
}
