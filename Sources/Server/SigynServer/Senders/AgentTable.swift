import Delivery
import Documents
import LogCatalog
import LogModel
import Logging
import LokiAPI
import Synchronization

/// The agents of all tenants. Reports wait in memory, so that their rate does not set the rate of
/// commits. Only stored records count, which all nodes share.
final class AgentTable: Sendable {
    private struct Received {
        var record: AgentRecord
        /// Then a missing record has been forgotten since.
        var wasStored: Bool
    }

    /// In units of ``weight(of:)``.
    private static let credentialWeightMax = 2000
    private static let totalWeightMax = 8000
    private static let commitWeightMax = 80
    /// An unchanged report is stored when its record is this many intervals old.
    private static let refreshIntervals: Int64 = 4

    private let documents: DocumentStore
    private let table: DocumentTable<AgentRecord>
    private let clock: WallClock
    private let received = Mutex<[DocumentKey: Received]>([:])
    private let listeningSince: Mutex<Timestamp>

    init(documents: DocumentStore, clock: WallClock, log: Logger) {
        self.documents = documents
        self.clock = clock
        table = DocumentTable(kind: .agentReport, store: documents, log: log)
        listeningSince = Mutex(clock.now())
    }

    private var stored: [DocumentKey: AgentRecord] { table.all.compactMapValues(\.self) }

    var statuses: [AgentStatus] {
        AgentStatus.all(
            of: stored, listeningSince: listeningSince.withLock { $0 }, now: clock.now())
    }

    /// Notes that reports may have been missed until now.
    func noteOutage() { listeningSince.withLock { $0 = clock.now() } }

    /// - Throws: 429 if there is no room for it.
    func accept(_ report: AgentReport, tenant: String, credential: String) throws(APIError) {
        let key = DocumentKey(tenant, report.id)
        try received.withLock { (received) throws(APIError) in
            let saved = table.rows(of: tenant)[key.id] ?? nil
            let known = [saved, received[key]?.record].compactMap(\.self)
            let previous = known.max { $0.receivedAt < $1.receivedAt }
            let record = AgentRecord(
                report, credential: credential, after: previous, at: clock.now())
            if Self.weight(of: record) > previous.map(Self.weight) ?? 0 {
                var all = stored.merging(received.mapValues(\.record)) { $1 }
                all[key] = record
                try Self.checkRoom(in: all, tenant: tenant, credential: credential)
            }
            received[key] = Received(record: record, wasStored: saved != nil)
        }
    }

    /// Returns false if there is no such agent. Blocks.
    func forget(_ key: DocumentKey) throws(CatalogError) -> Bool {
        if documents.isShared { try documents.reload() }
        return try documents.exclusively { () throws(CatalogError) in
            guard table.rows(of: key.tenant).keys.contains(key.id) else { return false }
            try table.commit([:], removing: [key])
            received.withLock { $0[key] = nil }
            return true
        }
    }

    /// Commits the reports that are due, and deletes expired records. Blocks.
    func save() throws(CatalogError) {
        guard !dueRecords().isEmpty || statuses.contains(where: \.isExpired) else { return }
        if documents.isShared { try documents.reload() }
        try documents.exclusively { () throws(CatalogError) in
            let expired = statuses.filter(\.isExpired).prefix(Self.commitWeightMax).map(\.key)
            try table.commit(dueRecords(), removing: expired, isConditional: documents.isShared)
        }
    }

    /// Returns one commit's records, and drops the reports that the catalog has overtaken.
    private func dueRecords() -> [DocumentKey: AgentRecord] {
        let stored = stored
        let now = clock.now()
        let waiting = received.withLock { received in
            received = received.filter { key, new in
                stored[key].map { $0.receivedAt < new.record.receivedAt } ?? !new.wasStored
            }
            return received.mapValues(\.record)
        }
        func isDue(_ key: DocumentKey, _ new: AgentRecord, after intervals: Int64) -> Bool {
            guard let old = stored[key], old.report == new.report else { return true }
            return old.age(at: now) >= intervals * new.interval
        }
        guard waiting.contains(where: { isDue($0, $1, after: Self.refreshIntervals) }) else {
            return [:]
        }
        // Those that are due soon share the commit. New agents come last, in case of a flood.
        let due = waiting.filter { isDue($0, $1, after: Self.refreshIntervals / 2) }.sorted {
            stored[$0.key]?.receivedAt ?? .max < stored[$1.key]?.receivedAt ?? .max
        }
        var batch: [DocumentKey: AgentRecord] = [:]
        var room = Self.commitWeightMax
        for (key, record) in due where room > 0 {
            batch[key] = record
            room -= Self.weight(of: record)
        }
        return batch
    }

    /// About its size in KiB, and at least 1.
    private static func weight(of record: AgentRecord) -> Int { 1 + record.byteCount >> 10 }

    private static func checkRoom(
        in all: [DocumentKey: AgentRecord], tenant: String, credential: String
    ) throws(APIError) {
        var own = 0
        var total = 0
        for (key, record) in all {
            total += weight(of: record)
            if key.tenant == tenant && record.credential == credential { own += weight(of: record) }
        }
        guard own <= credentialWeightMax, total <= totalWeightMax else {
            throw APIError(429, "too many agents: forget those that are gone, in Admin\n")
        }
    }
}
