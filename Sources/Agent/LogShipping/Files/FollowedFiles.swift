import Glibc
import LogModel
import LogParsing

/// The open files of a source, in reading order, with their watches and positions.
///
/// Positions move only up to what every target has stored.
final class FollowedFiles {
    let reader: FileReader
    let watch = FileWatch()
    private(set) var files: [TailedFile] = []
    var memory: FileMemory
    /// No file needs anything before the kernel reports a change.
    var isIdle = false
    private let options: FileOptions
    private let lineBytesMax: Int
    private let clock: WallClock
    private let ledger: Ledger
    private let startedAt: Timestamp
    private var lastSlot = 0

    /// - Throws: if the positions file exists and cannot be read.
    init(_ options: FileOptions, _ place: SourcePlace, reader: FileReader) throws {
        self.options = options
        self.reader = reader
        lineBytesMax = place.lineBytesMax
        clock = place.flow.world.clock
        startedAt = clock.now()
        ledger = place.flow.batcher.ledger
        memory = try FileMemory(place.flow, path: "\(place.stateFolder)/\(place.flow.name).positions.json")
    }

    var now: Timestamp { clock.now() }

    func isOpen(_ node: FileNode) -> Bool { files.contains { !$0.isClosed && $0.identity.node == node } }

    /// Takes over the view's descriptor.
    ///
    /// - Parameter name: the `filename` of its lines.
    @discardableResult
    func add(_ view: FileView, at path: String, name: String, labels: Fields, from: Reached, marks: TimeMarks) -> TailedFile {
        // In the middle of a file no byte order mark comes.
        let mark = view.isPacked || from.position == 0 ? nil : TextEncoding.mark(view.head)?.encoding
        var from = from
        // Once a line has a mark it may have been sent, and its time must not change.
        if from == Reached(position: 0) && marks.marks.isEmpty { from.place = placeAfterRotation(of: view, name: name) }
        lastSlot += 1
        let file = TailedFile(
            slot: lastSlot, descriptor: view.take(), path: path, name: name, identity: FileIdentity(view),
            from: from, marks: marks,
            text: TextLines(encoding: options.format.encoding ?? mark, lineBytesMax: lineBytesMax + 1, position: from.position),
            parser: LineParser(options.format.format, options: options.format.records, lineBytesMax: lineBytesMax, key: path),
            targetLabels: labels, labels: options.labels(of: name, target: labels), now: now)
        if view.isPacked || from.position > 0 { file.parser.prepare(head: view.head, isResumed: from.position > 0) }
        if view.isPacked {
            file.unpacker = view.packing.map { Unpacker($0) }
            file.skip = from.position
            file.readOffset = 0
        } else {
            let count = min(Int64(FileTail.bytesMax), from.position)
            file.last = file.bytes(Int(count), at: from.position - count)
        }
        if reader.flow.mayChangeTimes { file.writes = observer(of: file, view) }
        file.isWatched = watch.watch(file: file.descriptor, slot: file.slot)
        reader.flow.begin(slot: file.slot, at: from.place, earlierEnd: marks.earlierEnd)
        files.append(file)
        isIdle = false
        return file
    }

    /// Continues what was observed of a file, or of the one that it follows.
    private func observer(of file: TailedFile, _ view: FileView) -> WriteObserver {
        if let last = file.marks.marks.last { return WriteObserver(zones: last.window.zones, start: last.window.start) }
        let folder = Rotation.folder(file.name)
        func earlierMark(_ name: String, _ marks: TimeMarks) -> TimeMarks.Mark? {
            guard let mark = marks.marks.last, !mark.window.zones.isEmpty, Rotation.folder(name) == folder else { return nil }
            return Rotation.areRelated(name, file.name) ? mark : nil
        }
        let marks = files.compactMap { earlierMark($0.name, $0.marks) } + memory.closedEntries.compactMap { earlierMark($0.name, $0.marks) }
        let earlier = marks.max { $0.time < $1.time }?.window
        var observer = WriteObserver(zones: earlier?.zones ?? [], start: earlier?.start)
        // A file that was moved here, or copied with its times, is older.
        let created = min(view.born ?? .max, view.modified)
        if created > startedAt && !view.isPacked { observer.sawEnd(at: created) }
        return observer
    }

    func relabel(_ file: TailedFile, target: Fields) {
        guard file.targetLabels != target else { return }
        file.targetLabels = target
        file.labels = options.labels(of: file.name, target: target)
    }

    /// Nil for the first file of a name, and for one that replaces a deleted file and begins as it did: those lines are duplicates.
    private func placeAfterRotation(of view: FileView, name: String) -> LinePlaces.Place? {
        if let open = files.last(where: { $0.name == name && !$0.isClosed }), let info = open.info() {
            if info.st_nlink == 0 && open.identity.matches(head: view.head) { return nil }
            return .afterRotation(from: open.stored.place, size: max(Int64(info.st_size), open.text.position))
        }
        guard let (entry, end) = memory.latest(named: name) else { return nil }
        if entry.identity.inode == 0 && entry.identity.matches(head: view.head) { return nil }
        return .afterRotation(from: entry.place, size: end)
    }

    /// Moves the file that has a name now after those that were rotated from it.
    func readLast(_ name: String) {
        func isCurrent(_ file: TailedFile) -> Bool { file.name == name && file.rotatedAt == nil }
        files = files.filter { !isCurrent($0) } + files.filter(isCurrent)
    }

    func close(_ file: TailedFile) {
        if file.isClosed { return }
        if file.holdsText { reader.cut(file) }
        leave(file)
    }

    /// Closes a file without ending its incomplete last line.
    func leave(_ file: TailedFile) {
        file.isClosed = true
        memory.closed(file, end: file.parser.heldStart ?? file.text.position, now: now)
        reader.flow.end(slot: file.slot)
    }

    /// Closes a file of which nothing was read, without leaving an entry.
    func discard(_ file: TailedFile) {
        file.isClosed = true
        reader.flow.end(slot: file.slot)
    }

    func removeClosed() {
        guard !isIdle, files.contains(where: \.isClosed) else { return }
        for file in files where file.isClosed { watch.forget(slot: file.slot) }
        files.removeAll(where: \.isClosed)
    }

    /// Advances the positions to what has been stored meanwhile.
    func takeProgress() { memory.take(ledger.takeProgress(), files) }

    func savePositions(force: Bool = false) { memory.save(files, now: now, force: force) }

    /// Returns false if the agent stops before the positions are on disk.
    func saveBeforeSending() -> Bool { memory.saveBeforeSending(files) }
}
