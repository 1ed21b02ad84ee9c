import LogCatalog
import LogColumns
import LogModel
import LogScan
import LogSegments
import LogSnapshots
import LogStorage
import LogWAL
import ObjectStores

/// What is on disk, as text for people: `sigyn inspect`. Reads only; blocks.
public enum Inspector {
    /// A log file, or a folder of them: one line a file, one a record, one for each damaged range.
    public static func wal(_ path: String, _ line: (String) -> Void) throws(StorageError) {
        let disk = SystemDisk()
        do {
            if WALFormat.fileNumber(lastPart(path)) != nil {
                try logFile(disk.open(path).readAll(), name: lastPart(path), limit: nil, isLast: true, line)
                return
            }
            let folder = LogFolder(disk: disk, folder: path, report: { _ in })
            let numbers = try folder.numbers()
            if numbers.isEmpty { line("no WAL files in \(path)") }
            for (index, number) in numbers.enumerated() {
                var limit: Int?
                if index + 1 < numbers.count, let next = try? WALReplay.header(folder.read(numbers[index + 1])), next.previous == number {
                    limit = next.previousLength
                }
                try logFile(
                    folder.read(number), name: WALFormat.fileName(number), limit: limit, isLast: index + 1 == numbers.count, line)
            }
        } catch { throw StorageError(.cannotOpen, "\(error)") }
    }

    private static func logFile(_ bytes: [UInt8], name: String, limit: Int?, isLast: Bool, _ line: (String) -> Void) throws {
        let header = try WALReplay.header(bytes)
        let contents = WALReplay.read(bytes, file: name, limit: limit, isLast: isLast)
        line(
            "\(name): number \(header.number), \(bytes.count) bytes, \(contents.records.count) records; previous file \(header.previous), "
                + "with \(header.previousLength) valid bytes")
        for record in contents.records {
            let entries = record.entries
            line(
                "  push of tenant \(record.tenant): \(entries.streams.count) streams, \(entries.count) entries, \(entries.byteCount) bytes")
        }
        for damage in contents.damage {
            line(
                "  bytes \(damage.range.lowerBound)..<\(damage.range.upperBound): \(damage.isTornTail ? "torn end" : "damaged"), \(damage.reason)"
            )
        }
    }

    /// A segment file: totals, streams, blocks.
    public static func segment(_ path: String, _ line: (String) -> Void) throws(StorageError) {
        let (folder, name) = split(path)
        try segment(name, in: DiskStore(disk: SystemDisk(), root: folder), line)
    }

    /// The same of a segment that lies elsewhere, by the name that the catalog has for it.
    public static func segment(_ name: String, in objects: any ObjectStore, _ line: (String) -> Void) throws(StorageError) {
        let object: any ObjectReader
        let ranges: [Range<Int>]
        do {
            object = try objects.open(name)
            ranges = try object.segmentRanges()
        } catch { throw StorageError(.corrupt, "segment \(name): \(error)") }
        for (number, range) in ranges.enumerated() {
            if ranges.count > 1 { line("segment \(number + 1) of \(ranges.count), bytes \(range.lowerBound)..<\(range.upperBound)") }
            try describe(
                SegmentReader(name: name, scratch: Scratch()) { () throws(ObjectStoreError) in ObjectPart(object, range) }, line)
        }
    }

    private static func describe(_ reader: SegmentReader, _ line: (String) -> Void) throws(StorageError) {
        let directory = reader.directory
        line("tenant \(directory.tenant), \(directory.rows) entries of \(directory.streams.count) streams, \(directory.rawBytes) raw bytes")
        line("times \(directory.first) … \(directory.last)")
        if let origin = directory.origin {
            let parts = origin.parts.isEmpty ? "" : ", replaces \(origin.parts.map(String.init).joined(separator: ", "))"
            line("arrival \(origin.order), level \(origin.level), from WAL files up to \(origin.log)\(parts)")
        }
        for stream in (0..<directory.streams.count).lazy.map({ directory.streams[$0] }) {
            line("stream \(stream.labels): \(stream.rows) entries, \(stream.rawBytes) raw bytes, \(stream.first) … \(stream.last)")
        }
        if directory.indexes.rawBytes > 0 {
            let templates = try reader.index(Scratch()).templates.count
            let filterBytes = directory.filters.storedBytes + directory.bloomFilters.storedBytes
            line(
                "columns: \(templates) templates, filters \(filterBytes), indexes "
                    + "\(directory.indexes.storedBytes)/\(directory.indexes.rawBytes), ID index \(directory.idGroups.flatMap(\.pages).reduce(0) { $0 + $1.storedBytes })"
            )
        }
        for (number, block) in directory.blocks.enumerated() {
            let columns = zip(["times", "lengths", "lines", "metadata"], block.columns).map { name, column in
                "\(name)\(column.codec == .columns ? " as columns" : "") \(column.storedBytes)/\(column.rawBytes)"
            }
            line(
                "block \(number): \(block.rows) entries in \(block.runs.count) runs, \(block.first) … \(block.last), \(columns.joined(separator: ", "))"
            )
        }
    }

    /// The catalog of a data folder, or a catalog file: the log's position, one line a segment.
    public static func catalog(_ path: String, _ line: (String) -> Void) throws(StorageError) {
        do { catalog(try SQLiteCatalog.read(path: path.hasSuffix(".sqlite") ? path : path + "/catalog.sqlite"), line) } catch {
            throw StorageError(.cannotOpen, "\(error)")
        }
    }

    public static func catalog(_ state: CatalogState, _ line: (String) -> Void) {
        line("WAL files up to \(state.flushedLog) are flushed; \(state.segments.count) segments")
        for segment in state.segments.inArrivalOrder {
            line(
                "\(segment.objectName): tenant \(segment.tenant), level \(segment.level), arrival \(segment.order), \(segment.rows) entries of "
                    + "\(segment.streams) streams, \(segment.rawBytes) raw bytes, \(segment.storedBytes) stored, \(segment.firstTime) … \(segment.lastTime)"
            )
        }
        for node in state.others { line("node \(node.node): WAL flushed up to \(node.flushedLog)") }
        for retired in state.lifecycle.retired.values.sorted(by: { $0.segment < $1.segment }) {
            line("pending deletion: segment \(retired.segment), \(retired.reason.rawValue) at \(RFC3339.text(retired.time))")
        }
    }

    /// Prints the WAL objects in a bucket whose names start with a prefix.
    public static func wal(_ prefix: String, in objects: any ObjectStore, _ line: (String) -> Void) throws(StorageError) {
        do {
            let names = try objects.list("wal/").filter { $0.hasPrefix(prefix) }.sorted()
            if names.isEmpty { line("no WAL objects start with \(prefix)") }
            for name in names {
                guard let (node, number) = BucketLog.parse(name), try BucketLog(objects: objects, node: node).holdsRecords(number) else {
                    line("\(name): no records")
                    continue
                }
                let reader = try objects.open(name)
                do { try logFile(reader.read(0..<reader.size()), name: name, limit: nil, isLast: false, line) } catch let error
                    as FormatError
                {
                    line("\(name): invalid header, \(error)")
                }
            }
        } catch { throw StorageError(.cannotOpen, "\(error)") }
    }

    /// One tenant's segments, as a catalog names them; what is only in the log is not seen.
    public static func snapshot(_ catalog: CatalogState, objects: any ObjectStore, tenant: String) -> any LogSnapshot {
        let segments = TenantSegments(days: catalog.segments.tenants[tenant] ?? [], objects: SegmentObjects(objects))
        let view = TenantView(
            tenant: tenant, segments: segments, cache: SegmentCache(bytesMax: StorageOptions().directoryCacheBytes, blockBytesMax: 0))
        return StoreSnapshot(view)
    }

    private static func lastPart(_ path: String) -> String { split(path).name }

    private static func split(_ path: String) -> (folder: String, name: String) {
        guard let slash = path.lastIndex(of: "/") else { return (".", path) }
        return (String(path[..<slash]), String(path[path.index(after: slash)...]))
    }
}
