import LogCatalog
import LogHead
import LogModel
import LogWAL

/// What happens once, at the start: the catalog is read and the WAL is replayed.
struct StoreOpening {
    var state: StoreState
    /// What the catalog says.
    var known: CatalogState
    /// Nil: there was none.
    private(set) var firstLog: UInt64?
    /// The WAL files that are corrupt, truncated or missing, by number.
    private(set) var damaged: [UInt64: WALDamage] = [:]
    /// What was replayed, for nodes of an older release.
    private(set) var pieces: [LogPiece] = []
    let catalog: any Catalog
    let options: StorageOptions
    let clock: WallClock
    let report: @Sendable (StorageEvent) -> Void

    init(
        disk: any Disk, directory: String, catalog: any Catalog, options: StorageOptions, clock: WallClock,
        report: @escaping @Sendable (StorageEvent) -> Void
    ) throws(StorageError) {
        self.catalog = catalog
        self.options = options
        self.clock = clock
        self.report = report
        do {
            try disk.makeDirectory(directory + "/wal")
            try disk.makeDirectory(directory + "/segments")
            try disk.syncDirectory(directory)
            // The folder itself may be new: its name must survive a power loss too.
            try disk.syncDirectory(Self.parent(of: directory))
            known = try catalog.load()
            state = StoreState(wal: WALState(flushedLog: known.flushedLog), segments: SegmentSet(known.segments, now: clock.monotonic()))
        } catch {
            throw StorageError(.cannotOpen, "cannot use the data directory \(directory): \(error)")
        }
    }

    private static func parent(of path: String) -> String {
        let parts = path.split(separator: "/")
        let above = parts.dropLast().joined(separator: "/")
        return path.hasPrefix("/") ? "/" + above : above.isEmpty ? "." : above
    }

    /// Records where the WAL ends before anything changes, so that a backup can detect a rollback. A failure, such as a full disk, does not
    /// prevent the start.
    func recordRun(_ logs: LogFolder) {
        guard let catalog = catalog as? SQLiteCatalog else { return }
        do {
            let end = try logs.end(flushed: known.flushedLog)
            try catalog.beginRun(walFile: end.number, walBytes: end.length)
        } catch {
            report(
                StorageEvent(.warning, "cannot record this start in the catalog, backups may not detect a rollback", ["error": "\(error)"]))
        }
    }

    /// For a log that does not lie here: what a server before had in it, others find.
    func beginElsewhere(_ logs: LogFolder) throws(StorageError) -> LogPlace {
        let left: [UInt64]
        do throws(DiskError) { left = try logs.numbers() } catch { throw StorageError(.cannotOpen, "\(error)") }
        if let first = left.first {
            throw StorageError(
                .cannotOpen,
                "\(logs.path(first)) has unflushed entries: start and stop the server once with `wal.ack: disk` before moving the WAL to the "
                    + "bucket")
        }
        return LogPlace(number: known.flushedLog, length: 0)
    }

    /// Puts back into heads what the log holds beyond the catalog's position.
    mutating func replay(_ logs: LogFolder, headBytesMax: Int) throws(StorageError) -> LogPlace {
        do {
            let numbers = try logs.numbers().filter { $0 > known.flushedLog }
            var files: [(number: UInt64, bytes: [UInt8], header: WALReplay.Header?)] = []
            var tail = LogPlace(number: known.flushedLog, length: 0)
            for (index, number) in numbers.enumerated() {
                let bytes = try logs.read(number)
                let isLast = index == numbers.count - 1
                guard let header = try header(bytes, number: number, isLast: isLast, logs) else { continue }
                // A new catalog cannot know whether the predecessor of the first file was flushed.
                let mayBeFlushed = index == 0 && known.flushedLog == 0 && known.lifecycle.retention == nil
                if !mayBeFlushed && header.previous > known.flushedLog && header.previousLength > WALFormat.headerBytes
                    && !numbers.contains(header.previous)
                {
                    noteDamage(header.previous)
                }
                if header.number != number { noteDamage(number) }
                files.append((number, bytes, header))
                // The file before is read when its successor tells how much of it counts.
                if files.count == 2 { tail = try replay(files.removeFirst(), next: files[0].header, logs, headBytesMax) }
            }
            if let last = files.first { tail = try replay(last, next: nil, logs, headBytesMax) }
            // Flush at once: until then every start reports the damage again, even after an operator has acknowledged it.
            if !damaged.isEmpty { state.wal.seal(lastLog: tail.number) }
            return tail
        } catch {
            if let error = error as? StorageError { throw error }
            throw StorageError(.cannotOpen, "cannot read the WAL in \(logs.folder): \(error)")
        }
    }

    private mutating func noteDamage(_ number: UInt64, _ extent: Extent? = nil) {
        damaged[number] = WALDamage(name: "wal/" + WALFormat.fileName(number), extent: extent, at: clock.now())
    }

    /// Nil for a last file whose creation was cut off: nothing was acknowledged from it, and its number is used again.
    private mutating func header(_ bytes: [UInt8], number: UInt64, isLast: Bool, _ logs: LogFolder) throws -> WALReplay.Header? {
        do throws(FormatError) { return try WALReplay.header(bytes) } catch {
            if case .unknownVersion = error.problem {
                throw StorageError(.cannotOpen, "WAL file \(logs.path(number)) \(error): use the sigyn that wrote it")
            }
            if isLast && bytes.count <= WALFormat.headerBytes { return nil }
            state.metrics.walDamagedRanges += 1
            report(
                StorageEvent(
                    .error, "a WAL file header is corrupt, its records are replayed without it",
                    ["file": logs.path(number), "error": "\(error)"]))
            // The header is synced before any record, so a crash does not explain this.
            if WALReplay.read(bytes, file: "", limit: nil, isLast: isLast, take: { _, _ in }).end < bytes.count { noteDamage(number) }
            return WALReplay.Header(number: number, previous: 0, previousLength: 0)
        }
    }

    private mutating func replay(
        _ file: (number: UInt64, bytes: [UInt8], header: WALReplay.Header?), next: WALReplay.Header?, _ logs: LogFolder, _ headBytesMax: Int
    ) throws -> LogPlace {
        let name = WALFormat.fileName(file.number)
        let limit = next.flatMap { $0.previous == file.number ? $0.previousLength : nil }
        let (now, isShared, keepsCopies) = (clock.now(), known.node > 0, known.node > 0 && known.format < .lifecycle)
        var (head, records) = (exchange(&state.wal.active, with: Head(generation: 0, lastLog: 0)), [UInt8]())
        func take(_ record: WALRecord, _ range: Range<Int>) {
            let end = isShared ? LogPlace(number: file.number, length: range.upperBound) : nil
            head.insert(record.entries, tenant: record.tenant, now: now, end: end)
            head.walBytes += range.count
            if keepsCopies { records += file.bytes[range] }
        }
        let contents = WALReplay.read(file.bytes, file: name, limit: limit, isLast: next == nil, take: take)
        state.wal.active = head
        if contents.end < limit ?? 0 { noteDamage(file.number) }
        firstLog = firstLog ?? file.number
        for damage in contents.damage {
            if damage.isTornTail {
                report(
                    StorageEvent(
                        .info, "discarded an incomplete, unacknowledged write at the end of the WAL",
                        ["file": name, "offset": "\(damage.range.lowerBound)", "bytes": "\(damage.range.count)"]))
            } else {
                state.metrics.walDamagedRanges += 1
                noteDamage(file.number, WALReplay.estimatedExtent(of: file.bytes[damage.range]))
                let kept = try logs.setAside(file.bytes[damage.range], of: name, at: damage.range.lowerBound)
                report(
                    StorageEvent(
                        .error, "quarantined a corrupt WAL range",
                        [
                            "file": name, "offset": "\(damage.range.lowerBound)", "bytes": "\(damage.range.count)", "reason": damage.reason,
                            "kept": kept,
                        ]))
            }
        }
        if keepsCopies { pieces.append(LogPiece(end: LogPlace(number: file.number, length: contents.end), records: records)) }
        (state.wal.active.lastLog, state.wal.active.lastLogBytes) = (file.number, contents.end)
        if state.wal.active.size >= headBytesMax { state.wal.seal(lastLog: file.number) }
        return LogPlace(number: file.number, length: contents.end)
    }
}
