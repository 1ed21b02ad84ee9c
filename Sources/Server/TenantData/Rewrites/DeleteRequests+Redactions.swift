import IngestRules
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogStorage
import LokiAPI
import ServerConfig

extension DeleteRequests {
    /// Appended to the ID of a redaction request for its copy that masks the alert history.
    static let historySuffix = "-history"
    /// An alert that quotes the text may resolve this long after the cancel period.
    private static let historyMargin = 30 * UTCDay.nanoseconds

    public func hasRedactions(_ tenant: String) -> Bool { all(tenant).contains { $0.redaction != nil } }

    /// Returns whether a pending redaction request hides entries of that time.
    public func hidesUnmaskedEntries(of tenant: String, in time: TimeRange) -> Bool {
        all(tenant).contains { $0.redaction?.pending?.hiding?.time.intersection(time).isEmpty == false }
    }

    /// Returns the ID of the new request, whose record is durable.
    public func create(_ redaction: Redaction, tenant: String, within policy: StreamPolicy)
        async throws(APIError) -> String
    {
        guard mayErase(tenant), let ledger else {
            throw APIError(403, "cannot redact: limits.deletion_mode must be filter-and-delete\n")
        }
        let key = try await blocking { () throws(StorageError) in try ledger.key(of: tenant) }
        let id = makeID()
        var time = redaction.rewrite.time
        var record = DeleteRecord(
            id: id, tenant: tenant, query: StoredRedaction.query(of: redaction, id: id, key: key),
            start: time.start, end: time.end - 1, created: store.retention.latestTime)
        try await add(record)

        // A pattern would also change the history of alerts that have nothing to do with these lines.
        guard redaction.settings["text"] != nil else { return id }
        let isHistory = Matcher(InternalStream.alertHistory.label, .notEqual, "")
        let matchers = [isHistory] + (policy.allowsAll ? [] : redaction.matchers)
        var settings = redaction.settings
        settings["selector"] = LogQuery(matchers: matchers).description
        time.end = record.created.saturatingAdd(cancelPeriod).saturatingAdd(Self.historyMargin)
        record.id += Self.historySuffix
        record.tenant = InternalTenant.alertHistory.name(of: tenant)
        record.query = StoredRedaction.query(of: try Redaction(settings, time: time), id: id, key: key)
        record.end = time.end - 1
        try await add(record)
        return id
    }
}
