extension SQLiteCatalog: RuleCatalog {
    public func rules() throws(CatalogError) -> RuleState {
        try reading { (connection) throws(CatalogError) in try Self.rules(connection) }
    }

    /// What a catalog that a server may be using knows of rules; a new file knows none.
    public static func readRules(path: String) throws(CatalogError) -> RuleState {
        let connection = try Connection(path: path, isReadOnly: true)
        try connection.execute("PRAGMA busy_timeout=2000")
        guard try connection.number("PRAGMA user_version") != 0 else { return RuleState() }
        return try rules(Connection.reading(path).connection)
    }

    private static func rules(_ connection: Connection) throws(CatalogError) -> RuleState {
        try connection.execute("BEGIN")
        defer { try? connection.execute("COMMIT") }
        var state = RuleState()
        state.groups = try groups(connection)
        state.memories = try ruleStates(connection)
        state.records = try CatalogRows(records: records(connection)).decoded().records.putting
        return state
    }

    /// Reads only the groups, which damage to other tables does not prevent.
    public static func salvageGroups(path: String) throws(CatalogError) -> [RuleGroupRecord] {
        let connection = try Connection(path: path, isReadOnly: true)
        return try connection.number("PRAGMA user_version") < 4 ? [] : groups(connection)
    }

    private static func groups(_ connection: Connection) throws(CatalogError) -> [RuleGroupRecord] {
        var groups: [RuleGroupRecord] = []
        try connection.query(
            "SELECT tenant, namespace, name, body, changed FROM rule_groups ORDER BY tenant, namespace, name"
        ) { row in
            groups.append(RuleGroupRecord(key(row), body: row.text(3), changed: row.integer(4)))
        }
        return groups
    }

    private static func ruleStates(_ connection: Connection) throws(CatalogError)
        -> [RuleGroupRecord.Key: String]
    {
        var states: [RuleGroupRecord.Key: String] = [:]
        try connection.query("SELECT tenant, namespace, name, body FROM rule_memories") { row in
            states[key(row)] = row.text(3)
        }
        return states
    }

    private static func key(_ row: Connection.Row) -> RuleGroupRecord.Key {
        RuleGroupRecord.Key(tenant: row.text(0), namespace: row.text(1), name: row.text(2))
    }

    public func commit(_ change: RuleChange) -> CommitOutcome {
        writing { (connection) throws(CatalogError) in try Self.apply(change, to: connection) }
    }

    private static func apply(_ change: RuleChange, to connection: Connection) throws(CatalogError)
    {
        for key in change.removing {
            let values: [Connection.Value] = [
                .text(key.tenant), .text(key.namespace), .text(key.name),
            ]
            for table in ["rule_groups", "rule_memories"] {
                try connection.run(
                    "DELETE FROM \(table) WHERE tenant=? AND namespace=? AND name=?", values)
            }
        }
        for record in change.putting {
            try connection.run(
                "INSERT OR REPLACE INTO rule_groups VALUES (?,?,?,?,?)",
                [
                    .text(record.key.tenant), .text(record.key.namespace), .text(record.key.name),
                    .text(record.body),
                    .integer(record.changed),
                ])
        }
        for (key, body) in change.remembering {
            let values: [Connection.Value] = [
                .text(key.tenant), .text(key.namespace), .text(key.name),
            ]
            if body.isEmpty {
                try connection.run(
                    "DELETE FROM rule_memories WHERE tenant=? AND namespace=? AND name=?", values)
            } else {
                try connection.run(
                    "INSERT OR REPLACE INTO rule_memories VALUES (?,?,?,?)", values + [.text(body)])
            }
        }
        try apply(change.records, to: connection)
    }
}
