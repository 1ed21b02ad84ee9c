import Glibc
import LogModel
import LogParsing

/// Finding files that were created and rotated between two scans, while the agent was blocked or stopped. No glob names them.
///
/// Every file with a modification time after ``FileMemory/horizon`` that was read has an entry. So one without is unread.
/// It is shipped only if it appeared during a gap in watching, or with a rotation of the path that it is named after.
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
            if file.rotatedAt != nil && !file.isTraced { trace(file) }
            if let real = file.linkTarget {
                all.insert(Lookout(folder: Rotation.folder(real), word: Glob.escaped(Rotation.name(real)), name: file.name))
            }
        }
        for (name, folder) in archives { all.insert(Lookout(folder: folder, word: Glob.escaped(Rotation.name(name)), name: name)) }
        let folders = Dictionary(grouping: all, by: \.folder)
        rotationSeenAt = rotationSeenAt.filter { now - $0.value < 10 * Self.rotationNanoseconds }
        if copyEnds.count > 1000 { copyEnds = [:] }
        examined = examined.filter { folders[$0.key] != nil }
        for (folder, lookouts) in folders where !flow.isOver {
            var info = stat()
            guard stat(folder, &info) == 0 else { continue }
            let state = (modified: info.modified, lookouts: Set(lookouts))
            if let before = examined[folder], before == state { continue }
            guard let names = names(in: folder) else { continue }
            let isDecided = open(candidates(names, in: folder, lookouts, matched))
            // A change within the same tick of the file system's clock would go unnoticed.
            examined[folder] = isDecided && now - info.modified > 2 * Timestamp.nanosecondsPerSecond ? state : nil
        }
    }

    /// Finds out where an open file was rotated to.
    private func trace(_ file: TailedFile) {
        let path = file.currentPath
        noteRotation(to: path, of: file.name)
        guard file.info()?.st_nlink == 0 else { return }
        file.isTraced = true
        // It was removed under another name than rotation's, so it may have been copied (logrotate's `renamecopy`).
        guard file.identity.headCount > 0, !Rotation.areRelated(path, file.name) || Rotation.name(path) == Rotation.name(file.name),
            let (copy, _) = nearbyFile(namedAfter: file.name, near: file.name, where: { $1.holds(file.identity, nil) })
        else { return }
        noteRotation(to: copy, of: file.name)
    }

    /// Remembers how a file was rotated, and where to (logrotate's `olddir`): later ones are treated alike.
    func noteRotation(to path: String, of name: String) {
        let (folder, own) = (Nearby.realpath(Rotation.folder(path)), Rotation.name(name))
        if ![Rotation.folder(name), Rotation.folder(Nearby.realpath(name))].map(Nearby.realpath).contains(folder) {
            archives[name] = folder
        }
        guard !Rotation.earlierNames(of: Rotation.name(path)).contains(where: { $0 == (own, true) }),
            let shape = Rotation.shape(Rotation.name(path), from: own), !path.hasSuffix(".tmp")
        else { return }
        if rotatedShapes[name, default: []].insert(shape).inserted { examined = [:] }
    }

    /// The oldest come first, and a file before its compressed copy.
    private func candidates(_ names: [String], in folder: String, _ lookouts: [Lookout], _ matched: Set<FileNode>) -> [Candidate] {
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
        func paths(named earlier: String) -> [String] {
            lookouts.filter { fnmatch($0.word, earlier, options.includesHidden ? 0 : FNM_PERIOD) == 0 }.map {
                $0.name ?? Glob.join($0.folder == "." ? "" : $0.folder, earlier)
            }
        }
        // `app-1.log` may be another program's file, unless `app.log` is known to be rotated like that.
        for (path, shapes) in rotatedShapes where Rotation.shape(name, from: Rotation.name(path)).map(shapes.contains) == true {
            if paths(named: Rotation.name(path)).contains(path) { return path }
        }
        let earlier = Rotation.earlierNames(of: name).flatMap { earlier in
            paths(named: earlier.name).map { (path: $0, isCertain: earlier.isCertain) }
        }
        // What is rotated from an excluded file is excluded, too.
        if earlier.contains(where: { isExcluded($0.path) }) { return nil }
        let certain = earlier.filter(\.isCertain).map(\.path)
        if let existing = certain.last(where: { access($0, F_OK) == 0 }) { return existing }
        return certain.first.flatMap { isExcluded(Glob.join(Rotation.folder($0), name)) ? nil : $0 }
    }

    /// Whether a file without an entry can have been missed, rather than written under this name.
    private func canBeMissed(_ view: FileView, _ name: String) -> Bool {
        let rotation = files.contains { !$0.isClosed && $0.name == name && $0.readOffset == 0 } ? now : rotationSeenAt[name] ?? 0
        return view.info.changed <= max(gapEndedAt.saturatingAdd(.nanosecondsPerSecond), rotation.saturatingAdd(Self.rotationNanoseconds))
    }

    /// The longest that a rotation takes, with compression.
    static let rotationNanoseconds = 60 * Timestamp.nanosecondsPerSecond

    /// Returns false if some must be examined again.
    private func open(_ candidates: [Candidate]) -> Bool {
        var isDecided = true
        var closed: KnownFiles?
        for candidate in candidates {
            guard let labels = target(of: candidate.name)?.labels else { continue }
            if files.contains(where: { !$0.isClosed && $0.identity.isSameInode(candidate.info) }) { continue }
            guard let view = view(at: candidate.path) else {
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
            if past.contains(where: \.wasSkipped) || past.isEmpty && !canBeMissed(view, candidate.name) {
                memory.skip(view, path: candidate.path, name: candidate.name, now: now)
                continue
            }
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
        let related = files.filter {
            !$0.isClosed && ($0.root == root || view.isPacked && $0.rotatedAt != nil) && Rotation.folder($0.name) == folder
        }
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
            if view.isPacked && file.rotatedAt != nil { return true }
            let node = FileNode(view.info)
            // It is compared again at every scan until the original is rotated.
            if copyEnds[node]?.changed != view.info.changed { copyEnds[node] = (view.info.changed, view.end) }
            guard let end = copyEnds[node]?.end else { return false }
            return FileTail(FileView.read(file.descriptor, end.count, at: end.end - Int64(end.count)), end: end.end) == end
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
