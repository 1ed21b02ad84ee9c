/// What storage could not do. A kind exists only where the caller acts differently on it.
public struct StorageError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Kind: Equatable, Sendable {
        /// The disk is full or failing, or the store is stopping: the push was not stored; try again later (503).
        case unavailable
        /// More pushes wait than may: the push was not stored; try again later (429).
        case overloaded
        /// Stored bytes do not check out: what is named cannot be read; other data can.
        case corrupt
        /// The store is in use by another process, or cannot be opened: fix what is named.
        case cannotOpen
    }

    public var kind: Kind
    /// One sentence: what, where, and what to do.
    public var message: String

    public init(_ kind: Kind, _ message: String) {
        self.kind = kind
        self.message = message
    }

    public var description: String { message }
}

extension StorageError {
    /// Stops the current budget, so that whoever admitted the work reports the reason, however the error is wrapped on its way.
    public init(stopping error: BudgetError) {
        Budget.current?.stop(error)
        self.init(.unavailable, error.description)
    }

    public static func underBudget<T>(_ body: () throws(BudgetError) -> T) throws(StorageError) -> T {
        do { return try body() } catch { throw StorageError(stopping: error) }
    }

    /// - Parameter name: the object, or `ID in OBJECT`.
    public static func corruptSegment(_ name: String, _ detail: String) -> StorageError {
        let object = name.split(separator: " ").last ?? ""
        return StorageError(
            .corrupt,
            "segment \(name)\(detail); restore it (`sigyn restore BACKUP --repair`), or accept the loss with `sigyn catalog drop \(object)`"
        )
    }
}
