import LogCatalog
import LogModel
import Logging
import LokiAPI
import Rules
import Synchronization

/// The silences of all tenants. In the catalog they are rule state in the empty namespace, which no group can have.
public final class SilenceTable: Sendable {
    private static let prefix = "silence/"
    private static let countMax = 1000
    private static let bytesMax = 16 << 10
    /// How long an expired one is listed.
    private static let retention: Int64 = 5 * 86_400 * .nanosecondsPerSecond

    private let store: RuleStore
    private let clock: WallClock
    private let log: Logger
    /// Nil: it cannot be read.
    private let known = Mutex<[RuleGroupRecord.Key: (text: String, silence: Silence?)]>([:])

    init(store: RuleStore, clock: WallClock, log: Logger) { (self.store, self.clock, self.log) = (store, clock, log) }

    private static func key(_ tenant: String, _ id: String) -> RuleGroupRecord.Key {
        RuleGroupRecord.Key(tenant: tenant, namespace: "", name: prefix + id)
    }

    func follow(_ state: RuleState) {
        known.withLock { known in
            let before = exchange(&known, with: [:])
            for (key, text) in state.memories where key.namespace.isEmpty && key.name.hasPrefix(Self.prefix) {
                known[key] = before[key]?.text == text ? before[key] : (text, parse(text, key))
            }
        }
    }

    private func parse(_ text: String, _ key: RuleGroupRecord.Key) -> Silence? {
        if text.isEmpty { return nil }
        do throws(Silence.Invalid) {
            return try Silence(id: String(key.name.dropFirst(Self.prefix.count)), json: Array(text.utf8), now: 0)
        } catch {
            log.error(
                "a stored silence is invalid, and has no effect",
                metadata: ["tenant": "\(key.tenant)", "id": "\(key.name)", "error": "\(error)"])
            return nil
        }
    }

    /// The latest expiry first.
    func all(of tenant: String) -> [Silence] {
        let oldest = clock.now() - Self.retention
        return known.withLock { $0.filter { $0.key.tenant == tenant }.values.compactMap(\.silence) }.filter { $0.endsAt >= oldest }
            .sorted { ($0.endsAt, $0.id) > ($1.endsAt, $1.id) }
    }

    /// Blocks until it is durable, and returns its id.
    public func add(_ json: [UInt8], tenant: String) throws(APIError) -> String {
        guard json.count <= Self.bytesMax else { throw APIError(400, "a silence may have at most \(Self.bytesMax) bytes\n") }
        let silence: Silence
        do throws(Silence.Invalid) {
            silence = try Silence(id: String(UInt64.random(in: 1 << 44..<1 << 48), radix: 16), json: json, now: clock.now())
        } catch { throw APIError(400, "\(error)\n") }
        guard silence.state(at: clock.now()) != .expired else { throw APIError(400, "invalid endsAt: expected a time in the future\n") }
        guard all(of: tenant).count(where: { $0.state(at: clock.now()) != .expired }) < Self.countMax else {
            throw APIError(400, "a tenant may have at most \(Self.countMax) silences: expire some\n")
        }
        try put(silence, tenant: tenant)
        return silence.id
    }

    /// Blocks until that is durable.
    public func expire(_ id: String, tenant: String) throws(APIError) {
        guard var silence = all(of: tenant).first(where: { $0.id == id }) else {
            throw APIError(404, "there is no silence \(GoQuote.quoted(id))\n")
        }
        (silence.startsAt, silence.endsAt) = (min(silence.startsAt, clock.now()), min(silence.endsAt, clock.now()))
        try put(silence, tenant: tenant)
    }

    private func put(_ silence: Silence, tenant: String) throws(APIError) {
        let kept = Set(all(of: tenant).prefix(2 * Self.countMax).map(\.id))
        let old = known.withLock { $0.filter { $0.key.tenant == tenant && $0.value.silence.map { !kept.contains($0.id) } == true }.keys }
        var change = RuleChange()
        for key in old { change.remembering[key] = "" }
        change.remembering[Self.key(tenant, silence.id)] = silence.stored
        do throws(CatalogError) { try store.commit(change) } catch { throw APIError(503, error.message + "\n") }
        known.withLock { known in
            for key in old { known[key] = nil }
            known[Self.key(tenant, silence.id)] = (silence.stored, silence)
        }
    }
}
