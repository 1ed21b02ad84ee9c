/// Values that take no more than so many bytes together: what was asked for the longest ago goes first, the last one never.
public struct RecentlyUsed<Key: Hashable, Value> {
    private struct Entry {
        var value: Value
        var bytes: Int
        var used: UInt64
    }

    private var entries: [Key: Entry] = [:]
    private var clock: UInt64 = 0
    private let bytesMax: Int
    public private(set) var bytes = 0

    public init(bytesMax: Int) { self.bytesMax = bytesMax }

    public func contains(_ key: Key) -> Bool { entries[key] != nil }

    public mutating func value(_ key: Key) -> Value? {
        guard let place = entries.index(forKey: key) else { return nil }
        clock += 1
        entries.values[place].used = clock
        return entries.values[place].value
    }

    /// Puts a value in the place of the one there was.
    public mutating func keep(_ value: Value, for key: Key, bytes: Int) {
        remove(key)
        clock += 1
        self.bytes += bytes
        entries[key] = Entry(value: value, bytes: bytes, used: clock)
        while self.bytes > bytesMax && entries.count > 1 { removeOldest() }
    }

    /// Removes and returns the least recently used value.
    @discardableResult
    public mutating func removeOldest() -> Value? {
        guard let (key, entry) = entries.min(by: { $0.value.used < $1.value.used }) else { return nil }
        remove(key)
        return entry.value
    }

    public mutating func remove(_ key: Key) {
        if let entry = entries.removeValue(forKey: key) { bytes -= entry.bytes }
    }

    /// In no order; this does not count as a use.
    public var items: [(key: Key, value: Value)] { entries.map { ($0.key, $0.value.value) } }

    public mutating func removeAll(where isGone: (Key) -> Bool) {
        for key in entries.keys.filter(isGone) { remove(key) }
    }
}
