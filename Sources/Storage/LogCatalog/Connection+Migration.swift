import Migrations

extension Connection: MigratedDatabase {
    typealias Failure = CatalogError

    func rows(_ sql: String, _ values: [String]) throws(CatalogError) -> [[String]] {
        var rows: [[String]] = []
        try each(sql, values.map(Value.text)) { rows.append($0.texts) }
        return rows
    }

    func maintainChecksum(isNew: Bool) throws(CatalogError) {
        if isNew { try execute(SQLiteChecksum.initialize) }
        try SQLiteChecksum.maintain(self)
    }

    func scrub(_ table: String) throws(CatalogError) { try SQLiteChecksum.scrub(table, self) }

    /// Opens a catalog without changing it. One of an earlier version is migrated in memory.
    ///
    /// - Returns: also the level of the file as it is stored.
    static func reading(_ path: String) throws(CatalogError) -> (
        connection: Connection, format: FormatLevel
    ) {
        let file = try Connection(path: path, isReadOnly: true)
        try file.execute("PRAGMA busy_timeout=2000")
        if try file.supportedVersion() == SQLiteCatalog.schemaVersion { return (file, .current) }
        let copy = try Connection(copying: file)
        // A server may have migrated the file meanwhile.
        let version = try copy.supportedVersion()
        try SQLiteChecksum.verifyStructure(copy)
        try copy.migrate(from: version)
        return (copy, FormatLevel(rawValue: SQLiteMigration.formatLevel(of: version)) ?? .current)
    }

    func supportedVersion() throws(CatalogError) -> Int {
        let version = try number("PRAGMA user_version")
        guard version <= SQLiteCatalog.schemaVersion else {
            throw CatalogError(
                .incompatible,
                "catalog \(path) has version \(version), but this release supports up to "
                    + "\(SQLiteCatalog.schemaVersion): use a newer sigyn")
        }
        guard SQLiteMigration.versions.contains(version) else {
            throw .needsRebuild(
                "catalog \(path) has version \(version), which no release has written")
        }
        return version
    }

    /// Brings the catalog to the current version in one transaction, and maintains its checksum.
    ///
    /// - Parameter newID: the identity of a new catalog.
    func migrate(from version: Int, newID: Int64? = nil) throws(CatalogError) {
        // Without recursive triggers, the checksum misses the row that INSERT OR REPLACE replaces.
        try execute("PRAGMA temp_store=MEMORY; PRAGMA recursive_triggers=ON")
        guard version < SQLiteCatalog.schemaVersion else {
            return try maintainChecksum(isNew: false)
        }
        try execute("BEGIN IMMEDIATE")
        try SQLiteMigration.migrate(self, from: version)
        if let newID, version == SQLiteMigration.emptyVersion {
            try run("INSERT INTO positions VALUES ('id', ?)", [.integer(newID)])
        }
        try execute("COMMIT")
    }
}
