extension SQLiteCatalog {
    /// Added in version 7.
    static let recordsTable = """
        CREATE TABLE records (
            kind TEXT NOT NULL, tenant TEXT NOT NULL, id TEXT NOT NULL,
            version INTEGER NOT NULL, must_understand INTEGER NOT NULL, body TEXT NOT NULL,
            crc INTEGER NOT NULL,
            PRIMARY KEY (kind, tenant, id)
        ) STRICT;
        """

    private static let recordColumns = "kind, tenant, id, version, must_understand, body"

    /// Reads the records of a corrupt catalog whose own checksums match.
    public static func salvageRecords(path: String) throws(CatalogError) -> (
        intact: CatalogRows, damaged: Int
    ) {
        let connection = try Connection(path: path, isReadOnly: true)
        guard try format(connection) >= .records else { return (CatalogRows(), 0) }
        let intact = try records(connection, where: "crc = row_checksum(\(recordColumns))")
        let rows = try CatalogRows(records: intact).decoded(from: .records)
        let total = try connection.number("SELECT count(*) FROM records NOT INDEXED")
        return (rows, total - intact.putting.count)
    }

    static func records(_ connection: Connection, where condition: String = "TRUE")
        throws(CatalogError) -> RecordChange
    {
        var records = RecordChange()
        guard try format(connection) >= .records else { return records }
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

    /// Replaces the rows of the ``LegacyForms`` with records, within the caller's transaction.
    static func migrateToRecords(_ connection: Connection) throws(CatalogError) {
        let old = CatalogRows(
            requests: try deletes(connection), retention: try lifecycle(connection).retention,
            ruleStates: try ruleStates(connection))
        let new = LegacyForms.decode(old).encoded()
        for request in Set(old.requests).subtracting(new.requests) {
            try connection.run("DELETE FROM deletes WHERE id=?", [.text(request.id)])
        }
        try SQLiteChecksum.scrub("deletes", connection)
        try connection.execute("DELETE FROM lifecycle WHERE kind='retention'")
        var change = RuleChange()
        change.removing = old.ruleStates.keys.filter { new.ruleStates[$0] == nil }
        change.records = new.records
        try apply(change, to: connection)
    }
}

extension CatalogRecord.Key {
    fileprivate var values: [Connection.Value] { [.text(kind), .text(tenant), .text(id)] }
}
