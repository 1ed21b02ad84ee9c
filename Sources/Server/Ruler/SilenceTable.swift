import Documents
import LogCatalog
import LogModel
import Logging
import LokiAPI
import Rules

extension Silence: Document {}

/// The silences of all tenants. Changes must run in ``DocumentStore/change(_:)``.
public struct SilenceTable: Sendable {
    private static let countMax = 1000
    static let bytesMax = 16 << 10
    /// How long an expired one is listed.
    private static let retention: Int64 = 5 * 86_400 * .nanosecondsPerSecond

    private let table: DocumentTable<Silence>
    let clock: WallClock

    init(store: DocumentStore, clock: WallClock, log: Logger) {
        table = DocumentTable(kind: .silence, store: store, log: log)
        self.clock = clock
    }

    /// The latest expiry first.
    func all(of tenant: String) -> [Silence] {
        let oldest = clock.now() - Self.retention
        return table.values(of: tenant).filter { $0.endsAt >= oldest }.sorted {
            ($0.endsAt, $0.id) > ($1.endsAt, $1.id)
        }
    }

    /// Adds a silence, or edits the one whose `id` the JSON has. Blocks until that is durable, and
    /// returns it with the ID that it has now.
    ///
    /// - Parameter isAllowed: whether the caller may choose these matchers.
    func set(
        _ json: [UInt8], in view: RuleView, isAllowed: (Silence) -> Bool
    ) throws(APIError) -> Silence {
        let tenant = view.tenant
        guard json.count <= Self.bytesMax else {
            throw APIError(400, "a silence may have at most \(Self.bytesMax) bytes\n")
        }
        let now = clock.now()
        let request: Silence.Request
        do throws(Silence.Invalid) {
            request = try Silence.Request(
                json: json, newID: Self.newID(), now: now, author: view.grant, named: view.author)
        } catch { throw APIError(400, "\(error)\n") }
        var old: Silence?
        if let id = request.editedID { old = try find(id, in: view) }
        let keepsMatchers = old?.matching.matchers == request.silence.matching.matchers
        guard keepsMatchers || isAllowed(request.silence) else { throw RuleView.silenceOutside }
        let changed = old.map { request.editing($0, at: now) } ?? [request.silence]
        try checkRoom(for: 1, replacing: request.editedID, tenant: tenant)
        try put(changed, tenant: tenant)
        return changed[changed.count - 1]
    }

    static func newID() -> String { String(UInt64.random(in: 1 << 44..<1 << 48), radix: 16) }

    func checkRoom(for count: Int, replacing id: String? = nil, tenant: String) throws(APIError) {
        let now = clock.now()
        let others = all(of: tenant).count { $0.id != id && $0.state(at: now) != .expired }
        guard others + count <= Self.countMax else {
            throw APIError(
                400, "a tenant may have at most \(Self.countMax) silences: expire some\n")
        }
    }

    /// Blocks until that is durable.
    public func expire(_ id: String, in view: RuleView) throws(APIError) {
        try put([find(id, in: view).expired(at: clock.now())], tenant: view.tenant)
    }

    private func find(_ id: String, in view: RuleView) throws(APIError) -> Silence {
        guard let silence = all(of: view.tenant).first(where: { $0.id == id }), view.shows(silence)
        else {
            throw APIError(404, "there is no silence \(GoQuote.quoted(id))\n")
        }
        return silence
    }

    func put(_ silences: [Silence], tenant: String) throws(APIError) {
        let kept = Set(all(of: tenant).prefix(2 * Self.countMax).map(\.id))
        let old = table.values(of: tenant).filter { !kept.contains($0.id) }.map {
            DocumentKey(tenant, $0.id)
        }
        let values = Dictionary(silences.map { (DocumentKey(tenant, $0.id), $0) }) { $1 }
        do throws(CatalogError) { try table.commit(values, removing: old) } catch {
            throw APIError(503, error.message + "\n")
        }
    }
}
