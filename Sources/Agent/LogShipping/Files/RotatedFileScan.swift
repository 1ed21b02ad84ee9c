import Glibc
import LogModel
import LogParsing

/// One search for files that were created and rotated between two scans, while the agent was blocked or stopped. No glob names them.
///
/// Every file with a modification time after ``FileMemory/horizon`` that was read has an entry. So one without is unread.
struct RotatedFileScan {
    private struct Candidate {
        var path: String
        /// The followed path that it was rotated from.
        var name: String
        var info: stat
    }

    let options: FileOptions
    let targets: FileTargets
    /// The files that globs name.
    let matched: Set<FileNode>
    let followed: FollowedFiles
    let tracker: RotationTracker
    let access: FileAccess

    private var now: Timestamp { followed.now }

    /// - Parameter lookouts: those of the globs.
    func run(_ lookouts: Set<Lookout>) {
        var all = lookouts
        for file in followed.files where !file.isClosed {
            if file.rotatedAt != nil && !file.isTraced { tracker.trace(file) }
            if let real = file.linkTarget {
                all.insert(Lookout(folder: Rotation.folder(real), word: Glob.escaped(Rotation.name(real)), name: file.name))
            }
        }
        all.formUnion(tracker.schemes.archiveLookouts)
        let folders = Dictionary(grouping: all, by: \.folder)
        tracker.schemes.forgetFolders(except: Set(folders.keys))
        for (folder, lookouts) in folders where !followed.reader.flow.isOver { examine(folder, lookouts) }
    }

    private func examine(_ folder: String, _ lookouts: [Lookout]) {
        var info = stat()
        guard stat(folder, &info) == 0 else { return }
        let state = RotationSchemes.FolderState(modified: info.modified, lookouts: Set(lookouts))
        guard !tracker.schemes.isExamined(folder, state), let names = access.names(in: folder) else { return }
        var isDecided = true
        var closed: KnownFiles?
        for candidate in candidates(names, in: folder, lookouts) where !open(candidate, &closed) { isDecided = false }
        tracker.schemes.noteExamined(folder, state, isDecided: isDecided, now: now)
    }

    /// The oldest come first, and a file before its compressed copy.
    private func candidates(_ names: [String], in folder: String, _ lookouts: [Lookout]) -> [Candidate] {
        var found: [Candidate] = []
        for name in names {
            let origin = tracker.schemes.origin(of: name, lookouts, isExcluded: targets.isExcluded) { Glibc.access($0, F_OK) == 0 }
            guard let origin else { continue }
            let path = Glob.join(folder == "." ? "" : folder, name)
            var info = stat()
            guard stat(path, &info) == 0, info.st_mode & S_IFMT == S_IFREG, info.st_size > 0, !matched.contains(FileNode(info)),
                !options.isTooOld(info, now: now, stop: followed.memory.stop),
                tracker.policy.isFirstScan || info.st_mtim.tv_sec >= followed.memory.horizon - 1
            else { continue }
            found.append(Candidate(path: path, name: origin, info: info))
        }
        return found.sorted { ($0.info.modified, $0.path.count) < ($1.info.modified, $1.path.count) }
    }

    /// Returns false if it must be examined again.
    ///
    /// - Parameter closed: the entries of closed files, indexed when first needed.
    private func open(_ candidate: Candidate, _ closed: inout KnownFiles?) -> Bool {
        let path = candidate.path
        let name = candidate.name
        guard let labels = targets.labels(of: name), !followed.isOpen(FileNode(candidate.info)) else { return true }
        guard let view = access.file(at: path) else { return false }
        if tracker.policy.predatesFirstStart(view) {
            followed.memory.skip(view, path: path, name: name, now: now)
            return true
        }
        guard tracker.canDecide(view, at: path, rotatedFrom: name, &closed) else { return false }
        if followed.isOpen(view.node) { return true }
        let known = closed ?? followed.memory.closed
        closed = known
        if tracker.lineage.isCompressedAfterReading(view, at: path, known) { return true }
        let sighting = tracker.sighting(of: view, at: path, name: name, known)
        switch tracker.policy.decide(rotated: sighting, from: name, open: followed.files, now: now) {
        case .skip: followed.memory.skip(view, path: path, name: name, now: now)
        case .finished: break
        case .read:
            if sighting.past.isEmpty && followed.reader.rejectsAsBinary(head: view.head, path: path) { break }
            if sighting.past.isEmpty { tracker.noteUnreadRotation(view, of: name) }
            closed?.use(sighting.past)
            tracker.follow(view, at: path, name: name, labels: labels, after: sighting.past).rotatedAt = now
            followed.readLast(name)
        }
        return true
    }
}
