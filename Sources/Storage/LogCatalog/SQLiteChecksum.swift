/// The sum of the checksums of all rows. SQLite checks only its structure, and one flipped bit in a timestamp would expire a segment.
enum SQLiteChecksum {
    private static let columns = [
        "segments": "id tenant arrival level first_time last_time row_count streams raw_bytes stored_bytes tail_offset",
        "places": "id object start object_bytes", "positions": "name value", "lifecycle": "kind key body",
        "deletes": "id tenant query first_time last_time created state",
        "rule_groups": "tenant namespace name body changed", "rule_memories": "tenant namespace name body",
        "records": "kind tenant id version must_understand body crc",
    ]

    private static func checksum(of row: String, _ columns: String) -> String {
        "row_checksum(" + columns.split(separator: " ").map { "\(row).\($0)" }.joined(separator: ", ") + ")"
    }

    private static var total: String {
        columns.map { "(SELECT coalesce(sum(\(checksum(of: $0, $1))), 0) FROM \($0))" }.joined(separator: " + ")
    }

    static var initialize: String { "INSERT INTO checksum SELECT \(total);" }

    /// Makes every change through this connection update the sum.
    static func maintain(_ connection: Connection) throws(CatalogError) {
        for (table, columns) in columns {
            let (added, removed) = ("+" + checksum(of: "new", columns), "-" + checksum(of: "old", columns))
            for (event, difference) in [("INSERT", added), ("DELETE", removed), ("UPDATE", added + removed)] {
                try connection.execute(
                    "CREATE TEMP TRIGGER IF NOT EXISTS \(table)_\(event) AFTER \(event) ON \(table) "
                        + "BEGIN UPDATE checksum SET value=value\(difference); END")
            }
        }
    }

    /// Rewrites a table within the caller's transaction, so that nothing remains of its deleted rows.
    ///
    /// `secure_delete` misses the copies that rows leave when they move between pages. A `DELETE` without triggers zeroes whole pages.
    static func scrub(_ table: String, _ connection: Connection) throws(CatalogError) {
        try connection.execute(
            """
            DROP TRIGGER \(table)_INSERT;
            DROP TRIGGER \(table)_DELETE;
            CREATE TEMP TABLE kept AS SELECT * FROM \(table);
            DELETE FROM \(table);
            INSERT INTO \(table) SELECT * FROM kept;
            DROP TABLE kept;
            """)
        try maintain(connection)
    }

    static func verify(_ connection: Connection) throws(CatalogError) {
        guard try connection.number("SELECT value = \(total) FROM checksum") == 1 else { throw mismatch(connection) }
        try verifyStructure(connection)
    }

    static func verifyStructure(_ connection: Connection) throws(CatalogError) {
        guard try connection.number("SELECT min(integrity_check = 'ok') FROM pragma_integrity_check") == 1 else {
            throw mismatch(connection)
        }
    }

    private static func mismatch(_ connection: Connection) -> CatalogError {
        .needsRebuild("catalog \(connection.path) is corrupt (checksum mismatch)")
    }
}
