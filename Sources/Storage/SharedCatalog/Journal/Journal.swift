import LogCatalog

/// Numbered entries, each one atomic change of the catalog. Entry n + 1 is put on condition that it is not there: that is all the
/// agreement there is between servers. All calls block.
public protocol Journal: Sendable {
    /// The entries behind a number, in order, until one is missing. An empty one is of an upload that broke: it takes its number and means
    /// nothing.
    func entries(behind number: UInt64) throws(CatalogError) -> [(number: UInt64, text: [UInt8])]
    /// The entries, *then* the pointer: had some been removed, the end that was found might be an old one.
    func reading(behind number: UInt64) throws(CatalogError) -> (entries: [[UInt8]], pointer: JournalPointer?)

    /// Puts an entry unless its number is taken.
    ///
    /// - Returns: what stands there afterwards, this one or another's. After an error it may stand there, or come to stand there later.
    func put(_ text: [UInt8], at number: UInt64, _ label: JournalLabel) throws(CatalogError) -> [UInt8]
    /// Nil: there is no catalog yet.
    func pointer() throws(CatalogError) -> JournalPointer?
    /// Moves the pointer unless it is not `old` any more; nil: if there is none.
    ///
    /// - Returns: whether it is the new one now.
    func move(from old: JournalPointer?, to new: JournalPointer) throws(CatalogError) -> Bool
    /// Sets the pointer unconditionally, even over a corrupt one. Only for a rebuild.
    func reset(to pointer: JournalPointer) throws(CatalogError)
    /// Returns the numbers of all stored entries in ascending order, including those after a gap.
    func numbers() throws(CatalogError) -> [UInt64]
    /// The same for those after a number, without the cost of listing the deleted ones before it.
    func numbers(after number: UInt64) throws(CatalogError) -> [UInt64]
    /// Returns the store that a journal outside the bucket is marked with.
    func storeID() throws(CatalogError) -> Int64?
    func setStoreID(_ id: Int64) throws(CatalogError)
    /// Deletes the entries up to a number.
    func remove(through number: UInt64) throws(CatalogError)

    /// Keeps what a server says of itself now and then, in place of what it said before.
    func beat(_ node: UInt64, _ text: String) throws(CatalogError)
    /// By server.
    func beats() throws(CatalogError) -> [UInt64: String]
    /// The heartbeats of at least these nodes, without the cost of listing those of all former ones.
    func beats(of nodes: [UInt64]) throws(CatalogError) -> [UInt64: String]
    func forgetBeat(of node: UInt64) throws(CatalogError)
}

extension Journal {
    /// A journal in the bucket needs no mark: it belongs to the owner of its prefix.
    public func storeID() throws(CatalogError) -> Int64? { nil }
    public func setStoreID(_ id: Int64) throws(CatalogError) {}

    public func numbers(after number: UInt64) throws(CatalogError) -> [UInt64] { try numbers().filter { $0 > number } }
    public func beats(of nodes: [UInt64]) throws(CatalogError) -> [UInt64: String] { try beats() }

    public func reading(behind number: UInt64) throws(CatalogError) -> (entries: [[UInt8]], pointer: JournalPointer?) {
        let entries = try entries(behind: number).map(\.text)
        return (entries, try pointer())
    }
}

/// Which checkpoint is the newest, and up to where entries may be gone.
public struct JournalPointer: Equatable, Codable, Sendable {
    public var checkpoint: UInt64
    public var removed: UInt64

    public init(checkpoint: UInt64, removed: UInt64) {
        self.checkpoint = checkpoint
        self.removed = removed
    }
}

/// What people see of an entry in the console of a table, beside its text.
public struct JournalLabel: Sendable {
    public var at: String
    public var node: UInt64
    public var what: String
}

/// Named bytes in the bucket, beside the segments. All calls block.
public protocol NamedBytes: Sendable {
    /// Nil: nothing is there. The tag changes with the bytes.
    func get(_ name: String) throws(CatalogError) -> (bytes: [UInt8], tag: String)?
    /// - Returns: false when the condition does not hold. It may then have been broken by this very call, if an answer was lost.
    func put(_ name: String, _ bytes: [UInt8], _ condition: PutCondition) throws(CatalogError) -> Bool
    func list(_ prefix: String) throws(CatalogError) -> [String]
    /// Lists only the names that sort after `name`.
    func list(_ prefix: String, after name: String) throws(CatalogError) -> [String]
    func delete(_ name: String) throws(CatalogError)
}

extension NamedBytes {
    public func list(_ prefix: String, after name: String) throws(CatalogError) -> [String] { try list(prefix).filter { $0 > name } }
}

public enum PutCondition: Equatable, Sendable {
    case always
    case ifAbsent
    case ifUnchanged(tag: String)
}
