import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogWAL

/// Replays the WAL on the local disk into heads, before any other thread uses the store.
///
/// A WAL that was written with more memory than there is now is flushed along the way. Each flush is an ordinary commit, whose position
/// covers whole files only: after a crash the rest is replayed again, and duplicates count once.
struct WALRecovery {
    private struct File {
        var number: UInt64
        var window: WALWindow<any Error>
        var header: WALReplay.Header
    }

    /// Nil: there was none.
    private var firstLog: UInt64?
    /// The files that are corrupt, truncated or missing and not yet recorded in the catalog, by number.
    private var damaged: [UInt64: WALDamage] = [:]
    private var isReconciled = false
    /// Why the heads cannot be flushed now.
    private var flushFailure: StorageError?
    private let store: LogStore
    private let logs: LogFolder
    /// The catalog before the replay.
    private let known: CatalogState
    private let listing: SegmentListing?

    init(_ store: LogStore, logs: LogFolder, known: CatalogState, listing: SegmentListing?) {
        (self.store, self.logs, self.known, self.listing) = (store, logs, known, listing)
    }

    /// Reads the files after the catalog's position, and returns the end of the WAL.
    mutating func replay() throws(StorageError) -> LogPlace {
        do {
            let all = try logs.numbers()
            let numbers = all.filter { [flushed = known.flushedLog] in $0 > flushed }
            try replayLeftovers(among: all)
            var tail = LogPlace(number: known.flushedLog, length: 0)
            var pending: File?
            for number in numbers {
                guard let file = try open(number, isLast: number == numbers.last) else { continue }
                // The file before is read when its successor tells how much of it counts.
                if let pending { tail = try replay(pending, next: file.header) }
                pending = file
                // A new catalog cannot know whether the predecessor of the first file was flushed.
                let mayBeFlushed = number == numbers.first && known.flushedLog == 0 && known.lifecycle.retention == nil
                let previous = file.header.previous
                if !mayBeFlushed && previous > known.flushedLog && file.header.previousLength > WALFormat.headerBytes
                    && !numbers.contains(previous)
                {
                    noteDamage(previous)
                }
                if file.header.number != number { noteDamage(number) }
            }
            if let pending { tail = try replay(pending, next: nil) }
            // Flush at once: until then every start reports the damage again, even after an operator has acknowledged it.
            let hasDamage = !damaged.isEmpty || store.state.withLock { $0.segments.lifecycle.damagedWAL != known.lifecycle.damagedWAL }
            if hasDamage { store.state.withLock { [tail] in $0.wal.seal(lastLog: tail.number) } }
            return tail
        } catch {
            if let error = error as? StorageError { throw error }
            throw StorageError(.cannotOpen, "cannot read the WAL in \(logs.folder): \(error)")
        }
    }

    /// Replays the files that the catalog calls flushed, unless its segments hold their entries. They stay until these are flushed again.
    private mutating func replayLeftovers(among numbers: [UInt64]) throws {
        let flushed = known.flushedLog
        var needed: [LeftoverWALFile] = []
        for (index, number) in numbers.enumerated() where number <= flushed {
            let name = "wal/" + WALFormat.fileName(number)
            // The garbage collector keeps a copy of these.
            if known.lifecycle.damagedWAL[name] != nil { continue }
            let file = try LeftoverWALFile(number, next: numbers.dropFirst(index + 1).first, in: logs)
            switch try file.examine(known, objects: store.objects, headBytesMax: store.options.replayedHeadBytesMax) {
            case .flushed: break
            case .needed: needed.append(file)
            case .undecided: try quarantine(file, as: name)
            }
        }
        if needed.isEmpty { return }
        let message = "WAL files are replayed although the catalog calls them flushed, because their lines were not found in its segments"
        store.report(StorageEvent(.warning, message, ["files": "\(needed.count)", "first": logs.path(needed[0].number)]))
        firstLog = numbers.first { $0 > flushed }
        store.state.withLock { state in
            state.retention.isNewStore = false
            state.wal.leftoverGeneration = .max
        }
        for file in needed {
            try file.forEachRecord { record, bytes in
                try makeRoom()
                insert(record, bytes: bytes, end: LogPlace(number: flushed, length: 0))
            }
        }
        store.state.withLock { state in
            state.wal.leftoverGeneration = state.wal.active.generation
            state.wal.seal(lastLog: state.wal.flushedLog)
        }
    }

    /// Leaves a file to the operator. It is recorded like a damaged one, so that queries carry a warning until it is dropped.
    private func quarantine(_ file: LeftoverWALFile, as name: String) throws {
        let kept = try logs.setAside(file.window.bytes(0..<file.window.size), of: WALFormat.fileName(file.number), at: 0)
        var damage = WALDamage(name: name, extent: nil, at: store.clock.now())
        damage.isQuarantined = true
        var change = CatalogChange()
        change.lifecycle.damagedWAL = [damage]
        try store.catalog.commit(change)
        let message = "a WAL file may hold both erased lines and the only copy of others, and is not replayed: see docs/how-to/recovery.md"
        store.report(StorageEvent(.error, message, ["file": name, "kept": kept]))
    }

    /// Compares the store with the catalog, once, and records the damage that was found so far. No flush may come before it.
    mutating func reconcile() throws(StorageError) {
        if !exchange(&isReconciled, with: true) {
            store.collector.collectUnfinishedFiles()
            do throws(StorageError) { try store.repair.run(walLimit: firstLog.map { $0 - 1 } ?? .max, listing: listing) } catch {
                guard error.kind == .unavailable else { throw error }
                let message = "cannot compare the store with the catalog, no segment is written until that succeeds"
                store.report(StorageEvent(.warning, message, ["error": error.message]))
            }
        }
        let flushed = store.state.withLock { $0.wal.flushedLog }
        var change = CatalogChange()
        change.lifecycle.damagedWAL = exchange(&damaged, with: [:]).filter { $0.key > flushed }.map(\.value)
        for lost in change.lifecycle.damagedWAL {
            store.report(StorageEvent(.error, "acknowledged entries are lost", ["error": lost.message]))
        }
        if !change.isEmpty { try store.catalog.commit(change) }
    }

    private mutating func noteDamage(_ number: UInt64, _ extent: Extent? = nil) {
        damaged[number] = WALDamage(name: "wal/" + WALFormat.fileName(number), extent: extent, at: store.clock.now())
    }

    /// Returns nil for a last file whose creation was cut off: nothing was acknowledged from it, and its number is used again.
    private mutating func open(_ number: UInt64, isLast: Bool) throws -> File? {
        let window = try logs.window(number)
        let start = Array(try window.bytes(0..<min(window.size, WALFormat.headerBytes)))
        let problem: FormatError
        do throws(FormatError) { return File(number: number, window: window, header: try WALReplay.header(start)) } catch {
            problem = error
        }
        if case .unknownVersion = problem.problem {
            throw StorageError(.cannotOpen, "WAL file \(logs.path(number)) \(problem): use the sigyn that wrote it")
        }
        if isLast && window.size <= WALFormat.headerBytes { return nil }
        store.state.withLock { $0.metrics.walDamagedRanges += 1 }
        let message = "a WAL file header is corrupt, its records are replayed without it"
        store.report(StorageEvent(.error, message, ["file": logs.path(number), "error": "\(problem)"]))
        // The header is synced before any record, so a crash does not explain this.
        if try WALReplay.read(window, file: "", limit: nil, isLast: isLast, take: { _, _ in }).end < window.size { noteDamage(number) }
        return File(number: number, window: window, header: WALReplay.Header(number: number, previous: 0, previousLength: 0))
    }

    private mutating func replay(_ file: File, next: WALReplay.Header?) throws -> LogPlace {
        let name = WALFormat.fileName(file.number)
        let limit = next.flatMap { $0.previous == file.number ? $0.previousLength : nil }
        firstLog = firstLog ?? file.number
        store.state.withLock { $0.retention.isNewStore = false }
        let contents = try WALReplay.read(file.window, file: name, limit: limit, isLast: next == nil) { record, range in
            let end = LogPlace(number: file.number, length: range.upperBound)
            try makeRoom()
            insert(record, bytes: range.count, end: end)
        }
        if contents.end < limit ?? 0 { noteDamage(file.number) }
        for damage in contents.damage { try handle(damage, in: file) }
        store.state.withLock { [store] state in
            (state.wal.active.lastLog, state.wal.active.lastLogBytes) = (file.number, contents.end)
            // The rest of a divided file is flushed soon, so that a crash does not replay its first part once more.
            let isDivided = state.wal.sealed.last?.lastLog == file.number
            if isDivided || state.wal.active.size >= store.options.headBytesMax { state.wal.seal(lastLog: file.number) }
        }
        return LogPlace(number: file.number, length: contents.end)
    }

    private func insert(_ record: WALRecord, bytes: Int, end: LogPlace) {
        let now = store.clock.now()
        store.state.withLock { state in
            if state.wal.active.memoryBytes >= store.options.replayedHeadBytesMax {
                state.wal.active.endsWithinFile = true
                state.wal.seal(lastLog: end.number)
            }
            state.wal.active.insert(record.entries, tenant: record.tenant, now: now, end: known.node > 0 ? end : nil)
            state.wal.active.walBytes += bytes
            (state.wal.active.lastLog, state.wal.active.lastLogBytes) = (end.number, end.length)
        }
    }

    /// Flushes the oldest heads while all take more than a running store allows. If that fails, as on a full disk, they may use the memory
    /// of pushes and queries, so that the server still starts.
    private mutating func makeRoom() throws(StorageError) {
        while case let bytes = store.state.withLock({ $0.wal.memoryBytes }), bytes >= store.options.allHeadsBytesMax {
            if let flushFailure {
                if bytes <= store.options.replayBytesMax { return }
                throw StorageError(
                    .cannotOpen, "cannot replay the WAL within memory.max (\(flushFailure)): fix the cause, or raise memory.max")
            }
            try reconcile()
            do throws(StorageError) {
                guard try store.flusher.flushOldest() != nil else { return }
                store.collector.collectOwnWAL()
            } catch {
                flushFailure = error
                store.report(StorageEvent(.warning, "cannot flush during the WAL replay", ["error": error.message]))
            }
        }
    }

    private mutating func handle(_ damage: WALReplay.Damage, in file: File) throws {
        let name = WALFormat.fileName(file.number)
        let (offset, count) = ("\(damage.range.lowerBound)", "\(damage.range.count)")
        if damage.isTornTail {
            let message = "discarded an incomplete, unacknowledged write at the end of the WAL"
            return store.report(StorageEvent(.info, message, ["file": name, "offset": offset, "bytes": count]))
        }
        let bytes = try file.window.bytes(damage.range)
        store.state.withLock { $0.metrics.walDamagedRanges += 1 }
        noteDamage(file.number, WALReplay.estimatedExtent(of: bytes))
        let kept = try logs.setAside(bytes, of: name, at: damage.range.lowerBound)
        store.report(
            StorageEvent(
                .error, "quarantined a corrupt WAL range",
                ["file": name, "offset": offset, "bytes": count, "reason": damage.reason, "kept": kept]))
    }
}

extension StorageOptions {
    /// The memory of all heads. They overshoot by their last commit, and a megabyte does not matter.
    var allHeadsBytesMax: Int { headBytesMax * (1 + sealedHeadsMax) + 1 << 20 }

    /// Where a replay ends a head at the latest. One that was written with these options usually fits.
    var replayedHeadBytesMax: Int { max(1, headBytesMax + headBytesMax / 2) }

    /// How much of a peer's WAL a query reads from the bucket. A peer with these options stays below it.
    var peerWALBytesMax: Int { max(othersBytesMax, 2 * allHeadsBytesMax + logObjectBytesMax) }
}
