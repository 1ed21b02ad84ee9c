/// One start of a server on a SQLite catalog. Two copies of a data directory share their runs up to the point where they diverged.
public struct ServerRun: Equatable, Sendable {
    /// Counts the starts, from 1.
    public var number: Int64
    /// Random.
    public var id: Int64
    /// The end of the WAL that the server found at its start.
    public var walFile: UInt64
    public var walBytes: Int
}

extension SQLiteCatalog {
    private static let runsMax = 1000
    private static let runsTable = """
        CREATE TABLE IF NOT EXISTS runs (
            number INTEGER PRIMARY KEY, id INTEGER NOT NULL, wal_file INTEGER NOT NULL, wal_bytes INTEGER NOT NULL
        ) STRICT
        """

    /// Reads the most recent runs, oldest first, without changing the file.
    public static func readRuns(path: String) throws(CatalogError) -> [ServerRun] {
        let connection = try Connection(path: path, isReadOnly: true)
        try connection.execute("PRAGMA busy_timeout=2000")
        guard try connection.number("SELECT count(*) FROM sqlite_schema WHERE name='runs'") == 1 else { return [] }
        var runs: [ServerRun] = []
        try connection.query("SELECT number, id, wal_file, wal_bytes FROM runs ORDER BY number") { row in
            runs.append(
                ServerRun(
                    number: row.integer(0), id: row.integer(1), walFile: UInt64(bitPattern: row.integer(2)), walBytes: Int(row.integer(3))))
        }
        return runs
    }

    public func beginRun(id: Int64 = .random(in: 1 ... .max), walFile: UInt64, walBytes: Int) throws(CatalogError) {
        // Not `writing`, whose failure blocks reads until its outcome is known: here either outcome is harmless.
        try reading { (connection) throws(CatalogError) in
            try connection.execute(Self.runsTable)
            try connection.run(
                "INSERT INTO runs VALUES (NULL,?,?,?)", [id, Int64(bitPattern: walFile), Int64(walBytes)].map { .integer($0) })
            try connection.execute("DELETE FROM runs WHERE number <= last_insert_rowid() - \(Self.runsMax)")
        }
    }

    /// Adds the runs of the catalog that this one is a copy of.
    public func copyRuns(_ runs: [ServerRun]) -> CommitOutcome {
        writing { (connection) throws(CatalogError) in
            try connection.execute(Self.runsTable)
            for run in runs {
                let values = [run.number, run.id, Int64(bitPattern: run.walFile), Int64(run.walBytes)]
                try connection.run("INSERT INTO runs VALUES (?,?,?,?)", values.map { .integer($0) })
            }
        }
    }
}
