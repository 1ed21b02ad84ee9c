import LogModel
import LogParsing

/// Follows files through renames, moves, truncation, copies and compression. Its loop, ``run()``, decides when to scan and what to read.
package final class FileSource: Source {
    private let options: FileOptions
    private let discovery: any FileDiscovery
    private let reader: FileReader
    private let followed: FollowedFiles
    private let tracker: RotationTracker
    private let scanner: FileScanner
    private var scannedAt: Timestamp = .min
    private var sweptAt: Timestamp = .min
    private var restingCheckedAt: Timestamp = .min
    private var lookedAt: Timestamp = .min

    /// All files and folders are checked this often, even if the kernel reports no change.
    private static let sweepNanoseconds = 60 * Timestamp.nanosecondsPerSecond

    /// - Parameter discovery: nil follows the options' paths.
    package init(_ options: FileOptions, _ place: SourcePlace, discovery: (any FileDiscovery)? = nil) throws {
        let say = { [world = place.flow.world, name = place.flow.name] (message: String) in world.say("source \(name): \(message)") }
        self.discovery = discovery ?? TargetFiles(options, labels: place.flow.baseLabels, health: place.flow.health, say: say)
        self.options = options
        let access = FileAccess(source: place.flow.name, world: place.flow.world, metrics: place.flow.metrics)
        reader = FileReader(place.flow, hasEncoding: options.format.encoding != nil, access: access)
        followed = try FollowedFiles(options, place, reader: reader)
        tracker = try RotationTracker(options, followed: followed, access: access)
        scanner = FileScanner(options, followed: followed, tracker: tracker, access: access)
    }

    private var now: Timestamp { followed.now }

    /// Reads until the agent stops, then hands in what was read.
    package func run() {
        // Called between filling a batch and sending it: the marks must be on disk first.
        reader.flow.batcher.beforeSend = { [unowned followed] in followed.saveBeforeSending() }
        tracker.policy.startedAt = now
        while !reader.flow.isOver {
            let hasRead = look()
            followed.removeClosed()
            reader.flow.tick()
            followed.takeProgress()
            if !tracker.policy.isFirstScan { followed.savePositions() }
            if !hasRead {
                if !tracker.hasNewNames { reader.flow.world.onIdle(!tracker.policy.isWaiting) }
                let untilScan = tracker.hasNewNames ? max(0.01, options.eventScanSeconds) : 0.25
                followed.watch.wait(seconds: min(options.pollSeconds, untilScan, 0.25))
            } else if !followed.files.contains(where: \.isReady) {
                // A program that writes line by line must not wake us for each.
                OwnThread.sleep(seconds: min(options.pollSeconds, 0.02))
            }
        }
        tracker.reportWritersOfDeletedFiles()
        // What stages and files hold is read again: only whole lines are handed in.
        reader.flow.suspend(endedSlots: followed.files.filter { $0.sizeSeen <= $0.readOffset }.map(\.slot))
    }

    /// Commits what has been stored meanwhile.
    package func finish() {
        followed.takeProgress()
        if !tracker.policy.isFirstScan || !followed.files.isEmpty { followed.savePositions(force: true) }
    }

    /// Scans if that is due, and reads the files that have changed. Returns false if there was nothing to read.
    private func look() -> Bool {
        tracker.policy.noteLook(at: now)
        let time = now
        let previousLook = exchange(&lookedAt, with: time)
        let changes = followed.watch.takeChanges()
        let isSweep = changes.missed || sweptAt == .min || now - sweptAt >= Self.sweepNanoseconds
        if isSweep { sweptAt = now }
        if changes.names { tracker.hasNewNames = true }
        pollTargets()
        scanIfDue(isSweep: isSweep)
        if Double(time.saturatingSubtract(restingCheckedAt)) >= options.rescanSeconds * 1e9 {
            restingCheckedAt = time
            tracker.wakeHeldFiles(scanner.targets)
            tracker.wakeRestingFiles(scanner.targets)
        }
        if followed.isIdle && !isSweep && changes.files.isEmpty { return false }
        followed.isIdle = true
        var hasRead = false
        /// Names with a rotated file that is not read to its end: its lines come first.
        var behind: Set<String> = []
        // New files may join while one is read.
        for file in followed.files where !reader.flow.isOver {
            // The kernel had reported no change until then.
            if file.isWatched && !file.isReady && !file.isPacked { file.writes.sawEnd(at: previousLook) }
            if isSweep || !file.isWatched || changes.files.contains(file.slot) { file.isReady = true }
            if file.isReady, behind.isEmpty || !behind.contains(file.name), read(file) { hasRead = true }
            if file.isReady && !file.isClosed && file.rotatedAt != nil { behind.insert(file.name) }
            if !file.isReady && file.needsTimer { rest(file) }
            if file.isReady || file.isClosed || !file.isWatched || file.needsTimer { followed.isIdle = false }
        }
        return hasRead
    }

    private func pollTargets() {
        guard let targets = discovery.poll(now: now, hasNewNames: tracker.hasNewNames) else { return }
        scanner.targets.all = targets
        tracker.hasNewNames = true
        scannedAt = .min
        tracker.releaseHeldFiles(outside: scanner.targets)
        tracker.resume(scanner.targets)
    }

    private func scanIfDue(isSweep: Bool) {
        let interval = tracker.hasNewNames ? options.eventScanSeconds : options.rescanSeconds
        guard scannedAt == .min || Double(now - scannedAt) >= interval * 1e9 else { return }
        guard isSweep || scanner.isBlind || tracker.hasNewNames || tracker.policy.isWaiting else { return }
        tracker.hasNewNames = false
        scannedAt = now
        for folder in discovery.folders { _ = followed.watch.watch(folder: folder) }
        tracker.wakeHeldFiles(scanner.targets)
        scanner.scan()
        if discovery.isSettled { tracker.policy.isFirstScan = false }
        reader.flow.metrics.set("logship_open_files", [("source", reader.flow.name)], Double(followed.files.count))
    }

    private func read(_ file: TailedFile) -> Bool {
        let reading = reader.read(file)
        if let time = reading.firstBytesAt { tracker.policy.noteRotation(of: file.name, at: time) }
        switch reading.event {
        case nil: break
        case .finished: followed.close(file)
        case .truncated: tracker.continueAfterTruncation(file)
        case .compressed:
            followed.discard(file)
            // A scan finds out whether it is a copy.
            tracker.hasNewNames = true
        }
        return reading.partCount > 0
    }

    /// At the end of a file: ends a last line that has waited too long, and closes a file that was rotated long ago.
    private func rest(_ file: TailedFile) {
        let idle = Double(now - file.lastByteAt) / 1e9
        // A compressed file is closed as soon as it is complete.
        if file.isPacked && !file.isClosed && idle >= options.rotateWaitSeconds { tracker.closeIfAbandoned(file) }
        if file.isClosed { return }
        let isOver =
            file.rotatedAt.map { Double(now - $0) / 1e9 >= options.rotateWaitSeconds && idle >= options.rotateWaitSeconds } ?? false
        if file.holdsText {
            // The writer of a rotated file may still finish its line.
            guard isOver && options.partialLineSeconds != nil || isLastLineOverdue(of: file, idleSeconds: idle) else { return }
            reader.cut(file)
        }
        if isOver && !file.isPacked { tracker.rest(file) }
    }

    private func isLastLineOverdue(of file: TailedFile, idleSeconds: Double) -> Bool {
        if file.last.last == 0x0D {
            return Double(now - file.lineBegunAt) / 1e9 >= options.partialLineSeconds ?? PartialLineWait.withoutWriterSeconds
        }
        if let seconds = options.partialLineSeconds { return idleSeconds >= seconds }
        return PartialLineWait.hasPassed(idleSeconds: idleSeconds, hasMasks: reader.flow.hasMasks) {
            tracker.writers(of: file.descriptor, file.identity.node)
        }
    }
}
