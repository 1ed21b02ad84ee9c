import LogModel
import LogScan
import Synchronization

/// What a query has found out about templates: every block asks for the same ones.
final class TemplateMemo<Key: Sendable, Value: Sendable>: Sendable {
    private struct Entries {
        var index = HashIndex()
        var keys: [Key] = []
        var values: [Value] = []
        /// Of the templates that the keys keep in memory.
        var bytes = 0
    }

    private let known = Mutex(Entries())

    private static var countMax: Int { 1 << 16 }
    private static var bytesMax: Int { 16 << 20 }

    func value(_ key: Key, make: () -> Value) -> Value where Key: Hashable { value(key, hash: key.hashValue, make: make) }

    func value(_ key: Key, make: () -> Value) -> Value where Key == TemplateText {
        value(key, hash: key.hash, bytes: key.bytes.count, make: make)
    }

    func value(_ key: Key, make: () -> Value) -> Value where Key == [UInt8] {
        value(key, hash: key.withUnsafeBytes(KeyedHash.of), make: make)
    }

    private func value(_ key: Key, hash: Int, bytes: Int = 1 << 10, make: () -> Value) -> Value where Key: Equatable {
        let found = known.withLock { known in
            let number = known.index.number(hash) { known.keys[$0] == key }
            return number.map { known.values[$0] }
        }
        if let found { return found }
        let made = make()
        // Two workers may add the same key; the first entry is then used.
        known.withLock { known in
            if known.keys.count >= Self.countMax || known.bytes > Self.bytesMax { known = Entries() }
            known.bytes += bytes
            known.index.add(hash)
            known.keys.append(key)
            known.values.append(made)
        }
        return made
    }
}

/// The same for the keys of JSON lines without a template.
final class KeyUseMemo: Sendable {
    private let known = Mutex((paths: NumberedTexts(), uses: [KeyUse]()))

    private static let bytesMax = 256 << 10

    func uses(of paths: KeyPaths, _ use: ([[UInt8]]) -> KeyUse) -> [KeyUse] {
        known.withLock { known in
            if known.paths.texts.memoryBytes > Self.bytesMax { known = (NumberedTexts(), []) }
            return (0..<paths.count).map { field in
                let (number, isNew) = paths.encoded.withBytes(field) { known.paths.number(of: $0) }
                if isNew { known.uses.append(use(paths[field])) }
                return known.uses[number]
            }
        }
    }
}

/// Name tables for the analysis of the next templates, which mostly have the same keys.
final class SpareNameTables: Sendable {
    private let tables = Mutex<[LabelNameTable]>([])
    private static let bytesMax = 128 << 10

    func take(wanting labels: Set<String>) -> LabelNameTable {
        var table = tables.withLock { $0.popLast() } ?? LabelNameTable()
        if table.wanted != labels { table.wanted = labels }
        return table
    }

    func keep(_ table: LabelNameTable) {
        if table.memoryBytes <= Self.bytesMax { tables.withLock { $0.append(table) } }
    }
}
