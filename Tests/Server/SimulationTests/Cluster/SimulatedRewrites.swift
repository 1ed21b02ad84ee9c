import Documents
import LogCatalog
import LogModel
import Logging
import SharedCatalog

@testable import LogStorage
@testable import ServerConfig
@testable import TenantData

/// The age rules and the redaction request of a ``SimulatedCluster``, and what they may do to its lines.
struct SimulatedRewrites {
    static let requestID = "redaction"
    /// Longer than the ages, a flush interval and the pause after a failed rewrite.
    static let settleTime: Int64 = 10 * .nanosecondsPerSecond
    /// Fixed, so that a seed stores the same bytes in each run.
    private static let key = "key"
    private static let overrides = """
        defaults:
          ingest_rules:
            - {name: debug, action: drop, after: 3s, selector: '{stream=~".+"} |= "debug"'}
            - {name: users, action: redact, after: 5s, expression: 'user=(name)'}
        """

    var isRequested = false
    var isProcessed = false
    /// The last server has had the time to apply all rules.
    var isSettled = false

    static func text(ofLine number: Int) -> String {
        ["debug ", "user=name ", "pin=secret ", "public ", "young debug user=name "][number % 5]
    }

    static func time(of line: String, now: Timestamp) -> Timestamp {
        line.contains("young") ? now + UTCDay.nanoseconds : now
    }

    /// Undoes the masks that a line may have.
    static func original(_ line: String) -> String {
        if line.contains("young") { return line }
        return line.replacing("user=[REDACTED]", with: "user=name").replacing(
            "pin=[REDACTED]", with: "pin=secret")
    }

    func mayLack(_ line: String) -> Bool { line.contains("debug") && !line.contains("young") }

    func forbids(_ line: String) -> Bool {
        if line.contains("secret") { return isProcessed }
        return isSettled && !line.contains("young")
            && (line.contains("debug") || line.contains("user=name"))
    }

    /// Reads the key at once: a simulated thread must not wait for the lock of a ``DocumentStore``.
    static func ageRules(of store: LogStore, _ catalog: JournalCatalog, log: Logger) throws
        -> AgeRules
    {
        let documents = DocumentStore(directory: "", shared: catalog)
        let ledger = RewriteLedger(store: documents, log: log)
        let name = CatalogRecord.Key(.rewriteKey, tenant: SimulatedServer.tenant, id: "tags")
        let row = JSONValue.members([("v", .number("1")), ("values", .array([.text(key)]))])
        var change = RuleChange()
        change.records.set(name, to: String(decoding: ChecksummedJSON.encode(row), as: UTF8.self))
        try documents.commit(change)
        try documents.reload()
        let parsed = try OverridesFile.parse(overrides, name: "test", over: Config())
        store.retention.setPolicy(parsed.retention)
        store.retention.publish()
        return AgeRules(store: store, ledger: ledger) { parsed.limits(of: $0).ageRules }
    }

    static func request(on server: SimulatedServer) throws {
        let redaction = try Redaction(
            ["selector": #"{stream=~".+"}"#, "text": "secret"], time: .all)
        try server.request(
            StoredRedaction.query(of: redaction, id: requestID, key: key), id: requestID,
            kind: .redaction)
    }
}
