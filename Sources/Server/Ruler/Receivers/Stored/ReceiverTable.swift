import Delivery
import Documents
import LogCatalog
import LogModel
import Logging
import LokiAPI
import ServerSupport

/// The stored receivers, which it passes to the notifier after each change on any node.
public final class ReceiverTable: Sendable {
    /// Each has a thread and a queue. An e-mail entry counts once for each address.
    private static let countMax = 100
    private static let bytesMax = 16 << 10
    private static let tooLarge = APIError(400, "a receiver may have at most \(bytesMax) bytes\n")
    private static let conflict = APIError(
        409, "the receiver has changed in the meantime: review it, and try again\n")

    let notifier: Notifier
    private let table: DocumentTable<StoredReceiver>
    private let store: DocumentStore
    private let log: Logger

    /// It must subscribe before the ruler, whose groups may have notifications for these receivers.
    init(store: DocumentStore, notifier: Notifier, log: Logger) {
        table = DocumentTable(kind: .receiver, store: store, log: log)
        self.store = store
        self.notifier = notifier
        self.log = log
        store.subscribe { [weak self] _ in self?.apply() }
    }

    /// By name; nil for one that cannot be read.
    var rows: [String: StoredReceiver?] { table.rows(of: "") }

    /// Returns the new entry as the list shows it.
    public func add(_ name: String, _ body: [UInt8]) async throws(APIError) -> JSONValue {
        try await changing { [self] () throws(APIError) in
            if rows[name] != nil || notifier.isConfigured(name) {
                let quoted = GoQuote.quoted(name)
                throw APIError(409, "the receiver \(quoted) already exists: choose another name\n")
            }
            let entry = try Self.parse(body) { request throws(ConfigError) in
                try StoredReceiver(name: name, request: request)
            }
            return try put(entry)
        }
    }

    /// Returns the changed entry as the list shows it.
    public func change(_ name: String, _ body: [UInt8]) async throws(APIError) -> JSONValue {
        try await changing { [self] () throws(APIError) in
            if notifier.isConfigured(name) { throw Self.readOnly(name) }
            guard let row = rows[name] else { throw unknown(name, tenant: nil) }
            guard let old = row else { throw APIError(409, Self.unreadable + "\n") }
            let revision = try Self.parse(body) { $0["revision"] }
            if let revision, revision != .text(old.revision) { throw Self.conflict }
            return try put(Self.parse(body, with: old.changed))
        }
    }

    public func remove(_ name: String) async throws(APIError) {
        try await changing { [self] () throws(APIError) in
            guard rows[name] != nil else {
                throw notifier.isConfigured(name) ? Self.readOnly(name) : unknown(name, tenant: nil)
            }
            try commit([:], removing: [DocumentKey("", name)])
        }
    }

    /// Sends a test notification to a receiver of any source, and throws unless it is accepted.
    ///
    /// - Parameter tenant: nil: any that the receiver serves.
    public func test(_ name: String, tenant: String?) async throws(APIError) {
        let isCurrent = await store.follow()
        let before = notifier.isConfigured(name) ? nil : rows[name] ?? nil
        let result = await Blocking.runDedicated { [notifier] () throws(Never) in
            notifier.test(name, tenant: tenant)
        }
        guard let response = result.get() else { throw unknown(name, tenant: tenant) }
        let isAccepted = response.kind == .accepted
        if isCurrent, let before, before.isTested != isAccepted {
            await store.change { [self] () throws(Never) in mark(before, asTested: isAccepted) }
        }
        if !isAccepted { throw APIError(502, "cannot send to \(name): \(response.reason)\n") }
    }

    private func mark(_ tested: StoredReceiver, asTested isTested: Bool) {
        guard var entry = rows[tested.name] ?? nil, entry.revision == tested.revision else {
            return
        }
        entry.isTested = isTested
        do throws(APIError) { try commit([DocumentKey("", entry.name): entry]) } catch {
            log.warning("cannot record a receiver's test", metadata: ["error": "\(error.message)"])
        }
    }

    private func changing<T: Sendable>(
        _ body: @escaping @Sendable () throws(APIError) -> T
    ) async throws(APIError) -> T {
        guard await store.follow() else {
            throw APIError(503, "cannot change a receiver: the catalog is unavailable\n")
        }
        return try await store.change(body)
    }

    private func put(_ entry: StoredReceiver) throws(APIError) -> JSONValue {
        if entry.stored.utf8.count > Self.bytesMax { throw Self.tooLarge }
        let names = entry.receiver.perRecipient.map(\.name)
        if Set(names).count < names.count {
            throw APIError(400, "invalid to: expected each address once\n")
        }
        let others = table.values(of: "").filter { $0.name != entry.name }
        if others.flatMap(\.receiver.perRecipient).count + names.count > Self.countMax {
            throw APIError(400, "cannot store more than \(Self.countMax) receivers: remove some\n")
        }
        try commit([DocumentKey("", entry.name): entry])
        return json(of: entry)
    }

    private func commit(
        _ entries: [DocumentKey: StoredReceiver], removing removed: [DocumentKey] = []
    ) throws(APIError) {
        do throws(CatalogError) {
            try table.commit(entries, removing: removed, isConditional: true)
        } catch {
            if error.message == CatalogError.changedConcurrently.message { throw Self.conflict }
            throw APIError(503, error.message + "\n")
        }
        apply()
    }

    private func apply() { notifier.setStored(table.values(of: "").sorted { $0.name < $1.name }) }

    private static func parse<T>(
        _ body: [UInt8], with read: (JSONValue) throws(ConfigError) -> T
    ) throws(APIError) -> T {
        if body.count > bytesMax { throw tooLarge }
        let invalid = APIError(400, "invalid receiver: expected a JSON object\n")
        let request: JSONValue
        do throws(FormatError) { request = try JSONValue(parsing: body) } catch { throw invalid }
        if request.object == nil { throw invalid }
        do throws(ConfigError) { return try read(request) } catch {
            throw APIError(400, error.problem + "\n")
        }
    }

    private func unknown(_ name: String, tenant: String?) -> APIError {
        let known = notifier.channels.map(\.receiver).filter { tenant.map($0.isFor) ?? true }
        let remedy =
            known.isEmpty
            ? "add one with `logq receivers add slack`, or in Admin"
            : "expected one of " + known.map(\.name).joined(separator: ", ")
        return APIError(404, "there is no receiver \(GoQuote.quoted(name)): \(remedy)\n")
    }

    private static func readOnly(_ name: String) -> APIError {
        APIError(
            409,
            "the receiver \(GoQuote.quoted(name)) is read-only: "
                + "change it in ruler.receivers_file or the server's settings\n")
    }
}
