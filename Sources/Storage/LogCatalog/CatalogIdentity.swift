/// A random id that tells a catalog, and its backups, from every other one (docs/format/catalog.md).
public struct CatalogIdentity: Equatable, Sendable {
    public var id: Int64
    /// The catalog was created without an id, so backups of it may exist that have none.
    public var isAssignedLater: Bool
}

extension SQLiteCatalog {
    /// Reads the identity without changing the file; nil if only releases without identities have written it.
    public static func readIdentity(path: String) throws(CatalogError) -> CatalogIdentity? {
        let connection = try Connection(path: path, isReadOnly: true)
        try connection.execute("PRAGMA busy_timeout=2000")
        var identity: CatalogIdentity?
        try connection.query("SELECT value, name='id_assigned' FROM positions WHERE name IN \(identityNames)") { row in
            identity = CatalogIdentity(id: row.integer(0), isAssignedLater: row.integer(1) != 0)
        }
        return identity
    }

    /// Marks this catalog as a copy of the one with the given identity, or of one that has none.
    public func setIdentity(_ identity: CatalogIdentity?) -> CommitOutcome {
        writing { (connection) throws(CatalogError) in
            try connection.execute("DELETE FROM positions WHERE name IN \(Self.identityNames)")
            guard let identity else { return }
            try connection.run(
                "INSERT INTO positions VALUES (?, ?)", [.text(identity.isAssignedLater ? "id_assigned" : "id"), .integer(identity.id)])
        }
    }

    static func assignMissingIdentity(_ id: Int64, _ connection: Connection) throws(CatalogError) {
        guard try connection.number("SELECT count(*) FROM positions WHERE name IN \(identityNames)") == 0 else { return }
        try connection.run("INSERT INTO positions VALUES ('id_assigned', ?)", [.integer(id)])
    }

    private static let identityNames = "('id', 'id_assigned')"
}
