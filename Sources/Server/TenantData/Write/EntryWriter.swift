import IngestRules
import LogModel
import LogStorage
import ServerSupport

/// The last steps of a push: ``LateEntries``, if it has any, and the WAL.
public struct EntryWriter: Sendable {
    private let requests: DeleteRequests
    private let store: LogStore

    public init(_ requests: DeleteRequests) {
        self.requests = requests
        store = requests.store
    }

    /// Returns whether ``append(_:received:tenant:isRecord:)`` needs the push as it was received.
    public func masksStoredEntries(_ tenant: String) -> Bool {
        !requests.maskedRanges(tenant).isEmpty
    }

    /// - Parameter isRecord: the server has made the entries, so they may use the disk's reserve.
    public func append(
        _ pushed: PushedEntries, received: ReceivedPush? = nil, tenant: String,
        isRecord: Bool = false
    ) async throws(StorageError) {
        let ticket = requests.pushes.begin()
        defer { requests.pushes.end(ticket) }
        let entries = isRecord ? try requests.coveringEnds(pushed, tenant: tenant) : pushed
        var result = try await treatLate(entries, received, tenant)
        // Another node may have cancelled or processed the request.
        if result.isChangedByRequest && store.cluster.node > 0 {
            try await Blocking.waitForCatalog { () throws(StorageError) in
                try store.cluster.readCatalog()
            }.get()
            result = try await treatLate(entries, received, tenant)
        }
        if isRecord { return try await store.appendRecords(result.entries, tenant: tenant) }
        try await store.append(result.entries, tenant: tenant)
    }

    private func treatLate(_ entries: PushedEntries, _ received: ReceivedPush?, _ tenant: String)
        async throws(StorageError) -> LateEntries.Outcome
    {
        guard let late = LateEntries(entries, received: received, tenant: tenant, requests) else {
            return (entries, false)
        }
        do { return try await Blocking.runUnderBudget { try late.treated() }.get() } catch {
            // The engine's messages may quote an entry.
            let cause = (error as? StorageError)?.message ?? "they have exceeded a limit"
            throw StorageError(
                .unavailable, "cannot apply requests and rules to late entries: \(cause)")
        }
    }
}
