import LogModel

/// The record that marks lines as imported or restored (docs/format/rules.md).
public enum ImportRecord {
    /// - Parameter selector: empty for all streams.
    public static func key(tenant: String, author: String, selector: String) -> CatalogRecord.Key {
        CatalogRecord.Key(.importedRange, tenant: tenant, id: author + "/" + selector)
    }

    public static func body(first: Timestamp, last: Timestamp, until: Timestamp) -> String {
        #"{"v":1,"first":\#(first),"last":\#(last),"until":\#(until)}"#
    }
}

extension RuleState {
    /// The state for a restored store, whose rules must not notify again what the original may have notified after the backup.
    public func restored(at now: Timestamp) -> RuleState {
        var state = self
        for (key, memory) in memories where memory.contains(#""late":{"#) {
            let record = ImportRecord.key(tenant: key.tenant, author: "restore", selector: "")
            state.records[record] = CatalogRecord(key: record, body: ImportRecord.body(first: 0, last: now, until: now))
        }
        return state
    }
}
