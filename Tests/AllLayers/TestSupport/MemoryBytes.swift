import LogCatalog
import SharedCatalog
import Synchronization

/// Named bytes without a bucket, for tests, which break calls by answering here.
public final class MemoryBytes: NamedBytes {
    public enum Fault: Sendable {
        /// Nothing happens.
        case fails
        /// It happens, and the answer is lost.
        case answerIsLost
        /// An upload breaks and leaves an empty object.
        case leavesNothing
    }

    private struct Contents {
        var objects: [String: (bytes: [UInt8], tag: String)] = [:]
        var count = 0
    }

    private let contents = Mutex(Contents())
    private let fault: @Sendable (String) -> Fault?

    /// - Parameter fault: asked with the name of what is put.
    public init(fault: @escaping @Sendable (String) -> Fault? = { _ in nil }) {
        self.fault = fault
    }

    /// Returns an independent copy without faults.
    public func copy() -> MemoryBytes {
        let (copy, current) = (MemoryBytes(), contents.withLock { $0 })
        copy.contents.withLock { $0 = current }
        return copy
    }

    private static let failure = CatalogError(.unavailable, "told to fail")

    public func get(_ name: String) throws(CatalogError) -> (bytes: [UInt8], tag: String)? { contents.withLock { $0.objects[name] } }

    public func put(_ name: String, _ bytes: [UInt8], _ condition: PutCondition) throws(CatalogError) -> Bool {
        let fault = fault(name)
        if case .fails = fault { throw Self.failure }
        let isPut = contents.withLock { contents in
            let there = contents.objects[name]
            switch condition {
            case .always: break
            case .ifAbsent: if there != nil { return false }
            case .ifUnchanged(let tag): if there?.tag != tag { return false }
            }
            contents.count += 1
            var kept = bytes
            if case .leavesNothing = fault { kept = [] }
            contents.objects[name] = (kept, "\(contents.count)")
            return true
        }
        if isPut && fault != nil { throw Self.failure }
        return isPut
    }

    public func list(_ prefix: String) throws(CatalogError) -> [String] {
        contents.withLock { contents in contents.objects.keys.filter { $0.hasPrefix(prefix) }.sorted() }
    }

    public func delete(_ name: String) throws(CatalogError) { _ = contents.withLock { $0.objects.removeValue(forKey: name) } }
}
