extension SQLiteCatalog {
    private static let recordColumns = "kind, tenant, id, version, must_understand, body"

    /// Reads the records of a corrupt catalog whose own checksums match.
    public static func salvageRecords(path: String) throws(CatalogError) -> (
        intact: CatalogRows, damaged: Int
    ) {
        let connection = try Connection(path: path, isReadOnly: true)
        // A corrupt catalog cannot be migrated, and one before version 7 has no records.
        guard try connection.number("PRAGMA user_version") >= 7 else { return (CatalogRows(), 0) }
        let intact = try records(connection, where: "crc = row_checksum(\(recordColumns))")
        let rows = try CatalogRows(records: intact).decoded()
        let total = try connection.number("SELECT count(*) FROM records NOT INDEXED")
        return (rows, total - intact.putting.count)
    }

    static func records(_ connection: Connection, where condition: String = "TRUE")
        throws(CatalogError) -> RecordChange
    {
        var records = RecordChange()
        try connection.query("SELECT \(recordColumns) FROM records WHERE \(condition)") { row in
            let key = CatalogRecord.Key(kind: row.text(0), tenant: row.text(1), id: row.text(2))
            records.put(
                CatalogRecord(
                    key: key, version: Int(row.integer(3)), mustUnderstand: row.integer(4) != 0,
                    body: row.text(5)))
        }
        return records
    }

    static func apply(_ change: RecordChange, to connection: Connection) throws(CatalogError) {
        for key in change.removing {
            try connection.run("DELETE FROM records WHERE kind=? AND tenant=? AND id=?", key.values)
        }
        for record in change.sorted {
            let values: [Connection.Value] = [
                .integer(Int64(record.version)), .integer(record.mustUnderstand ? 1 : 0),
                .text(record.body),
            ]
            try connection.run(
                "INSERT OR REPLACE INTO records VALUES (?,?,?,?,?,?, row_checksum(?1,?2,?3,?4,?5,?6))",
                record.key.values + values)
        }
    }
}

extension CatalogRecord.Key {
    fileprivate var values: [Connection.Value] { [.text(kind), .text(tenant), .text(id)] }
}
