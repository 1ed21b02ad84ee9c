import LogModel

/// The connection to a SQLite catalog, within a transaction.
public protocol MigratedDatabase {
    associatedtype Failure: Error

    /// Runs any number of statements.
    func execute(_ sql: String) throws(Failure)
    /// Runs one statement, and returns its rows as text.
    func rows(_ sql: String, _ values: [String]) throws(Failure) -> [[String]]
    /// Makes every later change update the checksum.
    ///
    /// - Parameter isNew: the checksum is computed first.
    func maintainChecksum(isNew: Bool) throws(Failure)
    /// Leaves nothing of a table's deleted rows in the file.
    func scrub(_ table: String) throws(Failure)
}

/// The versions of the SQLite catalog (docs/format/catalog.md), and the steps between them.
public enum SQLiteMigration {
    /// What a new file has, and what releases have written.
    public static let emptyVersion = 0
    public static let versions = 3...8

    /// The tables that each version has added.
    private static let tables: [(version: Int, sql: String)] = [
        (3, segmentTables), (4, ruleAndPlaceTables), (5, lifecycleTables), (7, recordTable),
    ]

    public static var schema: String { tables.map(\.sql).joined(separator: "\n") }

    /// Returns the format level whose segments a catalog of this version may name.
    public static func formatLevel(of version: Int) -> Int { max(1, version - 3) }

    /// Brings a new or earlier catalog to the current version. A wrong checksum stays wrong.
    public static func migrate<Database: MigratedDatabase>(_ database: Database, from version: Int)
        throws(Database.Failure)
    {
        for step in tables where step.version > version { try database.execute(step.sql) }
        try database.maintainChecksum(isNew: version < 5)
        if version == emptyVersion {
            try database.execute(
                "INSERT INTO positions VALUES ('flushed_log', 0), ('next_segment', 1)")
        } else if version < 7 {
            try moveToRecords(database)
        }
        try database.execute("PRAGMA user_version=\(versions.upperBound)")
    }

    private static func moveToRecords<Database: MigratedDatabase>(_ database: Database)
        throws(Database.Failure)
    {
        var records: [MigratedRecord] = []
        let requests =
            "SELECT id, tenant, query, first_time, last_time, created, state FROM deletes"
        for row in try database.rows(requests, []) {
            let names = ["id", "tenant", "query", "start", "end", "created", "state"]
            let values = row[..<3].map(JSONValue.text) + row[3...].map(JSONValue.number)
            let request = JSONValue.members(zip(names, values).map { ($0, $1) })
            guard let record = MigratedRecord(request: request) else { continue }
            records.append(record)
            _ = try database.rows("DELETE FROM deletes WHERE id=?", [record.id])
        }
        try database.scrub("deletes")

        let history = "FROM lifecycle WHERE kind='retention'"
        records += try database.rows("SELECT body \(history)", []).map {
            MigratedRecord(retention: $0[0])
        }
        let documents = "FROM rule_memories WHERE namespace=''"
        records += try database.rows("SELECT name, tenant, body \(documents)", []).compactMap {
            MigratedRecord(ruleState: $0[0], namespace: "", tenant: $0[1], body: $0[2])
        }
        try database.execute("DELETE \(history); DELETE \(documents)")

        for record in records where !record.body.isEmpty {
            let columns = "?1, ?2, ?3, 1, \(record.mustUnderstand ? 1 : 0), ?4"
            _ = try database.rows(
                "INSERT OR REPLACE INTO records VALUES (\(columns), row_checksum(\(columns)))",
                [record.kind, record.tenant, record.id, record.body])
        }
    }
}

extension SQLiteMigration {
    private static let segmentTables = """
        CREATE TABLE segments (
            id INTEGER PRIMARY KEY, tenant TEXT NOT NULL, arrival INTEGER NOT NULL,
            level INTEGER NOT NULL, first_time INTEGER NOT NULL, last_time INTEGER NOT NULL,
            row_count INTEGER NOT NULL, streams INTEGER NOT NULL, raw_bytes INTEGER NOT NULL,
            stored_bytes INTEGER NOT NULL, tail_offset INTEGER NOT NULL
        ) STRICT;
        CREATE TABLE positions (name TEXT PRIMARY KEY, value INTEGER NOT NULL) STRICT;
        CREATE TABLE deletes (
            id TEXT PRIMARY KEY, tenant TEXT NOT NULL, query TEXT NOT NULL,
            first_time INTEGER NOT NULL, last_time INTEGER NOT NULL,
            created INTEGER NOT NULL, state INTEGER NOT NULL
        ) STRICT;
        """

    private static let ruleAndPlaceTables = """
        CREATE TABLE rule_groups (
            tenant TEXT NOT NULL, namespace TEXT NOT NULL, name TEXT NOT NULL,
            body TEXT NOT NULL, changed INTEGER NOT NULL,
            PRIMARY KEY (tenant, namespace, name)
        ) STRICT;
        CREATE TABLE rule_memories (
            tenant TEXT NOT NULL, namespace TEXT NOT NULL, name TEXT NOT NULL, body TEXT NOT NULL,
            PRIMARY KEY (tenant, namespace, name)
        ) STRICT;
        CREATE TABLE places (
            id INTEGER PRIMARY KEY, object INTEGER NOT NULL, start INTEGER NOT NULL,
            object_bytes INTEGER NOT NULL
        ) STRICT;
        """

    private static let lifecycleTables = """
        CREATE TABLE lifecycle (kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL,
            PRIMARY KEY (kind, key)) STRICT, WITHOUT ROWID;
        CREATE TABLE checksum (value INTEGER NOT NULL) STRICT;
        """

    private static let recordTable = """
        CREATE TABLE records (
            kind TEXT NOT NULL, tenant TEXT NOT NULL, id TEXT NOT NULL,
            version INTEGER NOT NULL, must_understand INTEGER NOT NULL, body TEXT NOT NULL,
            crc INTEGER NOT NULL,
            PRIMARY KEY (kind, tenant, id)
        ) STRICT;
        """
}
