import LogModel

extension SQLiteCatalog {
    static func lifecycle(_ connection: Connection) throws(CatalogError) -> Lifecycle {
        var rows: [(kind: String, body: String)] = []
        try connection.query("SELECT kind, body FROM lifecycle") { rows.append(($0.text(0), $0.text(1))) }
        var lifecycle = Lifecycle()
        for (kind, body) in rows {
            let invalid = CatalogError.needsRebuild("catalog \(connection.path) has an invalid \(kind) record")
            let json: JSONValue
            do { json = try JSONValue(parsing: body) } catch { throw invalid }
            if kind == "retired", let retirement = Retirement(json) {
                lifecycle.retired[retirement.segment] = retirement
            } else if kind == "damaged_wal", let damage = WALDamage(json) {
                lifecycle.damagedWAL[damage.name] = damage
            } else if kind == "store", let id = json.integer {
                lifecycle.storeID = id
            } else if kind == "drops", let drops = json.unsigned {
                lifecycle.drops = drops
            } else {
                throw invalid
            }
        }
        return lifecycle
    }

    static func apply(_ change: LifecycleChange, to connection: Connection) throws(CatalogError) {
        func put(_ kind: String, _ key: String, _ body: String) throws(CatalogError) {
            try connection.run("INSERT OR REPLACE INTO lifecycle VALUES (?,?,?)", [.text(kind), .text(key), .text(body)])
        }
        func remove(_ kind: String, _ key: String) throws(CatalogError) {
            try connection.run("DELETE FROM lifecycle WHERE kind=? AND key=?", [.text(kind), .text(key)])
        }
        if let id = change.storeID { try put("store", "", "\(id)") }
        if change.drops > 0 { try put("drops", "", "\(change.drops)") }
        for retirement in change.retiring { try put("retired", "\(retirement.segment)", retirement.json.text) }
        for segment in change.deletedSegments { try remove("retired", "\(segment)") }
        for damage in change.damagedWAL { try put("damaged_wal", damage.name, damage.json.text) }
        for name in change.droppedWAL { try remove("damaged_wal", name) }
    }
}
