import Glibc
import LogModel
import LogParsing

/// Collects observations for the rotation decisions, and carries them out on the followed files.
final class RotationTracker {
    var policy: RotationPolicy
    var schemes: RotationSchemes
    let lineage: FileLineage<FileAccess>
    /// Names may have changed since the last scan.
    var hasNewNames = false
    private let followed: FollowedFiles
    private let access: FileAccess
    /// Names whose entries from before the start have not been continued yet.
    private var unresumed: Set<String>
    private var gaps: FileGaps
    private(set) var resting = RestingFiles()
    private var held: HeldFiles

    /// - Throws: if the file of `positions_from` is needed and cannot be read.
    init(_ options: FileOptions, followed: FollowedFiles, access: FileAccess) throws {
        let isNew = followed.memory.isNew
        let inherited = try isNew ? options.positionsFrom.map { try PromtailPositions.read($0) } : nil
        policy = RotationPolicy(isFirstScan: isNew, start: options.start, inherited: inherited ?? [:])
        schemes = RotationSchemes(includesHidden: options.includesHidden)
        lineage = FileLineage(files: access)
        unresumed = Set(followed.memory.known.map(\.name))
        gaps = FileGaps(followed.reader.flow.gaps)
        held = HeldFiles(watch: followed.watch)
        self.followed = followed
        self.access = access
    }

    private var now: Timestamp { followed.now }

    /// - Parameter name: the followed path that it was rotated from, if that is known.
    func sighting(of view: FileView, at path: String, name: String? = nil, _ closed: KnownFiles) -> RotationPolicy.Sighting {
        let past = lineage.past(of: view, at: path, closed, name: name)
        return RotationPolicy.Sighting(file: view, path: path, past: past, isRead: followed.memory.isRead(view, past))
    }

    /// Returns false while rotation may still be at work on a file. Otherwise the entries of its predecessors are up to date afterwards.
    ///
    /// - Parameter closed: reset if those have changed.
    func canDecide(_ view: FileView, at path: String, rotatedFrom name: String, _ closed: inout KnownFiles?) -> Bool {
        guard let related = policy.predecessors(of: view, rotatedFrom: name, open: followed.files, now: now) else {
            reportIfUnreadable(view, at: path, name: name)
            return false
        }
        // Only now, so that a truncation cannot fall between this and the comparison above.
        for file in related where file.wasTruncated {
            continueAfterTruncation(file)
            closed = nil
        }
        return true
    }

    /// Reports a compressed file that will never yield any text, once.
    private func reportIfUnreadable(_ view: FileView, at path: String, name: String) {
        let age = now.saturatingSubtract(view.changed)
        guard view.endsBeforeText, age >= Timestamp.nanosecondsPerSecond,
            view.modified / Timestamp.nanosecondsPerSecond >= followed.memory.horizon - 1,
            !followed.memory.known.contains(where: { $0.identity.isSame(as: view) && $0.packedBytes == view.size }),
            writers(of: view.descriptor, view.node).haveAbandoned(path, unchangedFor: age)
        else { return }
        gaps.noteEarlyEnd(of: path)
        followed.memory.skip(view, path: path, name: name, now: now)
    }

    /// Call it for an idle compressed file that is read to its last byte, but is incomplete.
    func closeIfAbandoned(_ file: TailedFile) {
        let writers = writers(of: file.descriptor, file.identity.node)
        guard let info = file.info(), Int64(info.st_size) <= file.readOffset,
            writers.haveAbandoned(file.path, unchangedFor: now.saturatingSubtract(info.changed))
        else { return }
        gaps.noteEarlyEnd(of: file.path)
        followed.close(file)
    }

    func writers(of descriptor: Int32, _ node: FileNode) -> FileWriters {
        FileWriters(of: descriptor, isLocal: followed.watch.isLocal(node))
    }

    /// Continues where the entries end, under their name; without any, from the beginning.
    @discardableResult
    func follow(_ view: FileView, at path: String, name: String, labels: Fields, after entries: [Positions.Entry]) -> TailedFile {
        let first = entries.min { $0.offset < $1.offset }
        var marks = TimeMarks()
        for entry in entries { marks.merge(entry.marks) }
        followed.memory.remove(entries)
        // A copy may end before what was read.
        let position = min(first?.offset ?? 0, view.isPacked ? .max : view.size)
        let from = Reached(position: position, place: first?.place)
        return add(view, at: path, name: first?.name ?? name, labels: labels, from: from, marks: marks)
    }

    private func add(_ view: FileView, at path: String, name: String, labels: Fields, from: Reached, marks: TimeMarks) -> TailedFile {
        if path != name { learn(name, wasRotatedTo: path) }
        return followed.add(view, at: path, name: name, labels: labels, from: from, marks: marks)
    }

    /// A file was truncated, and perhaps written again (copytruncate). Its unread lines may be in a copy.
    func continueAfterTruncation(_ file: TailedFile) {
        var past = file.entry(seenAt: now / Timestamp.nanosecondsPerSecond)
        past.offset = file.parser.heldStart ?? file.text.position
        past.tail = FileTail(file.last, end: file.readOffset)
        if let (path, copy) = lineage.copy(of: past) {
            // The incomplete line continues there.
            let from = Reached(position: past.offset, place: followed.reader.flow.place(slot: file.slot, at: past.offset))
            followed.leave(file)
            followed.memory.supersede(slot: file.slot)
            let rest = add(copy, at: path, name: file.name, labels: file.targetLabels, from: from, marks: file.marks)
            rest.rotatedAt = now
            if !rest.isPacked { rest.writes = file.writes }
        } else {
            gaps.noteTruncated(file, hasPaused: policy.hasJustPaused(at: now))
            followed.close(file)
        }
        // There may be further copies.
        policy.noteRotation(of: file.name, at: now)
        hasNewNames = true
        guard let view = access.duplicate(file.descriptor, path: file.path) else { return }
        let again = add(view, at: file.path, name: file.name, labels: file.targetLabels, from: Reached(position: 0), marks: TimeMarks())
        again.rotatedAt = file.rotatedAt
        again.writes = file.writes
    }

    /// After a start: opens the files that were renamed, moved, copied or compressed meanwhile, and that no glob may name.
    func resume(_ targets: FileTargets) {
        let labels = Dictionary(uniqueKeysWithValues: unresumed.compactMap { name in targets.labels(of: name).map { (name, $0) } })
        if labels.isEmpty { return }
        unresumed.subtract(labels.keys)
        var closed = followed.memory.closed
        var nodes: [String: [FileNode: String]] = [:]
        // Following a file removes its entries.
        let entries = followed.memory.known
        for entry in entries where !closed.isUsed(entry) && !entry.wasSkipped {
            guard let labels = labels[entry.name] else { continue }
            let inPlace = access.file(at: entry.path).flatMap {
                entry.identity.isSame(as: $0) && $0.holds(entry.identity, entry.tail) ? (entry.path, $0) : nil
            }
            // The scan continues with it.
            if inPlace != nil && entry.path == entry.name { continue }
            guard let (path, view) = inPlace ?? access.moved(entry, &nodes) ?? lineage.copy(of: entry) else {
                noteVanished(entry, wasCurrent: Self.wasCurrent(entry, among: entries))
                continue
            }
            if followed.files.contains(where: { $0.identity.node == view.node }) { continue }
            learn(entry.name, wasRotatedTo: path)
            let found = sighting(of: view, at: path, name: entry.name, closed)
            closed.use(found.past)
            // It is read to its end and closed, unless a glob leads there.
            if !found.past.isEmpty && !found.isRead {
                follow(view, at: path, name: entry.name, labels: labels, after: found.past).rotatedAt = now
            } else if !found.past.isEmpty && !view.isPacked {
                resting.add(RestingFiles.File(node: view.node, path: path, name: entry.name, size: view.size))
                hold(view, at: found.past.max { $0.offset < $1.offset } ?? entry)
            }
        }
    }

    /// Whether it is of the file that was being written under its name when the agent stopped.
    private static func wasCurrent(_ entry: Positions.Entry, among entries: [Positions.Entry]) -> Bool {
        guard entry.path == entry.name, entry.offset > 0, entry.identity.inode != 0 else { return false }
        return !entries.contains { $0.path == entry.name && $0 != entry && isSuccessor($0, of: entry) }
    }

    /// A rotated file is closed, and may be written, after its successor was last read. So the creation times decide first.
    private static func isSuccessor(_ other: Positions.Entry, of entry: Positions.Entry) -> Bool {
        if let born = entry.identity.born, let otherBorn = other.identity.born, born != otherBorn { return otherBorn > born }
        guard let read = entry.marks.marks.last?.time else { return other.seenAt >= entry.seenAt }
        guard let otherRead = other.marks.marks.last?.time else { return other.seenAt >= read / Timestamp.nanosecondsPerSecond }
        return otherRead >= read
    }

    private func noteVanished(_ entry: Positions.Entry, wasCurrent: Bool) {
        let isReplaced = wasCurrent && hasUnknownFile(at: entry.path)
        let isRewritten = isReplaced && wasRewritten(entry)
        // Lines that the new file repeats then get the same places, and are deduplicated.
        let entry = isRewritten ? followed.memory.noteDeleted(entry) : entry
        gaps.noteVanished(entry, wasCurrent: wasCurrent, isReplaced: isReplaced, isRewritten: isRewritten)
    }

    /// Whether the file at an entry's path begins with all that was read. One equal line may be a header, and proves nothing.
    private func wasRewritten(_ entry: Positions.Entry) -> Bool {
        guard let tail = entry.tail, tail.end > entry.identity.firstLine?.end ?? 0, let view = access.file(at: entry.path)
        else { return false }
        return view.holds(entry.identity, tail) && view.size - entry.offset >= entry.unstoredBytes
    }

    private func hasUnknownFile(at path: String) -> Bool {
        guard let view = access.file(at: path) else { return false }
        return !followed.memory.known.contains { $0.identity.isSame(as: view) && view.holds($0.identity, $0.tail) }
    }

    /// Call it for a rotated file that was never read. If the file before it is gone, rotation has outrun the agent.
    func noteUnreadRotation(_ view: FileView, of name: String) {
        if let entry = gaps.noteUnread(view, of: name) { return followed.memory.noteGapReported([entry]) }
        let earlier = followed.files.filter { !$0.isClosed && $0.name == name }.compactMap { file in file.info().map { (file, $0) } }
        guard let (file, info) = earlier.filter({ $0.1.modified <= view.modified }).max(by: { $0.1.modified < $1.1.modified }),
            info.st_nlink == 0, lineage.copy(of: file.entry(seenAt: 0)) == nil
        else { return }
        gaps.noteUnread(view, of: name, afterDeleted: info)
    }

    /// Call it after a scan.
    func reportVanishedFiles() {
        guard gaps.hasVanishedFiles, !policy.isWaiting else { return }
        followed.memory.noteGapReported(gaps.settle(known: followed.memory.known))
    }

    /// Closes a rotated or deleted file that is idle, and keeps checking it while it can be written.
    func rest(_ file: TailedFile) {
        guard !file.isClosed, let info = file.info() else { return followed.close(file) }
        let path = file.currentPath
        if info.st_nlink > 0 { resting.add(RestingFiles.File(node: FileNode(info), path: path, name: file.name, size: file.readOffset)) }
        followed.close(file)
        var end = file.entry(seenAt: now / Timestamp.nanosecondsPerSecond)
        (end.path, end.offset) = (path, file.readOffset)
        if let view = access.duplicate(file.descriptor, path: path) { hold(view, at: end) }
    }

    /// On a network file system, a descriptor would keep a deleted file under another name.
    private func hold(_ view: FileView, at end: Positions.Entry) {
        if followed.watch.isLocal(view.node) { held.add(HeldFiles.File(view: view, entry: end)) }
    }

    /// Follows the held files that have grown. Call it before a scan, which may find a copy with the same new lines.
    func wakeHeldFiles(_ targets: FileTargets) {
        for name in followed.watch.takeWrittenDeleted() { gaps.noteUnreachableWriter(of: name) }
        if held.files.isEmpty { return }
        let open = Set(followed.files.filter { !$0.isClosed }.map(\.identity.node))
        held.remove { open.contains($0.view.node) }
        for file in held.takeChanged(now: now) {
            let end = file.entry
            guard let labels = targets.labels(of: end.name) else { continue }
            guard let view = access.duplicate(file.view.descriptor, path: end.path) else {
                held.add(file)
                continue
            }
            if view.holds(end.identity, end.tail) {
                follow(view, at: end.path, name: end.name, labels: labels, after: entries(continuing: end)).rotatedAt = now
            } else if view.info.st_nlink == 0 {
                // It was truncated. If it still has a name, a scan finds out whether it is a copy.
                follow(view, at: end.path, name: end.name, labels: labels, after: []).rotatedAt = now
            }
            followed.readLast(end.name)
        }
    }

    /// The entries of a held file, or its own position if a copy of it has taken them over.
    private func entries(continuing end: Positions.Entry) -> [Positions.Entry] {
        let entries = followed.memory.closedEntries.filter { entry in
            var identity = entry.identity
            if identity.inode == 0 { identity.inode = end.identity.inode }
            return identity == end.identity && entry.name == end.name && entry.tail == end.tail
        }
        return entries.isEmpty ? [end] : entries
    }

    /// Releases the held files of targets that are gone, so that their volumes can be unmounted.
    func releaseHeldFiles(outside targets: FileTargets) { held.remove { targets.labels(of: $0.entry.name) == nil } }

    /// Call it when the source stops: no later start can open a deleted file.
    func reportWritersOfDeletedFiles() {
        var files = held.files.map { ($0.entry.name, $0.view.descriptor, $0.view.currentInfo) }
        for file in followed.files where !file.isClosed { files.append((file.name, file.descriptor, file.info())) }
        for (name, descriptor, info) in files {
            guard let info, info.isWrittenAfterDeletion, writers(of: descriptor, FileNode(info)) == .present else { continue }
            gaps.noteUnreachableWriter(of: name)
        }
    }

    /// Opens the resting files that have grown.
    func wakeRestingFiles(_ targets: FileTargets) {
        for file in resting.takeChanged(access.nearby) where !followed.isOpen(file.node) {
            guard let labels = targets.labels(of: file.name) else { continue }
            guard let view = access.file(at: file.path), view.node == file.node else {
                resting.add(file)
                continue
            }
            let found = sighting(of: view, at: file.path, name: file.name, followed.memory.closed)
            // Otherwise another file has got its inode.
            guard found.past.contains(where: { $0.identity.node == file.node }) else { continue }
            follow(view, at: file.path, name: file.name, labels: labels, after: found.past).rotatedAt = now
            followed.readLast(file.name)
        }
    }

    /// Finds out where an open file was rotated to.
    func trace(_ file: TailedFile) {
        let path = file.currentPath
        learn(file.name, wasRotatedTo: path)
        guard file.info()?.st_nlink == 0 else { return }
        file.isTraced = true
        // It was removed under another name than rotation's, so it may have been copied (logrotate's `renamecopy`).
        guard file.identity.headCount > 0, !Rotation.areRelated(path, file.name) || Rotation.name(path) == Rotation.name(file.name),
            let (copy, _) = access.nearbyFile(namedAfter: file.name, near: file.name, where: { $1.holds(file.identity, nil) })
        else { return }
        learn(file.name, wasRotatedTo: copy)
    }

    private func learn(_ name: String, wasRotatedTo path: String) {
        let folder = Nearby.realpath(Rotation.folder(path))
        let own = [Rotation.folder(name), Rotation.folder(Nearby.realpath(name))].map(Nearby.realpath)
        schemes.learn(name, wasRotatedTo: path, archive: own.contains(folder) ? nil : folder)
    }
}
