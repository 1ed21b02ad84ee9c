import LogModel

/// A set of label names, of one name's values, or of both, in one buffer whose memory is reserved in the current budget.
public struct DistinctLabels {
    public enum Scope: Equatable, Sendable {
        case names
        case values(of: String)
        /// An entry is the name, a zero byte and the value.
        case pairs
    }

    public let scope: Scope
    private let wanted: [UInt8]
    private var found = NumberedTexts()
    private var key: [UInt8] = []
    private var meter = Meter()

    public init(_ scope: Scope) {
        self.scope = scope
        wanted = if case .values(let name) = scope { Array(name.utf8) } else { [] }
    }

    /// In the order of their first insertion.
    public var texts: ByteTexts { found.texts }

    public mutating func insert(contentsOf streams: [Labels]) throws(StorageError) {
        try StorageError.underBudget { () throws(BudgetError) in for labels in streams { try insert(labels) } }
    }

    public mutating func insert(_ labels: Labels) throws(BudgetError) {
        try labels.forEach({ name, value throws(BudgetError) in try insert(name: name, value: value) })
    }

    public mutating func insert(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) throws(BudgetError) {
        switch scope {
        case .names: try insert(name)
        case .values: if wanted.withUnsafeBytes({ ByteOrder.areEqual($0, name) }) { try insert(value) }
        case .pairs:
            var key: [UInt8] = []
            swap(&key, &self.key)
            defer { self.key = key }
            key.removeAll(keepingCapacity: true)
            key.append(contentsOf: name)
            key.append(0)
            key.append(contentsOf: value)
            try key.withBytes { bytes throws(BudgetError) in try insert(bytes) }
        }
    }

    private mutating func insert(_ text: UnsafeRawBufferPointer) throws(BudgetError) {
        guard found.texts.bytes.count + text.count <= UInt32.max else { throw .tooLarge(setting: "memory.max", limit: Int(UInt32.max)) }
        // The buffer grows by doubling; the rest is the index and, later, the sort.
        if found.number(of: text).isNew { try meter.reserve(2 * text.count + 48) }
    }
}
