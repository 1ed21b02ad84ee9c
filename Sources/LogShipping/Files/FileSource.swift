import Glibc
import LogModel
import LogParsing
import ObjectStores

/// Follows files: finds them, reads them, knows them again after they were renamed, moved, emptied, copied or packed. Its thread is ``run()``.
///
/// Positions move only up to what every target has stored.
final class FileSource: Source {
    let options: FileOptions
    var flow: SourceFlow
    // Apart from `flow`: these are needed while it hands out a batch.
    let name: String
    let world: World
    let metrics: Metrics
    let ledger: Ledger
    let lineBytesMax: Int
    let watch = FileWatch()
    var files: [TailedFile] = []
    /// What is known of files that are not open: by which a new path is known again.
    var memory: FileMemory
    /// Files that may be copies of open ones, until that is clear.
    var suspects: [FileNode: Suspect] = [:]
    /// Paths whose failure was told.
    var failures: Set<String> = []
    /// Folders where the kernel does not tell of new names.
    var isBlind = false
    var isFirstScan: Bool
    private(set) var startedAt: Timestamp = 0
    let discovery: any FileDiscovery
    var targets: [FileTarget] = []
    /// Files of targets that have no labels yet, kept open so that their removal loses nothing.
    var pinned: [FileNode: (view: FileView, path: String, target: String)] = [:]
    /// Names whose entries from before the start have not been continued yet.
    var unresumed: Set<String>
    /// By `filename`: the folder that its files are rotated to if that is another, and the shapes of their names.
    var archives: [String: String] = [:]
    var rotatedShapes: [String: Set<String>] = [:]
    /// Folders without unread rotated files, and their state then.
    var examined: [String: (modified: Timestamp, lookouts: Set<Lookout>)] = [:]
    var hasUndecidedFile = false
    /// When the agent last resumed watching, and when each path was last seen to be rotated.
    private(set) var gapEndedAt: Timestamp = 0
    private var lookedAt: Timestamp = 0
    var rotationSeenAt: [String: Timestamp] = [:]
    /// The last bytes of files that begin like an open one, and their change time then.
    var copyEnds: [FileNode: (changed: Timestamp, end: FileTail)] = [:]
    /// Matched files with nothing to read, compressed or binary, and their change time when that was found.
    var finished: [FileNode: Timestamp] = [:]
    /// Where another agent was in files at its end.
    let inherited: [String: Int64]
    private var scannedAt: Timestamp = .min
    private var sweptAt: Timestamp = .min
    private var nextSlot = 0
    /// No file needs anything before the kernel tells of a change.
    var isIdle = false
    private var record = Record()
    private var buffer = [UInt8](repeating: 0, count: 256 << 10)

    /// All files and folders are looked at that often, though the kernel says that nothing has changed.
    private static let sweepNanoseconds = 60 * Timestamp.nanosecondsPerSecond

    /// - Parameter discovery: nil follows the options' paths.
    init(_ options: FileOptions, _ place: SourcePlace, discovery: (any FileDiscovery)? = nil) throws {
        let say = { [world = place.flow.world, name = place.flow.name] (message: String) in world.say("source \(name): \(message)") }
        self.discovery = discovery ?? TargetFiles(options, labels: place.flow.baseLabels, say: say)
        self.options = options
        flow = place.flow
        name = flow.name
        world = flow.world
        metrics = flow.metrics
        ledger = flow.batcher.ledger
        lineBytesMax = place.lineBytesMax
        memory = try FileMemory(place.flow, path: "\(place.stateFolder)/\(flow.name).positions.json")
        isFirstScan = memory.isNew
        unresumed = Set(memory.known.map(\.name))
        inherited = try memory.isNew ? options.positionsFrom.map { try PromtailPositions.read($0) } ?? [:] : [:]
    }

    var now: Timestamp { world.clock.now() }

    /// Reads until the agent stops, then hands in what was read.
    func run() {
        // Called between filling a batch and sending it: the marks must be on disk first.
        flow.batcher.beforeSend = { [unowned self] in self.memory.saveBeforeSending(self.files) }
        startedAt = now
        while !flow.isOver {
            let hasRead = look()
            if !isIdle && files.contains(where: \.isClosed) {
                for file in files where file.isClosed { watch.forget(slot: file.slot) }
                files.removeAll(where: \.isClosed)
            }
            flow.tick()
            memory.take(ledger.takeProgress(), files)
            if !isFirstScan { memory.save(files, now: now) }
            if !hasRead {
                watch.wait(seconds: min(options.pollSeconds, hasNewNames ? max(0.01, options.eventScanSeconds) : 0.25, 0.25))
            } else if !files.contains(where: \.isReady) {
                // A program that writes line by line must not wake us for each.
                OwnThread.sleep(seconds: min(options.pollSeconds, 0.02))
            }
        }
        // What stages and files hold is read again: only whole lines are handed in.
        flow.suspend()
    }

    /// Commits what has been stored meanwhile.
    func finish() {
        memory.take(ledger.takeProgress(), files)
        if !isFirstScan || !files.isEmpty { memory.save(files, now: now, force: true) }
    }

    /// Looks for files where that is due, and reads those that have changed.
    private func look() -> Bool {
        if now - lookedAt > 2 * Timestamp.nanosecondsPerSecond { gapEndedAt = now }
        lookedAt = now
        let changes = watch.takeChanges()
        let isSweep = changes.missed || sweptAt == .min || now - sweptAt >= Self.sweepNanoseconds
        if isSweep { sweptAt = now }
        if changes.names { hasNewNames = true }
        if let discovered = discovery.poll(now: now, hasNewNames: hasNewNames) {
            (targets, hasNewNames, scannedAt) = (discovered, true, .min)
            openRemains()
        }
        let isDue = scannedAt == .min || Double(now - scannedAt) >= (hasNewNames ? options.eventScanSeconds : options.rescanSeconds) * 1e9
        if isDue && (isSweep || isBlind || hasNewNames || hasUndecidedFile || !suspects.isEmpty || isFirstScan) {
            hasNewNames = false
            scannedAt = now
            scan()
        }
        if isIdle && !isSweep && changes.files.isEmpty { return false }
        isIdle = true
        var hasRead = false
        /// Names with a rotated file that is not read to its end: its lines come first.
        var behind: Set<String> = []
        // New files may join while one is read.
        for file in files where !flow.isOver {
            if isSweep || !file.isWatched || changes.files.contains(file.slot) { file.isReady = true }
            if file.isReady, behind.isEmpty || !behind.contains(file.name), read(file) { hasRead = true }
            if file.isReady && !file.isClosed && file.rotatedAt != nil { behind.insert(file.name) }
            if !file.isReady && (file.rotatedAt != nil || file.holdsText) { rest(file) }
            if file.isReady || file.isClosed || !file.isWatched || file.rotatedAt != nil || file.holdsText { isIdle = false }
        }
        return hasRead
    }

    /// The kernel has told of some since the last scan.
    var hasNewNames = false

    func newSlot() -> Int {
        nextSlot += 1
        return nextSlot
    }

    /// Tells and counts a failure, once for each file.
    func report(_ path: String, _ reason: String) {
        guard failures.insert(path).inserted else { return }
        metrics.add("logship_file_failures_total", [("source", name)])
        world.say("source \(name): \(path): \(reason)")
    }

    /// Reports a file that is not text, and counts it as one rejected record.
    func reject(_ path: String, _ binary: BinaryInput) {
        if !failures.contains(path) { flow.reject() }
        report(path, "\(binary)")
    }

    // MARK: Reading

    /// Reads a few parts of a file; false when there was nothing.
    private func read(_ file: TailedFile) -> Bool {
        var parts = 0
        while parts < 4, !flow.isOver, !file.isClosed {
            let before = (position: file.text.position, pendingBytes: file.text.pendingBytes)
            let count = file.unpacker == nil ? readPart(file) : readPackedPart(file)
            if count == 0 {
                file.isReady = false
                break
            }
            file.lastByteAt = now
            if file.text.position != before.position || before.pendingBytes == 0 { file.lineBegunAt = now }
            parts += 1
        }
        return parts > 0
    }

    private func readPart(_ file: TailedFile) -> Int {
        let before = file.last.count
        var room = Int64(buffer.count - before)
        let known = file.marks.known(at: file.readOffset)
        if let known { room = min(room, known) }
        let got = pread(file.descriptor, &buffer, Int(room) + before, off_t(file.readOffset) - off_t(before))
        if got < 0 {
            report(file.path, "cannot be read: \(String(cString: strerror(errno)))")
            return 0
        }
        // What was read last must still stand there: else somebody has emptied the file, and perhaps filled it again.
        guard got >= before, buffer[..<before].elementsEqual(file.last) else {
            emptied(file)
            return 0
        }
        let count = got - before
        if count == 0 { return 0 }
        if file.readOffset == 0 && Packing(buffer[..<got]) != nil {
            isPacked(file)
            return 0
        }
        if file.readOffset == 0 {
            let head = Array(buffer[..<min(got, FileIdentity.headBytesMax)])
            if options.format.encoding == nil, let binary = BinaryInput(head: head) {
                reject(file.path, binary)
                close(file)
                return 0
            }
            rotationSeenAt[file.name] = now
            // It may have been truncated and written again since it was opened.
            file.identity = FileIdentity(device: file.identity.device, inode: file.identity.inode, head: head)
            file.parser.prepare(head: head)
        }
        if known == nil { file.marks.append(start: file.readOffset, end: file.readOffset + Int64(count), time: now) }
        file.readOffset += Int64(count)
        file.last = Array(buffer[max(0, got - FileTail.bytesMax)..<got])
        if file.identity.headCount < FileIdentity.headBytesMax { file.identity.grow(file.descriptor, to: file.readOffset) }
        buffer.withUnsafeBytes { take(UnsafeRawBufferPointer(rebasing: $0[before..<got]), of: file) }
        if file.marks.isCut(file.readOffset) { endLine(of: file) }
        return count
    }

    private func readPackedPart(_ file: TailedFile) -> Int {
        guard let unpacker = file.unpacker else { return 0 }
        let packed = FileView.read(file.descriptor, 64 << 10, at: file.readOffset)
        guard !packed.isEmpty else {
            // All was read, and no member is open: done.
            if unpacker.isBetweenMembers && file.readOffset > 0 { close(file) }
            return 0
        }
        file.readOffset += Int64(packed.count)
        do throws(Unpacker.Damage) {
            _ = try packed.withBytes { (bytes) throws(Unpacker.Damage) -> Bool in
                try unpacker.take(bytes) { part in
                    let skipped = min(file.skip, Int64(part.count))
                    file.skip -= skipped
                    let rest = UnsafeRawBufferPointer(rebasing: part[Int(skipped)...])
                    if rest.isEmpty { return true }
                    let start = file.text.position + Int64(file.text.pendingBytes)
                    if file.marks.known(at: start) == nil {
                        file.marks.append(start: start, end: start + Int64(rest.count), time: now)
                    }
                    take(rest, of: file)
                    return true
                }
            }
        } catch {
            report(file.path, "\(error); the rest of the file is skipped")
            close(file)
        }
        return packed.count
    }

    private func take(_ part: UnsafeRawBufferPointer, of file: TailedFile) {
        Self.take(part, of: file, &file.text, &file.parser, &flow, &record)
    }

    /// What it changes comes in once for a part: to look it up for each line costs as much as some lines do.
    private static func take(
        _ part: UnsafeRawBufferPointer, of file: TailedFile, _ text: inout TextLines, _ parser: inout LineParser, _ flow: inout SourceFlow,
        _ record: inout Record
    ) {
        text.take(part) { line, start, end in
            give(line, start, end, file, &parser, &flow, &record)
            return true
        }
    }

    /// Ends a line, and a record of parts, that nothing has ended.
    func endLine(of file: TailedFile) {
        file.text.flush { line, start, end in
            Self.give(line, start, end, file, &file.parser, &flow, &record)
            return true
        }
        Self.begin(file, at: file.text.position, flow, &record)
        while file.parser.takeHeld(into: &record, all: true) {
            flow.take(.record, &record, as: file.parser.format, heldStart: file.parser.heldStart)
            Self.begin(file, at: file.text.position, flow, &record)
        }
    }

    private static func begin(_ file: TailedFile, at start: Int64, _ flow: borrowing SourceFlow, _ record: inout Record) {
        flow.begin(
            &record, labels: file.labels, time: file.marks.time(of: start) ?? flow.world.clock.now(),
            origin: flow.hasStages ? file.origin : Fields())
        record.slot = file.slot
        record.start = start
        record.end = start
    }

    private static func give(
        _ line: UnsafeRawBufferPointer, _ start: Int64, _ end: Int64, _ file: TailedFile, _ parser: inout LineParser,
        _ flow: inout SourceFlow, _ record: inout Record
    ) {
        begin(file, at: start, flow, &record)
        record.end = end
        let outcome = parser.parse(line, into: &record)
        flow.take(outcome, &record, as: parser.format, heldStart: parser.heldStart)
        while parser.hasMore {
            begin(file, at: start, flow, &record)
            record.end = end
            guard parser.takeHeld(into: &record, all: false) else { break }
            flow.take(.record, &record, as: parser.format, heldStart: parser.heldStart)
        }
    }

    /// At the end of a file: a last line that waits too long, a file that was renamed long ago.
    private func rest(_ file: TailedFile) {
        let idle = Double(now - file.lastByteAt) / 1e9
        let isOver =
            file.rotatedAt.map { Double(now - $0) / 1e9 >= options.rotateWaitSeconds && idle >= options.rotateWaitSeconds } ?? false
        let hasCarriageReturns = file.last.last == 0x0D && Double(now - file.lineBegunAt) / 1e9 >= options.partialLineSeconds
        if file.holdsText && (idle >= options.partialLineSeconds || isOver || hasCarriageReturns) { cut(file) }
        if isOver { close(file) }
    }

    /// Ends what is held, and remembers the place: after a restart it ends there again.
    private func cut(_ file: TailedFile) {
        file.marks.cut(at: file.text.position + Int64(file.text.pendingBytes))
        endLine(of: file)
    }

    func close(_ file: TailedFile) {
        if file.isClosed { return }
        if file.holdsText { cut(file) }
        leave(file)
    }

    /// Closes a file without ending what is held of its last line.
    func leave(_ file: TailedFile) {
        file.isClosed = true
        memory.closed(file, end: file.parser.heldStart ?? file.text.position, now: now)
        flow.end(slot: file.slot)
    }
}
