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
