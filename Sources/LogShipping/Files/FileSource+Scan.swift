import Glibc
import LogModel
import LogParsing
import ObjectStores

/// Finding files, and knowing them again.
extension FileSource {
    /// A new file whose text is so far that of an open one: a copy that rotation makes before it empties that one, or a file of its own.
    struct Suspect {
        var size: Int64
        var quietSince: Timestamp
    }

    /// A copy is made and its original emptied without a pause between; a file that only looks like one is read after so long.
    private static let suspicionNanoseconds = Timestamp.nanosecondsPerSecond

    /// Looks at the globs: new files are opened, renamed ones noticed.
    func scan() {
        (isBlind, hasUndecidedFile) = (false, false)
        var open: [FileNode: TailedFile] = [:]
        for file in files where !file.isClosed { open[file.identity.node] = file }
        var (matched, lookouts, folders) = (Set<FileNode>(), Set<Lookout>(), Set<String>())
        var new: [(path: String, info: stat, labels: Fields)] = []
        if let folder = discovery.folder { _ = watch.watch(folder: folder) }
        for target in targets {
            let found = Glob.expand(target.paths, except: target.exclude + options.exclude, includesHidden: options.includesHidden)
            for (folder, reason) in found.failures { report(folder, "cannot be read: \(reason)") }
            for folder in found.folders where folders.insert(folder).inserted && !watch.watch(folder: folder) { isBlind = true }
            guard let labels = target.labels else {
                for path in found.paths { pin(path, target) }
                continue
            }
            for leaf in found.leaves { lookouts.insert(Lookout(folder: leaf.folder, word: leaf.word)) }
            for path in found.paths {
                var info = stat()
                // Two links, or two targets, may lead to one file.
                guard stat(path, &info) == 0, matched.insert(FileNode(info)).inserted else { continue }
                guard let file = open[FileNode(info)] else {
                    new.append((path, info, labels))
                    continue
                }
                if !leads(file.path, to: file) { file.path = path }
                if file.targetLabels != labels { (file.targetLabels, file.labels) = (labels, self.labels(labels, file.name)) }
            }
        }
        for file in files where !file.isClosed {
            if matched.contains(file.identity.node) {
                file.rotatedAt = nil
            } else if file.rotatedAt == nil {
                (file.rotatedAt, isIdle) = (now, false)
                rotationSeenAt[file.name] = now
                // It is where it was, so its target is gone.
                if file.path == file.name && leads(file.path, to: file) && target(of: file.name)?.labels == nil { close(file) }
            }
        }
        // Behind a link the next file comes in a folder that nobody watches.
        if files.contains(where: { !$0.isClosed && $0.rotatedAt != nil }) { isBlind = true }
        suspects = suspects.filter { suspect in new.contains { FileNode($0.info) == suspect.key } }
        finished = finished.filter { matched.contains($0.key) }
        memory.matched = matched
        var closed: KnownFiles?
        for (path, info, labels) in new where !flow.isOver && !isTooOld(info) {
            if finished[FileNode(info)] == info.changed { continue }
            if let view = view(at: path) { self.open(view, path, labels, &closed) }
        }
        releasePinned()
        openRotated(lookouts, matched: matched)
        if discovery.isSettled { isFirstScan = false }
        metrics.set("logship_open_files", [("source", name)], Double(files.count))
    }

    private func leads(_ path: String, to file: TailedFile) -> Bool {
        var info = stat()
        return stat(path, &info) == 0 && file.identity.isSameInode(info)
    }

    func isTooOld(_ info: stat) -> Bool { options.ignoreOlderSeconds.map { Double(now - info.modified) / 1e9 > $0 } ?? false }

    /// The target that a path belongs to.
    func target(of path: String) -> FileTarget? {
        isExcluded(path) ? nil : targets.first { $0.matches(path) }
    }

    func isExcluded(_ path: String) -> Bool { options.exclude.flatMap(Glob.alternatives).contains { Glob.matches(path, $0) } }

    /// Opens a file, or duplicates the descriptor of an open one. Reports why it cannot, unless the file is gone.
    func view(at path: String, descriptor: Int32? = nil) -> FileView? {
        do throws(FileFailure) {
            return if let descriptor { try FileView(descriptor: dup(descriptor)) } else { try FileView(path) }
        } catch {
            if error.code != ENOENT { report(path, "cannot be opened: \(error.text)") }
            return nil
        }
    }

    /// Nil: the folder cannot be read, which is reported.
    ///
    /// - Parameter isGuess: the folder may be another program's, so that a missing permission is normal.
    func names(in folder: String, isGuess: Bool = false) -> [String]? {
        do throws(FileFailure) { return try FolderNames.list(folder) } catch {
            if error.code == ENOENT || error.code == ENOTDIR || isGuess && error.code == EACCES { return [] }
            report(folder, "cannot be read: \(error.text)")
            return nil
        }
    }

    private var nearby: Nearby { Nearby { [self] in names(in: $0, isGuess: true) ?? [] } }

    private func pin(_ path: String, _ target: FileTarget) {
        if let view = view(at: path) { pinned[FileNode(view.info)] = (view, path, target.identifier) }
    }

    /// Reads the pinned files that were removed while they waited. A scan finds the others.
    private func releasePinned() {
        for (node, file) in pinned {
            let target = targets.first { $0.identifier == file.target }
            if target != nil && target?.labels == nil { continue }
            // Its descriptor may be all that is left of it, so it stays pinned until the next scan.
            guard let view = view(at: file.path, descriptor: file.view.descriptor) else { continue }
            pinned[node] = nil
            guard let labels = target?.labels, view.info.st_nlink == 0 else { continue }
            var closed: KnownFiles?
            open(view, file.path, labels, &closed)
            hasNewNames = true
        }
    }

    /// Reports a file that is not text.
    func isBinary(_ view: FileView, _ path: String) -> Bool {
        guard options.format.encoding == nil, let binary = BinaryInput(head: view.head) else { return false }
        reject(path, binary)
        return true
    }

    private func open(_ view: FileView, _ path: String, _ labels: Fields, _ closed: inout KnownFiles?) {
        if isBinary(view, path) {
            finished[FileNode(view.info)] = view.info.changed
            return
        }
        failures.remove(path)
        let name = Rotation.name(path)
        // Nobody but rotation writes `app.log.1`.
        if view.isPacked || Rotation.earlierNames(of: name).contains(where: { $0.isCertain && name.hasPrefix($0.name) }) {
            guard canDecide(view, rotatedFrom: path, &closed) else { return }
        }
        if files.contains(where: { !$0.isClosed && $0.identity.isSameInode(view.info) }) { return }
        if closed == nil { closed = memory.closed }
        let past = closed.map { self.past(of: view, at: path, $0) } ?? []
        if view.isPacked && memory.isRead(view, past) {
            finished[FileNode(view.info)] = view.info.changed
            return
        }
        if past.isEmpty && isSuspect(view, path) { return }
        suspects[FileNode(view.info)] = nil
        closed?.use(past)
        guard past.isEmpty else {
            follow(view, at: path, name: path, labels: labels, after: past)
            return
        }
        var start = Reached(position: 0)
        if isFirstScan && options.start == .end && !view.isPacked { start.position = Int64(view.info.st_size) }
        if isFirstScan, !view.isPacked, let offset = inherited[path], offset <= Int64(view.info.st_size) { start.position = offset }
        append(view, path, path, labels, start, TimeMarks())
    }

    /// What is known of a file: of itself, or of the one whose copy it is.
    ///
    /// - Parameter name: the followed path that it was rotated from, if that is known.
    func past(of view: FileView, at path: String, _ closed: KnownFiles, name: String? = nil) -> [Positions.Entry] {
        let (same, related) = closed.candidates(FileNode(view.info), path, name: name)
        // Whatever its name, a compressed file may be the copy of a neighbour.
        let others =
            related + (view.isPacked ? closed.neighbours(of: name ?? path, FileNode(view.info)).filter { !related.contains($0) } : [])
        let whole =
            same.filter { $0.identity.headCount > 0 && view.holds($0.identity, $0.tail) }
            + others.filter { $0.identity.matches(head: view.head) && isCopy(view, at: path, of: $0) && view.holds($0.identity, $0.tail) }
        if !whole.isEmpty { return whole }
        let short = related.filter { path != $0.name && isShortCopy(view, at: path, of: $0) }
        // An empty file is known only by its inode, which may have been reused, so its entry comes last.
        return short.isEmpty ? same.filter { $0.identity.headCount == 0 && Rotation.areRelated($0.name, name ?? path) } : short
    }

    /// With `copytruncate`, lines that are written between the copy and the truncation may be read, but are not in the copy.
    private func isShortCopy(_ view: FileView, at path: String, of entry: Positions.Entry) -> Bool {
        guard entry.identity.mayContinue(head: view.head), let lastRead = entry.marks.marks.last?.time,
            view.info.modified <= lastRead.saturatingAdd(.nanosecondsPerSecond), isCopy(view, at: path, of: entry),
            view.isShorter(than: max(entry.tail?.end ?? 0, Int64(entry.identity.headCount)))
        else { return false }
        return copy(of: entry) == nil
    }

    /// Whether a file may be what rotation has made of another: a copy of one that was emptied, or one that was packed and removed. Files
    /// with one text are different files otherwise.
    private func isCopy(_ view: FileView, at path: String, of entry: Positions.Entry) -> Bool {
        guard entry.identity.headCount > 0, entry.offset > 0 || !entry.marks.marks.isEmpty else { return false }
        let original = self.view(at: entry.path)
        let isThere = original.map { entry.identity.isSameInode($0.info) } ?? false
        if isThere, let original { return !original.holds(entry.identity, entry.tail) }
        if view.isPacked { return entry.packedBytes == nil }
        // Copied and removed, as by a move to another file system.
        return path != entry.name && Rotation.earlierNames(of: Rotation.name(path)).contains { $0 == (Rotation.name(entry.name), true) }
    }

    /// Whether to wait, since this may become the copy of a file that is open.
    private func isSuspect(_ view: FileView, _ path: String) -> Bool {
        if isFirstScan { return false }
        let root = Rotation.root(Rotation.name(path))
        guard let original = files.first(where: { $0.root == root && mayBeCopy(view, path, of: $0) }) else { return false }
        let (node, size) = (FileNode(view.info), Int64(view.info.st_size))
        var suspect = suspects[node] ?? Suspect(size: size, quietSince: now)
        // One that is packed is known as soon as its original is closed.
        if suspect.size != size || view.isPacked && original.rotatedAt != nil { suspect = Suspect(size: size, quietSince: now) }
        suspects[node] = suspect
        return now - suspect.quietSince < Self.suspicionNanoseconds
    }

    /// A copy has another name than the original, which stays where it is until it is emptied, or removed once the copy is packed.
    private func mayBeCopy(_ view: FileView, _ path: String, of file: TailedFile) -> Bool {
        guard !file.isClosed, file.readOffset > 0, file.unpacker == nil, path != file.path, path != file.name,
            view.isPacked || file.rotatedAt == nil
        else { return false }
        // Somebody may still be writing it.
        if view.isPacked || Int64(view.info.st_size) < file.readOffset {
            return FileView.read(file.descriptor, view.head.count, at: 0) == view.head
        }
        // Compared with what was read: the original may have been truncated since.
        return view.holds(file.identity, FileTail(file.last, end: file.readOffset))
    }

    /// Continues where the entries end, under their name; without any, from the beginning.
    @discardableResult
    func follow(_ view: FileView, at path: String, name: String, labels: Fields, after entries: [Positions.Entry]) -> TailedFile {
        let first = entries.min { $0.offset < $1.offset }
        var marks = TimeMarks()
        for entry in entries { marks.merge(entry.marks) }
        memory.remove(entries)
        // A copy may end before what was read.
        let position = min(first?.offset ?? 0, view.isPacked ? .max : Int64(view.info.st_size))
        return append(view, path, first?.name ?? name, labels, Reached(position: position, place: first?.place), marks)
    }

    @discardableResult
    private func append(_ view: FileView, _ path: String, _ name: String, _ labels: Fields, _ from: Reached, _ marks: TimeMarks)
        -> TailedFile
    {
        if path != name { noteRotation(to: path, of: name) }
        // In the middle of a file no byte order mark comes.
        let mark = view.isPacked || from.position == 0 ? nil : TextEncoding.mark(view.head)?.encoding
        let file = TailedFile(
            slot: newSlot(), descriptor: view.take(), path: path, name: name, identity: FileIdentity(view.info, head: view.head),
            from: from,
            marks: marks,
            text: TextLines(encoding: options.format.encoding ?? mark, lineBytesMax: lineBytesMax + 1, position: from.position),
            parser: LineParser(options.format.format, options: options.format.records, lineBytesMax: lineBytesMax, key: path),
            targetLabels: labels, labels: self.labels(labels, name), now: now)
        if view.isPacked || from.position > 0 { file.parser.prepare(head: view.head, isResumed: from.position > 0) }
        if view.isPacked {
            file.unpacker = view.packing.map { Unpacker($0) }
            file.skip = from.position
            file.readOffset = 0
        } else {
            let count = min(Int64(FileTail.bytesMax), from.position)
            file.last = FileView.read(file.descriptor, Int(count), at: from.position - count)
        }
        file.isWatched = watch.watch(file: file.descriptor, slot: file.slot)
        flow.begin(slot: file.slot, at: from.place)
        files.append(file)
        isIdle = false
        return file
    }

    private func labels(_ target: Fields, _ path: String) -> Fields {
        var labels = target
        if options.labelsPods {
            for label in PodPath.labels(path) where labels.index(of: label.name) == nil { labels.set(label.name, label.value) }
        }
        labels.set("filename", path)
        return labels
    }

    // MARK: What became of a file

    /// A file was emptied, and perhaps written again (copytruncate): what was not read of it may stand in a copy.
    func emptied(_ file: TailedFile) {
        var past = file.entry(seenAt: now / Timestamp.nanosecondsPerSecond)
        past.offset = file.parser.heldStart ?? file.text.position
        past.tail = FileTail(file.last, end: file.readOffset)
        if let (path, copy) = copy(of: past) {
            // The line that was under way goes on there.
            let from = Reached(position: past.offset, place: flow.place(slot: file.slot, at: past.offset))
            leave(file)
            memory.supersede(slot: file.slot)
            append(copy, path, file.name, file.targetLabels, from, file.marks).rotatedAt = now
        } else {
            close(file)
        }
        // There may be further copies.
        rotationSeenAt[file.name] = now
        hasNewNames = true
        guard let view = view(at: file.path, descriptor: file.descriptor) else { return }
        append(view, file.path, file.name, file.targetLabels, Reached(position: 0), TimeMarks()).rotatedAt = file.rotatedAt
    }

    /// The first bytes say that a file is packed which was found empty.
    func isPacked(_ file: TailedFile) {
        file.isClosed = true
        flow.end(slot: file.slot)
        // A scan finds out whether it is a copy.
        hasNewNames = true
    }

    /// After a start: the rest of files that were renamed, moved, copied or packed while nobody watched, where no glob may name it.
    func openRemains() {
        let labels = Dictionary(uniqueKeysWithValues: unresumed.compactMap { name in target(of: name)?.labels.map { (name, $0) } })
        if labels.isEmpty { return }
        unresumed.subtract(labels.keys)
        var closed = memory.closed
        var nodes: [String: [FileNode: String]] = [:]
        for entry in memory.known where !closed.isUsed(entry) && !entry.wasSkipped {
            guard let labels = labels[entry.name] else { continue }
            let inPlace = view(at: entry.path).flatMap {
                entry.identity.isSameInode($0.info) && $0.holds(entry.identity, entry.tail) ? (entry.path, $0) : nil
            }
            // The scan continues with it.
            if inPlace != nil && entry.path == entry.name { continue }
            guard let (path, view) = inPlace ?? moved(entry, &nodes) ?? copy(of: entry),
                !files.contains(where: { $0.identity.isSameInode(view.info) })
            else { continue }
            noteRotation(to: path, of: entry.name)
            let past = past(of: view, at: path, closed, name: entry.name)
            closed.use(past)
            // It is read to its end and closed, unless a glob leads there.
            if !past.isEmpty && !memory.isRead(view, past) {
                follow(view, at: path, name: entry.name, labels: labels, after: past).rotatedAt = now
            }
        }
    }

    /// Where a file is now that was renamed or moved nearby.
    private func moved(_ entry: Positions.Entry, _ nodes: inout [String: [FileNode: String]]) -> (String, FileView)? {
        for folder in nearby.folders(of: entry.path, besides: true) {
            if nodes[folder] == nil { nodes[folder] = nearby.nodes(in: folder) }
            if let path = nodes[folder]?[entry.identity.node], let view = view(at: path), view.holds(entry.identity, entry.tail) {
                return (path, view)
            }
        }
        return nil
    }

    /// The copy that rotation has made of a file that was emptied or packed.
    private func copy(of entry: Positions.Entry) -> (String, FileView)? {
        nearbyFile(namedAfter: entry.name, near: entry.path) { path, view in
            !entry.identity.isSameInode(view.info) && entry.identity.matches(head: view.head) && isCopy(view, at: path, of: entry)
                && view.holds(entry.identity, entry.tail)
        }
    }

    func nearbyFile(namedAfter origin: String, near place: String, where isWanted: (String, FileView) -> Bool) -> (String, FileView)? {
        for folder in nearby.folders(of: place, besides: false) {
            for name in nearby.list(folder)
            where Rotation.areRelated(name, place) || Rotation.shape(name, from: Rotation.name(origin)) != nil {
                let path = "\(folder)/\(name)"
                guard path != place, let view = view(at: path), view.info.st_mode & S_IFMT == S_IFREG, isWanted(path, view) else {
                    continue
                }
                return (path, view)
            }
        }
        return nil
    }
}
