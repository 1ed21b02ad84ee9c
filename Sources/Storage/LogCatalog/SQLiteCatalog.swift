import CShims
import Glibc
import LogModel
import Migrations
import Synchronization

/// The embedded catalog: one SQLite file in WAL mode, `synchronous=FULL`, so that a commit is durable when it returns.
///
/// docs/format/catalog.md lists the tables.
public final class SQLiteCatalog: Catalog {
    static let schemaVersion = SQLiteMigration.versions.upperBound

    fileprivate struct Database {
        var connection: Connection?
        /// A commit has failed in its last step, the sync: its frames may lie in SQLite's log, whole, and whoever opens the file after a crash would
        /// take them for committed. The next commit writes over them.
        var isUndecided = false
        /// SQLite's log may have old pages with the text of a forgotten delete request, or with alert state made of erased lines.
        var needsTruncation = false
    }

    private let database: Mutex<Database>
    private let reserve: SpaceReserve?

    /// Opens the file, or makes it.
    ///
    /// - Parameter newID: becomes the catalog's identity unless it has one.
    public init(path: String, newID: Int64 = .random(in: 1 ... .max), reserve: SpaceReserve? = nil) throws(CatalogError) {
        self.reserve = reserve
        reserve?.adjust()
        let connection = try Connection(path: path)
        database = Mutex(Database(connection: connection))
        try connection.execute("PRAGMA journal_mode=WAL")
        try connection.execute("PRAGMA synchronous=FULL")
        // Zeroes what is deleted: delete requests and alert state quote log text.
        try connection.execute("PRAGMA secure_delete=ON")
        try connection.execute("PRAGMA busy_timeout=2000")
        // Commits that a failed sync left in SQLite's log may have been read from the kernel's memory only: here they reach the disk.
        try connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        let isNew = try connection.number("PRAGMA user_version") == SQLiteMigration.emptyVersion
        try connection.migrate(from: isNew ? SQLiteMigration.emptyVersion : connection.supportedVersion(), newID: newID)
        try Self.assignMissingIdentity(newID, connection)
    }

    /// Opens the catalog of a data directory, with the space reserve for a full disk.
    public convenience init(directory: String) throws(CatalogError) {
        try self.init(
            path: directory + "/catalog.sqlite", reserve: Safeguard.spaceReserve.isEnabled ? SpaceReserve(directory: directory) : nil)
    }

    public func load() throws(CatalogError) -> CatalogState {
        try reading { (connection) throws(CatalogError) in try Self.state(connection) }
    }

    public func load(after number: UInt64) throws(CatalogError) -> CatalogState? {
        try reading { (connection) throws(CatalogError) in try Self.externalChanges(connection) == number ? nil : Self.state(connection) }
    }

    private static func externalChanges(_ connection: Connection) throws(CatalogError) -> UInt64 {
        UInt64(clamping: try connection.number("SELECT value FROM positions WHERE name='external_changes'"))
    }

    /// What a catalog holds that a server may be using: nothing of it is changed, and a file that is not there is not made.
    public static func read(path: String) throws(CatalogError) -> CatalogState {
        let (connection, format) = try Connection.reading(path)
        var state = try state(connection)
        state.format = format
        return state
    }

    /// Returns nil for a missing or empty file, in which a server creates a new catalog.
    public static func readIfPresent(path: String) throws(CatalogError) -> CatalogState? {
        guard access(path, F_OK) == 0 else { return nil }
        let connection = try Connection(path: path, isReadOnly: true)
        try connection.execute("PRAGMA busy_timeout=2000")
        return try connection.number("SELECT count(*) FROM sqlite_schema") == 0 ? nil : read(path: path)
    }

    private static func state(_ connection: Connection) throws(CatalogError) -> CatalogState {
        // One read transaction: a commit of another process may come between two statements.
        try connection.execute("BEGIN")
        defer { try? connection.execute("COMMIT") }
        var state = CatalogState()
        if Safeguard.checksums.isEnabled { try SQLiteChecksum.verify(connection) }
        (state.lifecycle, state.number) = (try lifecycle(connection), try externalChanges(connection))
        var places: [UInt64: SegmentRecord.Place] = [:]
        try connection.query("SELECT id, object, start, object_bytes FROM places") { row in
            places[UInt64(bitPattern: row.integer(0))] = SegmentRecord.Place(
                object: UInt64(bitPattern: row.integer(1)), offset: Int(row.integer(2)), objectBytes: Int(row.integer(3)))
        }
        try connection.query(
            """
            SELECT id, tenant, arrival, level, first_time, last_time, row_count, streams, raw_bytes, stored_bytes, tail_offset
            FROM segments ORDER BY arrival, id
            """
        ) { row in
            state.segments.insert(
                SegmentRecord(
                    id: UInt64(bitPattern: row.integer(0)), tenant: row.text(1), order: UInt64(bitPattern: row.integer(2)),
                    level: Int(row.integer(3)), firstTime: row.integer(4), lastTime: row.integer(5), rows: Int(row.integer(6)),
                    streams: Int(row.integer(7)), rawBytes: Int(row.integer(8)), storedBytes: Int(row.integer(9)),
                    tailOffset: Int(row.integer(10)), place: places[UInt64(bitPattern: row.integer(0))]))
        }
        // The other records are no part of this state.
        let required = try records(connection, where: "must_understand")
        let rows = try CatalogRows(requests: deletes(connection), records: required).decoded()
        state.deletes = rows.requests.sorted { ($0.created, $0.id) < ($1.created, $1.id) }
        state.lifecycle.retention = rows.retention
        state.flushedLog = UInt64(bitPattern: Int64(try connection.number("SELECT value FROM positions WHERE name='flushed_log'")))
        state.nextSegment = UInt64(bitPattern: Int64(try connection.number("SELECT value FROM positions WHERE name='next_segment'")))
        try connection.query("SELECT value FROM positions WHERE name LIKE 'sought %'") { row in
            state.sought.insert(UInt64(bitPattern: row.integer(0)))
        }
        return state
    }

    private static func deletes(_ connection: Connection) throws(CatalogError) -> [DeleteRecord] {
        var deletes: [DeleteRecord] = []
        try connection.query("SELECT id, tenant, query, first_time, last_time, created, state FROM deletes") { row in
            deletes.append(
                DeleteRecord(
                    id: row.text(0), tenant: row.text(1), query: row.text(2), start: row.integer(3), end: row.integer(4),
                    created: row.integer(5), state: DeleteRecord.State(rawValue: Int(row.integer(6))) ?? .received))
        }
        return deletes
    }

    /// Reads only the requests that are not records, without a checksum, to tell an operator what a corrupt catalog may have held.
    public static func salvageDeletes(path: String) throws(CatalogError) -> [DeleteRecord] {
        try deletes(Connection(path: path, isReadOnly: true)).map { request in
            var request = request
            if MigratedRecord.isRedaction(request.query) { request.kind = .redaction }
            return request
        }
    }

    public func commit(_ change: CatalogChange) -> CommitOutcome {
        let outcome = writing { (connection) throws(CatalogError) in try Self.apply(change, to: connection) }
        let endsErasure = !change.removingDeletes.isEmpty || change.puttingDeletes.contains { $0.state == .processed }
        database.withLock { database in
            if endsErasure { database.needsTruncation = true }
            if outcome == .done { database.truncateLogIfNeeded() }
        }
        return outcome
    }

    func reading<T>(_ body: (Connection) throws(CatalogError) -> T) throws(CatalogError) -> T {
        try database.withLock { (database) throws(CatalogError) in
            if database.isUndecided { makeRoom(database) }
            return try body(database.decided())
        }
    }

    /// On a nearly full disk, releases reserved space and lets SQLite reuse its WAL file. A failure shows in the write that follows.
    private func makeRoom(_ database: Database) {
        guard let connection = database.connection, reserve?.adjust() == true else { return }
        try? connection.execute("PRAGMA wal_checkpoint(RESTART)")
    }

    /// Makes all that `body` changes durable, or nothing of it.
    func writing(_ body: (Connection) throws(CatalogError) -> Void) -> CommitOutcome {
        database.withLock { database in
            makeRoom(database)
            let connection: Connection
            // As long as a former commit is undecided, so is this one: it may be the same again.
            do throws(CatalogError) { connection = try database.decided() } catch {
                return database.isUndecided ? .unknown(error) : .refused(error)
            }
            do throws(CatalogError) {
                try connection.execute("BEGIN IMMEDIATE")
                try body(connection)
            } catch {
                try? connection.execute("ROLLBACK")
                return .refused(error)
            }
            do throws(CatalogError) { try connection.execute("COMMIT") } catch {
                try? connection.execute("ROLLBACK")
                database.isUndecided = true
                return .unknown(error)
            }
            return .done
        }
    }

    private static func apply(_ change: CatalogChange, to connection: Connection) throws(CatalogError) {
        if let base = change.basedOn, base != (try externalChanges(connection)) { throw .changedConcurrently }
        if change.isExternal {
            try connection.execute("INSERT INTO positions VALUES ('external_changes', 1) ON CONFLICT DO UPDATE SET value=value+1")
        }
        try apply(change.lifecycle, to: connection)
        for id in change.removing {
            try connection.run("DELETE FROM segments WHERE id=?", [.integer(Int64(bitPattern: id))])
            guard try connection.number("SELECT changes()") == 1 else { throw .notThere(id) }
            try connection.run("DELETE FROM places WHERE id=?", [.integer(Int64(bitPattern: id))])
        }
        for record in change.adding {
            try connection.run(
                "INSERT INTO segments VALUES (?,?,?,?,?,?,?,?,?,?,?)",
                [
                    .integer(Int64(bitPattern: record.id)), .text(record.tenant), .integer(Int64(bitPattern: record.order)),
                    .integer(Int64(record.level)), .integer(record.firstTime), .integer(record.lastTime),
                    .integer(Int64(record.rows)), .integer(Int64(record.streams)), .integer(Int64(record.rawBytes)),
                    .integer(Int64(record.storedBytes)), .integer(Int64(record.tailOffset)),
                ])
            guard let place = record.place else { continue }
            try connection.run(
                "INSERT INTO places VALUES (?,?,?,?)",
                [
                    .integer(Int64(bitPattern: record.id)), .integer(Int64(bitPattern: place.object)), .integer(Int64(place.offset)),
                    .integer(Int64(place.objectBytes)),
                ])
        }
        var endsRedaction = change.puttingDeletes.contains { $0.kind == .redaction && $0.state == .processed }
        for id in change.removingDeletes {
            try connection.run("DELETE FROM deletes WHERE id=?", [.text(id)])
            try connection.run("DELETE FROM records WHERE kind=? AND id=?", [.text(RecordKind.redaction.rawValue), .text(id)])
            if try connection.number("SELECT changes()") > 0 { endsRedaction = true }
        }
        let stored = CatalogRows(requests: change.puttingDeletes, retention: change.lifecycle.retention).encoded()
        try apply(stored.records, to: connection)
        if endsRedaction { try SQLiteChecksum.scrub("records", connection) }
        for record in stored.requests {
            try connection.run(
                "INSERT OR REPLACE INTO deletes VALUES (?,?,?,?,?,?,?)",
                [
                    .text(record.id), .text(record.tenant), .text(record.query), .integer(record.start), .integer(record.end),
                    .integer(record.created), .integer(Int64(record.state.rawValue)),
                ])
        }
        // A query names what it has erased, and so did the state of rules.
        if !change.removingDeletes.isEmpty || change.puttingDeletes.contains(where: { $0.state == .processed }) {
            for table in ["deletes", "rule_memories"] { try SQLiteChecksum.scrub(table, connection) }
        }
        for id in change.seeking {
            try connection.run("INSERT OR REPLACE INTO positions VALUES (?, ?)", [.text("sought \(id)"), .integer(Int64(bitPattern: id))])
        }
        for record in change.adding { try connection.run("DELETE FROM positions WHERE name=?", [.text("sought \(record.id)")]) }
        if let next = change.nextSegment {
            try connection.run(
                "UPDATE positions SET value=max(value, ?) WHERE name='next_segment'", [.integer(Int64(bitPattern: next))])
        }
        if let flushed = change.flushedLog {
            try connection.run(
                "UPDATE positions SET value=max(value, ?) WHERE name='flushed_log'", [.integer(Int64(bitPattern: flushed))])
        }
    }

    public func close() {
        // The last connection to close folds SQLite's own log into the file.
        database.withLock { $0.connection = nil }
        reserve?.reclaim()
    }
}

extension SQLiteCatalog.Database {
    /// A reader or a full disk may prevent it. The next commit or start then tries again.
    fileprivate mutating func truncateLogIfNeeded() {
        guard needsTruncation, !isUndecided, let connection else { return }
        // The first column is 1 if a reader was in the way.
        if case .success(0) = Result(catching: { try connection.number("PRAGMA wal_checkpoint(TRUNCATE)") }) { needsTruncation = false }
    }

    /// The connection, once it is certain what became of every commit before.
    fileprivate mutating func decided() throws(CatalogError) -> Connection {
        guard let connection else { throw CatalogError(.unavailable, "the catalog is closed") }
        if isUndecided {
            do throws(CatalogError) {
                // Leaves nothing behind, but a page has changed: frames are written where those of the undecided commit may lie.
                try connection.execute(
                    "BEGIN IMMEDIATE; INSERT INTO positions VALUES ('undecided', 0); DELETE FROM positions WHERE name='undecided'; COMMIT")
            } catch {
                try? connection.execute("ROLLBACK")
                throw error
            }
            isUndecided = false
        }
        return connection
    }
}
