import Glibc
import LogModel
import LogParsing

/// Expands the targets' globs: opens new files, and notices renamed ones.
final class FileScanner {
    private struct NewFile {
        var path: String
        var info: stat
        var labels: Fields
    }

    private struct Matches {
        var nodes: Set<FileNode> = []
        var new: [NewFile] = []
        var lookouts: Set<Lookout> = []
    }

    var targets: FileTargets
    /// The kernel does not report new names in some folder.
    private(set) var isBlind = false
    private let options: FileOptions
    private let followed: FollowedFiles
    private let tracker: RotationTracker
    private let access: FileAccess
    /// Files of targets that have no labels yet, kept open so that their removal loses nothing.
    private var pinned: [FileNode: (view: FileView, path: String, target: String)] = [:]
    /// Matched files with nothing to read, compressed or binary, and their change time when that was found.
    private var finished: [FileNode: Timestamp] = [:]
    private var unreadable = UnreadablePaths()

    init(_ options: FileOptions, followed: FollowedFiles, tracker: RotationTracker, access: FileAccess) {
        self.options = options
        self.followed = followed
        self.tracker = tracker
        self.access = access
        targets = FileTargets(exclude: options.exclude)
    }

    private var now: Timestamp { followed.now }

    func scan() {
        isBlind = false
        let matches = expandGlobs()
        markRotated(except: matches.nodes)
        tracker.policy.beginScan(unopened: Set(matches.new.map { FileNode($0.info) }), now: now)
        finished = finished.filter { matches.nodes.contains($0.key) }
        followed.memory.matched = matches.nodes.union(tracker.resting.nodes)
        var closed: KnownFiles?
        for file in matches.new where !followed.reader.flow.isOver {
            if options.isTooOld(file.info, now: now, stop: followed.memory.stop) { continue }
            if finished[FileNode(file.info)] == file.info.changed { continue }
            if let view = access.matchedFile(at: file.path, &unreadable) { open(view, at: file.path, labels: file.labels, &closed) }
        }
        releasePinned()
        RotatedFileScan(options: options, targets: targets, matched: matches.nodes, followed: followed, tracker: tracker, access: access)
            .run(matches.lookouts)
        if followed.reader.flow.isOver { return }
        tracker.reportVanishedFiles()
        recordHealth(hasMatches: !matches.nodes.isEmpty)
    }

    private func recordHealth(hasMatches: Bool) {
        var (problems, notes) = unreadable.judge(patterns: targets.all.flatMap(\.paths)) { [followed] path in
            let folder = path + "/"
            let root = Rotation.root(Rotation.name(path))
            let parent = path.dropLast(Rotation.name(path).count)
            let start = parent + root.prefix { $0 != "." }
            // The next file of a log may have another date in its name.
            func isSameLog(_ name: String) -> Bool {
                name.hasPrefix(folder) || name.hasPrefix(start) && Rotation.root(String(name.dropFirst(parent.count))) == root
            }
            return followed.files.contains { isSameLog($0.name) } || followed.memory.closedEntries.contains { isSameLog($0.name) }
        }
        for file in followed.files where !file.isClosed {
            guard let failure = file.readFailure else { continue }
            problems[file.path] = SourceProblem(failure.text, remedy: UnreadablePaths.diskRemedy)
            file.isReady = true
            followed.isIdle = false
        }
        if !hasMatches && problems.isEmpty { notes.append("No file matches") }
        // No event tells that a failure lasts.
        if !problems.isEmpty { isBlind = true }
        followed.reader.flow.health.recordRound(.read, problems)
        followed.reader.flow.health.setNotes(notes)
    }

    private func expandGlobs() -> Matches {
        var open: [FileNode: TailedFile] = [:]
        for file in followed.files where !file.isClosed { open[file.identity.node] = file }
        var matches = Matches()
        var folders: Set<String> = []
        for target in targets.all {
            let found = Glob.expand(target.paths, except: target.exclude + options.exclude, includesHidden: options.includesHidden)
            for (path, failure) in found.failures {
                access.report(path, "cannot be read: \(failure.text)")
                unreadable.add(path, failure)
            }
            for folder in found.folders where folders.insert(folder).inserted && !followed.watch.watch(folder: folder) { isBlind = true }
            guard let labels = target.labels else {
                for path in found.paths { pin(path, target) }
                continue
            }
            for leaf in found.leaves { matches.lookouts.insert(Lookout(folder: leaf.folder, word: leaf.word)) }
            for path in found.paths {
                var info = stat()
                // Two links, or two targets, may lead to one file.
                guard stat(path, &info) == 0, matches.nodes.insert(FileNode(info)).inserted else { continue }
                guard let file = open[FileNode(info)] else {
                    matches.new.append(NewFile(path: path, info: info, labels: labels))
                    continue
                }
                if !isInPlace(file) { file.path = path }
                followed.relabel(file, target: labels)
            }
        }
        return matches
    }

    private func markRotated(except matched: Set<FileNode>) {
        for file in followed.files where !file.isClosed {
            if matched.contains(file.identity.node) {
                file.rotatedAt = nil
            } else if file.rotatedAt == nil {
                file.rotatedAt = now
                followed.isIdle = false
                tracker.policy.noteRotation(of: file.name, at: now)
                // It is where it was, so its target is gone.
                if file.path == file.name && isInPlace(file) && targets.labels(of: file.name) == nil { followed.close(file) }
            }
        }
        // Behind a link, the next file appears in a folder that is not watched.
        if followed.files.contains(where: { !$0.isClosed && $0.rotatedAt != nil }) { isBlind = true }
    }

    private func isInPlace(_ file: TailedFile) -> Bool {
        var info = stat()
        return stat(file.path, &info) == 0 && file.identity.isSameInode(info)
    }

    private func pin(_ path: String, _ target: FileTarget) {
        if let view = access.file(at: path) { pinned[view.node] = (view, path, target.identifier) }
    }

    /// Reads the pinned files that were removed while they waited. A scan finds the others.
    private func releasePinned() {
        for (node, file) in pinned {
            let target = targets.all.first { $0.identifier == file.target }
            if target != nil && target?.labels == nil { continue }
            // Its descriptor may be all that is left of it, so it stays pinned until the next scan.
            guard let view = access.duplicate(file.view.descriptor, path: file.path) else { continue }
            pinned[node] = nil
            guard let labels = target?.labels, view.info.st_nlink == 0 else { continue }
            var closed: KnownFiles?
            open(view, at: file.path, labels: labels, &closed)
            tracker.hasNewNames = true
        }
    }

    /// - Parameter closed: the entries of closed files, indexed when first needed.
    private func open(_ view: FileView, at path: String, labels: Fields, _ closed: inout KnownFiles?) {
        if followed.reader.rejectsAsBinary(head: view.head, path: path) {
            finished[view.node] = view.changed
            return
        }
        access.forgetFailure(of: path)
        if view.isPacked || Rotation.hasRotatedEnding(Rotation.name(path)) {
            guard tracker.canDecide(view, at: path, rotatedFrom: path, &closed) else { return }
        }
        if followed.isOpen(view.node) { return }
        if closed == nil { closed = followed.memory.closed }
        guard let sighting = closed.map({ tracker.sighting(of: view, at: path, $0) }) else { return }
        switch tracker.policy.decide(matched: sighting, open: followed.files, now: now) {
        case .wait: break
        case .finished: finished[view.node] = view.changed
        case .resume:
            closed?.use(sighting.past)
            tracker.follow(view, at: path, name: path, labels: labels, after: sighting.past)
        case .start(let position):
            followed.add(view, at: path, name: path, labels: labels, from: Reached(position: position), marks: TimeMarks())
        }
    }
}
