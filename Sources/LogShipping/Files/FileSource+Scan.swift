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
        let found = Glob.expand(options.paths, except: options.exclude)
        for (folder, reason) in found.failures { report(folder, "cannot be read: \(reason)") }
        isBlind = false
        for folder in found.folders where !watch.watch(folder: folder) { isBlind = true }
        var open: [FileNode: TailedFile] = [:]
        for file in files where !file.isClosed { open[file.identity.node] = file }
        var reached: Set<Int> = []
        var new: [(path: String, info: stat)] = []
        for path in found.paths {
            var info = stat()
            guard stat(path, &info) == 0 else { continue }
            if let file = open[FileNode(info)] {
                if reached.insert(file.slot).inserted, !leads(file.path, to: file) { file.path = path }
            } else {
                new.append((path, info))
            }
        }
        for file in files where !file.isClosed {
            if reached.contains(file.slot) {
                file.rotatedAt = nil
            } else if file.rotatedAt == nil {
                file.rotatedAt = now
                isIdle = false
            }
        }
        // Behind a link the next file comes in a folder that nobody watches.
        if files.contains(where: { !$0.isClosed && $0.rotatedAt != nil }) { isBlind = true }
        suspects = suspects.filter { suspect in new.contains { FileNode($0.info) == suspect.key } }
        var closed = new.isEmpty ? KnownFiles([]) : memory.closed
        for (path, info) in new where !flow.isOver {
            if let seconds = options.ignoreOlderSeconds,
                Double(now / Timestamp.nanosecondsPerSecond) - Double(info.st_mtim.tv_sec) > seconds
            {
                continue
            }
            // Two links may lead to one new file.
            if files.contains(where: { !$0.isClosed && $0.identity.isSameInode(info) }) { continue }
            // A packed file that was read to its end.
            if closed.candidates(FileNode(info), path).same.contains(where: { $0.packedBytes == Int64(info.st_size) && info.st_size > 0 }) {
                continue
            }
            self.open(path, &closed)
        }
        isFirstScan = false
        metrics.set("logship_open_files", [("source", name)], Double(files.count))
    }

    private func leads(_ path: String, to file: TailedFile) -> Bool {
        var info = stat()
        return stat(path, &info) == 0 && file.identity.isSameInode(info)
    }

    private func open(_ path: String, _ closed: inout KnownFiles) {
        let view: FileView
        do throws(FileFailure) { view = try FileView(path) } catch {
            if error.code != ENOENT { report(path, "cannot be opened: \(error.text)") }
            return
        }
        failures.remove(path)
        let identity = FileIdentity(view.info, head: view.head)
        let past = past(of: view, at: path, closed)
        if !past.isEmpty {
            suspects[identity.node] = nil
            closed.use(past)
            return go(on: past, view, path)
        }
        if isSuspect(view, path) { return }
        suspects[identity.node] = nil
        var start = Reached(position: 0)
        if isFirstScan && options.start == .end && !view.isPacked { start.position = Int64(view.info.st_size) }
        if isFirstScan, !view.isPacked, let offset = inherited[path], offset <= Int64(view.info.st_size) { start.position = offset }
        append(view, path, path, start, TimeMarks())
    }

    /// What is known of a file: of itself, or of the one whose copy it is.
    private func past(of view: FileView, at path: String, _ closed: KnownFiles) -> [Positions.Entry] {
        let (same, related) = closed.candidates(FileNode(view.info), path)
        return same.filter { $0.identity.headCount == 0 || view.holds($0.identity, $0.tail) }
            + related.filter { isCopy(view, of: $0) && view.holds($0.identity, $0.tail) }
    }

    /// Whether a file may be what rotation has made of another: a copy of one that was emptied, or one that was packed and removed. Files
    /// with one text are different files otherwise.
    private func isCopy(_ view: FileView, of entry: Positions.Entry) -> Bool {
        guard entry.identity.headCount > 0, entry.offset > 0 else { return false }
        let original = try? FileView(entry.path)
        let isThere = original.map { entry.identity.isSameInode($0.info) } ?? false
        if isThere, let original { return !original.holds(entry.identity, entry.tail) }
        return view.isPacked && entry.packedBytes == nil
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

    /// Goes on where earlier reading ended.
    private func go(on entries: [Positions.Entry], _ view: FileView, _ path: String) {
        guard let first = entries.min(by: { $0.offset < $1.offset }) else { return }
        var marks = TimeMarks()
        for entry in entries { marks.merge(entry.marks) }
        memory.remove(entries)
        append(view, path, first.name, Reached(position: first.offset, place: first.place), marks)
    }

    @discardableResult
    private func append(_ view: FileView, _ path: String, _ name: String, _ from: Reached, _ marks: TimeMarks) -> TailedFile {
        // In the middle of a file no byte order mark comes.
        let mark = view.isPacked || from.position == 0 ? nil : TextEncoding.mark(view.head)?.encoding
        let file = TailedFile(
            slot: newSlot(), descriptor: view.take(), path: path, name: name, identity: FileIdentity(view.info, head: view.head),
            from: from,
            marks: marks,
            text: TextLines(encoding: options.format.encoding ?? mark, lineBytesMax: lineBytesMax + 1, position: from.position),
            parser: LineParser(options.format.format, options: options.format.records, lineBytesMax: lineBytesMax, key: path),
            labels: labels(name), now: now)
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

    private func labels(_ path: String) -> Fields {
        var labels = flow.baseLabels
        if options.labelsPods {
            for label in PodPath.labels(path) where labels.index(of: label.name) == nil { labels.set(label.name, label.value) }
        }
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
            append(copy, path, file.name, from, file.marks)
        } else {
            close(file)
        }
        guard let view = try? FileView(descriptor: dup(file.descriptor)) else { return }
        append(view, file.path, file.name, Reached(position: 0), TimeMarks())
    }

    /// The first bytes say that a file is packed which was found empty.
    func isPacked(_ file: TailedFile) {
        guard let view = try? FileView(descriptor: dup(file.descriptor)) else { return }
        file.isClosed = true
        flow.end(slot: file.slot)
        append(view, file.path, file.name, Reached(position: 0), TimeMarks())
    }

    /// After a start: the rest of files that were renamed, moved, copied or packed while nobody watched, where no glob may name it.
    func openRemains() {
        var closed = memory.closed
        var nodes: [String: [FileNode: String]] = [:]
        for entry in memory.known where !closed.isUsed(entry) {
            // In its place: the scan goes on with it.
            if let view = try? FileView(entry.path), entry.identity.isSameInode(view.info), view.holds(entry.identity, entry.tail) {
                continue
            }
            guard let (path, view) = moved(entry, &nodes) ?? copy(of: entry), !files.contains(where: { $0.identity.isSameInode(view.info) })
            else { continue }
            let past = past(of: view, at: path, closed)
            let isRead = past.contains {
                view.isPacked ? $0.packedBytes == Int64(view.info.st_size) : $0.offset >= Int64(view.info.st_size)
            }
            closed.use(past)
            if !isRead { go(on: past, view, path) }
        }
        // They are read to their end and closed, unless a glob leads there.
        for file in files { file.rotatedAt = now }
    }

    /// Where a file is now that was renamed or moved nearby.
    private func moved(_ entry: Positions.Entry, _ nodes: inout [String: [FileNode: String]]) -> (String, FileView)? {
        for folder in Nearby.folders(of: entry.path, besides: true) {
            if nodes[folder] == nil { nodes[folder] = Nearby.nodes(in: folder) }
            if let path = nodes[folder]?[entry.identity.node], let view = try? FileView(path), view.holds(entry.identity, entry.tail) {
                return (path, view)
            }
        }
        return nil
    }

    /// The copy that rotation has made of a file that was emptied or packed.
    private func copy(of entry: Positions.Entry) -> (String, FileView)? {
        for folder in Nearby.folders(of: entry.path, besides: false) {
            for name in (try? FolderNames.list(folder)) ?? [] where Rotation.areRelated(name, entry.path) {
                let path = "\(folder)/\(name)"
                guard path != entry.path, let view = try? FileView(path), view.info.st_mode & S_IFMT == S_IFREG,
                    !entry.identity.isSameInode(view.info), isCopy(view, of: entry), view.holds(entry.identity, entry.tail)
                else { continue }
                return (path, view)
            }
        }
        return nil
    }
}

/// Where rotation moves files: beside the old place, below it, or to a folder beside it.
enum Nearby {
    private static let foldersMax = 200

    /// - Parameter besides: also folders beside that of the file. Texts are only compared within its own: others may have the same names.
    static func folders(of path: String, besides: Bool) -> [String] {
        var folders: [String] = []
        // Kubernetes' paths are links: the file is renamed where it is.
        for place in Set([path, realpath(path)]).sorted() {
            let own = Rotation.folder(place)
            folders += [own] + below(own) + (besides ? below(Rotation.folder(own)) : [])
        }
        var seen: Set<String> = []
        return Array(folders.filter { seen.insert($0).inserted }.prefix(foldersMax))
    }

    private static func below(_ folder: String) -> [String] {
        ((try? FolderNames.list(folder)) ?? []).map { folder == "/" ? "/\($0)" : "\(folder)/\($0)" }.filter { path in
            var info = stat()
            return lstat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFDIR
        }
    }

    static func realpath(_ path: String) -> String {
        guard let real = Glibc.realpath(path, nil) else { return path }
        defer { free(real) }
        return String(cString: real)
    }

    static func nodes(in folder: String) -> [FileNode: String] {
        var nodes: [FileNode: String] = [:]
        for name in (try? FolderNames.list(folder)) ?? [] {
            var info = stat()
            if lstat("\(folder)/\(name)", &info) == 0, info.st_mode & S_IFMT == S_IFREG { nodes[FileNode(info)] = "\(folder)/\(name)" }
        }
        return nodes
    }
}
