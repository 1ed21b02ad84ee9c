import LogCatalog
import LogModel
import ServerSupport
import Synchronization

/// The part of the catalog that holds rule groups, their state, and the rows of every
/// ``DocumentTable``. It reads all of it at once, and passes it to its subscribers.
public final class DocumentStore: Sendable {
    private let directory: String
    private let shared: (any RuleCatalog)?
    /// A local catalog is opened for writing when there is something to write.
    private let catalog = Mutex<(any RuleCatalog)?>(nil)
    private let subscribers = Mutex<[@Sendable (RuleState) -> Void]>([])
    /// Serializes changes and readings, so that a reading never undoes a change in memory.
    private let changes = Mutex(())
    private let readings = Mutex<CatalogReadings?>(nil)

    /// - Parameter shared: the catalog of a cluster; nil: the one in the directory.
    public init(directory: String, shared: (any RuleCatalog)?) {
        self.directory = directory
        self.shared = shared
    }

    /// Whether other nodes change it too.
    public var isShared: Bool { shared != nil }

    /// - Parameter subscriber: called after each later reading, in the order of the subscriptions.
    public func subscribe(_ subscriber: @escaping @Sendable (RuleState) -> Void) {
        subscribers.withLock { $0.append(subscriber) }
    }

    /// Reads the catalog without updating the subscribers. Blocks.
    public func read() throws(CatalogError) -> RuleState {
        if let shared { return try shared.rules() }
        return try SQLiteCatalog.readRules(path: directory + "/catalog.sqlite")
    }

    /// Reads the catalog, and updates the subscribers. Blocks.
    public func reload() throws(CatalogError) {
        try exclusively { () throws(CatalogError) in
            let state = try read()
            for subscriber in subscribers.withLock({ $0 }) { subscriber(state) }
        }
    }

    /// Takes what other nodes have changed. Concurrent calls share a reading.
    ///
    /// - Returns: false if the catalog cannot be read, which the cluster's heartbeat reports.
    @discardableResult
    public func follow() async -> Bool {
        if !isShared { return true }
        let readings = readings.withLock { readings in
            let current = readings ?? makeReadings()
            readings = current
            return current
        }
        let result = await Blocking.waitForCatalog { () throws(StorageError) in try readings.read()
        }
        if case .success = result { return true }
        return false
    }

    private func makeReadings() -> CatalogReadings {
        CatalogReadings { [weak self] () throws(StorageError) in
            do throws(CatalogError) { try self?.reload() } catch {
                throw StorageError(wrapping: error)
            }
        }
    }

    /// Runs a change that checks the subscribers' state, commits, and updates that state. Blocks.
    public func exclusively<T: Sendable, E: Error>(_ body: () throws(E) -> T) throws(E) -> T {
        try changes.withLock { _ throws(E) in try body() }
    }

    /// The same on a thread that may block.
    public func change<T: Sendable, E: Error>(
        _ body: @escaping @Sendable () throws(E) -> T
    ) async throws(E) -> T {
        try await Blocking.run { [self] () throws(E) in try exclusively(body) }.get()
    }

    /// Blocks until the batch is durable. It must run in ``exclusively(_:)``.
    public func commit(_ batch: DocumentBatch) throws(CatalogError) {
        try commit(batch.change)
        for update in batch.updates { update() }
    }

    /// Blocks until the change is durable. After an unknown outcome it is tried once more.
    public func commit(_ change: RuleChange) throws(CatalogError) {
        if change.isEmpty { return }
        try catalog.withLock { catalog throws(CatalogError) in
            let open: any RuleCatalog
            if let known = catalog ?? shared {
                open = known
            } else {
                open = try SQLiteCatalog(directory: directory)
            }
            catalog = open
            var outcome = open.commit(change)
            if case .unknown = outcome { outcome = open.commit(change) }
            try outcome.get()
        }
    }
}
