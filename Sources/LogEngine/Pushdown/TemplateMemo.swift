import LogModel
import LogScan
import Synchronization

/// What a query has found out about templates: every block asks for the same ones.
final class TemplateMemo<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private let known = Mutex<[Key: Value]>([:])

    private static var countMax: Int { 1 << 14 }

    func value(_ key: Key, make: () -> Value) -> Value {
        if let value = known.withLock({ $0[key] }) { return value }
        let made = make()
        known.withLock { known in
            if known.count >= Self.countMax { known.removeAll() }
            known[key] = made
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
