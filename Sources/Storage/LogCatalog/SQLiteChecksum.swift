/// The sum of the checksums of all rows. SQLite checks only its structure, and one flipped bit in a timestamp would expire a segment.
enum SQLiteChecksum {
    static let table = "CREATE TABLE checksum (value INTEGER NOT NULL) STRICT;"

    private static let columns = [
        "segments": "id tenant arrival level first_time last_time row_count streams raw_bytes stored_bytes tail_offset",
        "places": "id object start object_bytes", "positions": "name value", "lifecycle": "kind key body",
        "deletes": "id tenant query first_time last_time created state",
        "rule_groups": "tenant namespace name body changed", "rule_memories": "tenant namespace name body",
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
        // Without recursive triggers INSERT OR REPLACE does not report the replaced row.
        try connection.execute("PRAGMA temp_store=MEMORY; PRAGMA recursive_triggers=ON")
        for (table, columns) in columns {
            let (added, removed) = ("+" + checksum(of: "new", columns), "-" + checksum(of: "old", columns))
            for (event, difference) in [("INSERT", added), ("DELETE", removed), ("UPDATE", added + removed)] {
                try connection.execute(
                    "CREATE TEMP TRIGGER \(table)_\(event) AFTER \(event) ON \(table) BEGIN UPDATE checksum SET value=value\(difference); END"
                )
            }
        }
    }

    static func verify(_ connection: Connection) throws(CatalogError) {
        guard try connection.number("SELECT value = \(total) FROM checksum") == 1,
            try connection.number("SELECT integrity_check = 'ok' FROM pragma_integrity_check(1)") == 1
        else { throw .needsRebuild("catalog \(connection.path) is corrupt (checksum mismatch)") }
    }
}
