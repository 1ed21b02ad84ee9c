import LogCatalog
import Synchronization

/// A catalog without a file, for tests: what is committed survives as long as the object.
public final class MemoryCatalog: Catalog {
    /// How a commit fails.
    public enum Fault: Sendable {
        /// Nothing happens, and it says so.
        case refused
        /// The answer is lost; the change is there, or is not.
        case unknown(isThere: Bool)
        /// The same, and loads fail: nobody learns it yet.
        case away(isThere: Bool)
    }

    fileprivate struct Contents {
        var state = CatalogState()
        /// What a commit of unknown outcome left, until a load decides it.
        var undecided: CatalogState?
    }

    private let contents = Mutex(Contents())
    /// Tests break a commit by answering a fault here.
    private let fault: @Sendable () -> Fault?
    private let onWrite: @Sendable (CatalogState) -> Void
    private static let failure = CatalogError(.unavailable, "told to fail")

    /// - Parameter onWrite: receives every state that a copy of the catalog could have, also those of commits that then fail.
    public init(
        _ state: CatalogState = CatalogState(), fault: @escaping @Sendable () -> Fault? = { nil },
        onWrite: @escaping @Sendable (CatalogState) -> Void = { _ in }
    ) {
        self.fault = fault
        self.onWrite = onWrite
        contents.withLock { $0.state = state }
    }

    public func load() throws(CatalogError) -> CatalogState {
        if case .away = fault() { throw Self.failure }
        return contents.withLock { contents in
            contents.decide()
            return contents.state
        }
    }

    public func commit(_ change: CatalogChange) -> CommitOutcome {
        let fault = fault()
        return contents.withLock { contents in
            if case .refused = fault { return .refused(Self.failure) }
            // Before it can be decided, nothing else happens.
            if case .away = fault, contents.undecided != nil { return .unknown(Self.failure) }
            contents.decide()
            let changed: CatalogState
            do throws(CatalogError) { changed = try contents.state.applying(change) } catch { return .refused(error) }
            onWrite(changed)
            switch fault {
            case .unknown(let isThere), .away(let isThere):
                contents.undecided = isThere ? changed : nil
                return .unknown(Self.failure)
            case nil, .refused:
                contents.state = changed
                return .done
            }
        }
    }

    public func close() {}
}

extension MemoryCatalog.Contents {
    fileprivate mutating func decide() {
        if let undecided { state = undecided }
        undecided = nil
    }
}

extension CatalogState {
    /// - Throws: ``CatalogError`` when the change does not fit.
    public func applying(_ change: CatalogChange) throws(CatalogError) -> CatalogState {
        if let base = change.basedOn, base != number { throw .changedConcurrently }
        var state = self
        if change.isExternal { state.number += 1 }
        state.lifecycle.apply(change.lifecycle)
        for id in change.removing where state.segments.remove([id]).isEmpty { throw .notThere(id) }
        for record in change.adding {
            guard !state.segments.contains(id: record.id) else {
                throw CatalogError(.unavailable, "the catalog already has segment \(record.id)")
            }
            state.segments.insert(record)
        }
        let replaced = Set(change.puttingDeletes.map(\.id) + change.removingDeletes)
        state.deletes.removeAll { replaced.contains($0.id) }
        state.deletes.append(contentsOf: change.puttingDeletes)
        state.deletes.sort { ($0.created, $0.id) < ($1.created, $1.id) }
        state.sought.formUnion(change.seeking)
        state.sought.subtract(change.adding.map(\.id))
        if let next = change.nextSegment { state.nextSegment = max(state.nextSegment, next) }
        if let flushed = change.flushedLog { state.flushedLog = max(state.flushedLog, flushed) }
        return state
    }
}
