import Glibc
import LogModel
import ObjectStores

/// What a source knows of files, on disk: how far each is stored, also of those that are closed or gone.
struct FileMemory {
    private let name: String
    private let path: String
    private let world: World
    private let metrics: Metrics
    private let health: SourceHealth
    private let isStopping: @Sendable () -> Bool
    /// Not in a dry run.
    private let saves: Bool
    /// Whether there was no file.
    let isNew: Bool
    /// Seconds since 1970: every file that was read and modified after this has an entry.
    private(set) var horizon: Int64
    /// The time for which the source was stopped before this start, or a longer one; nil at the first start.
    let stop: TimeRange?
    /// The files that globs match, and rotated ones that are still followed. Their entries never expire.
    var matched: Set<FileNode> = []
    /// Files that are not open.
    private(set) var known: [Positions.Entry] = [] { didSet { knownBytes = nil } }
    private struct Closing {
        var entry: Positions.Entry
        /// Up to where it was read.
        var end: Int64
        /// Another file goes on from there: the entry counts only until all is stored.
        var isSuperseded = false
    }

    /// Files that are closed while lines of theirs are under way.
    private var closing: [Int: Closing] = [:] { didSet { isChanged = true } }
    private var isChanged = true
    /// Entries as they were last written.
    private var knownBytes: [[UInt8]]?
    private var openBytes: [Int: [UInt8]] = [:]
    private var savedAt: Timestamp = 0
    private var lastSaved: [UInt8] = []

    /// - Throws: when the file is there and cannot be read.
    init(_ flow: SourceFlow, path: String) throws {
        (name, self.path, world, metrics) = (flow.name, path, flow.world, flow.metrics)
        isStopping = flow.isStopping
        health = flow.health
        saves = flow.show == nil
        let bytes = try world.disk.readWhole(path)
        isNew = bytes == nil
        let positions = try bytes.map { try Positions($0, path: path) } ?? Positions()
        horizon = positions.horizon ?? positions.entries.map(\.seenAt).max() ?? world.clock.now() / Timestamp.nanosecondsPerSecond
        known = positions.entries
        let lastActive = positions.entries.map(\.seenAt).reduce(horizon, max) - 1
        stop = isNew ? nil : TimeRange(start: lastActive.saturatingMultiply(by: .nanosecondsPerSecond), end: world.clock.now())
    }

    /// Entries of files that are closed, those first that were closed last.
    var closed: KnownFiles { KnownFiles(closing.sorted { $0.key > $1.key }.map(\.value.entry) + known.reversed()) }

    /// The same in no order, and without an index.
    var closedEntries: some Sequence<Positions.Entry> { [known, closing.values.map(\.entry)].joined() }

    /// The closed file of a name that was read last, and how far it was read.
    func latest(named name: String) -> (entry: Positions.Entry, end: Int64)? {
        func readTime(_ entry: Positions.Entry) -> Timestamp { entry.marks.marks.last?.time ?? .min }
        var files: [(entry: Positions.Entry, end: Int64)] = []
        for file in closing.values where file.entry.name == name { files.append((file.entry, file.end)) }
        for entry in known where entry.name == name && !entry.wasSkipped { files.append((entry, entry.offset)) }
        return files.max { readTime($0.entry) < readTime($1.entry) }
    }

    /// A file goes on under another identity or name.
    mutating func remove(_ entries: [Positions.Entry]) {
        known.removeAll { entries.contains($0) }
        for (slot, closed) in closing where entries.contains(closed.entry) { supersede(slot: slot) }
    }

    /// Marks the entries of files that are gone, so that their gap is reported only once.
    mutating func noteGapReported(_ entries: [Positions.Entry]) {
        for index in known.indices where entries.contains(known[index]) { known[index].isGapReported = true }
    }

    /// Records that an entry's file no longer exists, and returns the changed entry.
    mutating func noteDeleted(_ entry: Positions.Entry) -> Positions.Entry {
        guard let index = known.firstIndex(of: entry) else { return entry }
        known[index].identity.inode = 0
        return known[index]
    }

    /// Records a file that is not shipped, such as one rotated before the first start, so that it is not taken for new later.
    mutating func skip(_ view: FileView, path: String, name: String, now: Timestamp) {
        let size = Int64(view.info.st_size)
        if view.isPacked && view.info.st_mtim.tv_sec < horizon - 1
            || known.contains(where: {
                $0.identity.isSame(as: view) && $0.identity.headCount > 0 && $0.identity.matches(head: view.head)
            })
        {
            return
        }
        var entry = Positions.Entry(
            path: path, name: name, identity: FileIdentity(view), offset: view.isPacked ? 0 : size,
            marks: TimeMarks(),
            seenAt: now / Timestamp.nanosecondsPerSecond)
        if view.isPacked { entry.packedBytes = size } else { entry.tail = view.end }
        known.append(entry)
    }

    /// Whether all of a file is stored, or under way, according to its entries.
    func isRead(_ view: FileView, _ entries: [Positions.Entry]) -> Bool {
        if view.isPacked { return entries.contains { $0.packedBytes == Int64(view.info.st_size) } }
        let end = closing.values.filter { entries.contains($0.entry) }.map(\.end).max() ?? entries.map(\.offset).min()
        return end.map { $0 >= Int64(view.info.st_size) } ?? false
    }

    /// Keeps the latest entries of a path that is still followed, however old: its previous file is compressed only at the next rotation.
    private mutating func expire(_ files: [TailedFile], seconds: Int64) {
        guard known.count > Positions.keptMax || known.contains(where: { seconds - $0.seenAt > Positions.keptSeconds }) else { return }
        var spared = Dictionary(files.map { ($0.name, 4) }) { $1 }
        var kept: [Positions.Entry] = []
        for entry in known.reversed() {
            spared[entry.name]? -= 1
            let isNeeded = spared[entry.name] ?? -1 >= 0 || matched.contains(entry.identity.node)
            if kept.count < Positions.keptMax && (seconds - entry.seenAt <= Positions.keptSeconds || isNeeded) {
                kept.append(entry)
            } else {
                horizon = max(horizon, entry.seenAt.saturatingAdd(2))
            }
        }
        if kept.count < known.count { known = kept.reversed() }
    }

    mutating func supersede(slot: Int) { closing[slot]?.isSuperseded = true }

    mutating func closed(_ file: TailedFile, end: Int64, now: Timestamp) {
        var entry = file.entry(seenAt: now / Timestamp.nanosecondsPerSecond)
        // Nobody has the file any more: its number will be given to another.
        if file.info()?.st_nlink == 0 { entry.identity.inode = 0 }
        closing[file.slot] = Closing(entry: entry, end: end)
        openBytes[file.slot] = nil
    }

    /// Takes what was stored.
    mutating func take(_ progress: [Int: Reached], _ files: [TailedFile]) {
        if !progress.isEmpty {
            var open: [Int: TailedFile] = [:]
            for file in files where progress[file.slot] != nil { open[file.slot] = file }
            for (slot, reached) in progress {
                if let file = open[slot], !file.isClosed, reached.position > file.stored.position {
                    file.stored = reached
                    file.marks.forget(before: reached.position)
                } else if closing[slot] != nil, reached.position > closing[slot]!.entry.offset {
                    closing[slot]!.entry.offset = reached.position
                    closing[slot]!.entry.place = reached.place
                    closing[slot]!.entry.marks.forget(before: reached.position)
                }
            }
        }
        // A closed file of which all is stored is history; a copy of it is known again by it.
        for (slot, closed) in closing where closed.entry.offset >= closed.end {
            if !closed.isSuperseded { known.append(closed.entry) }
            closing[slot] = nil
        }
    }

    /// Lines whose times are on no disk would come with others after a kill, and be there twice: a disk that fails or is full is waited for.
    ///
    /// - Returns: false when the agent stops meanwhile.
    mutating func saveBeforeSending(_ files: [TailedFile]) -> Bool {
        while !save(files, now: world.clock.now(), force: true) {
            if isStopping() { return false }
            OwnThread.sleep(seconds: 1)
        }
        return true
    }

    /// Writes positions where something changed: at once, or at most every second. False when that failed.
    @discardableResult
    mutating func save(_ files: [TailedFile], now: Timestamp, force: Bool = false) -> Bool {
        guard saves, force || now - savedAt >= Timestamp.nanosecondsPerSecond else { return true }
        guard isChanged || knownBytes == nil || files.contains(where: \.isChanged) else { return true }
        savedAt = now
        let seconds = now / Timestamp.nanosecondsPerSecond
        expire(files, seconds: seconds)
        if knownBytes == nil { knownBytes = known.map(\.bytes) }
        var entries: [[UInt8]] = []
        for file in files where !file.isClosed {
            if file.isChanged || openBytes[file.slot] == nil {
                openBytes[file.slot] = file.entry(seenAt: seconds).bytes
                file.isChanged = false
            }
            entries.append(openBytes[file.slot] ?? [])
        }
        for (_, closed) in closing.sorted(by: { $0.key < $1.key }) {
            var entry = closed.entry
            // A compressed file is complete only when its last line is stored.
            if entry.packedBytes != nil { entry.packedBytes = 0 }
            entries.append(entry.bytes)
        }
        let bytes = Positions.bytes(entries + (knownBytes ?? []), horizon: horizon)
        isChanged = false
        if bytes == lastSaved { return true }
        do throws(DiskError) {
            try world.disk.writeWhole(bytes, to: path)
            lastSaved = bytes
            health.record(.state, of: path, nil)
            return true
        } catch {
            isChanged = true
            metrics.add("logship_position_failures_total", [("source", name)])
            world.say("source \(name): \(error); retrying in a second")
            health.record(.state, of: path, .state(error))
            return false
        }
    }
}
