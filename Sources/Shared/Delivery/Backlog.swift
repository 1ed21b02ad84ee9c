/// The waiting messages of a ``DeliveryQueue``, and which one is sent next. Times are monotonic.
struct Backlog<Message: QueuedMessage> {
    /// Messages that were added together; with a directory, one file.
    struct Entry {
        var bytes: Int
        /// Nil: they are in the file.
        var messages: [Message]?
        var completion: DeliveryQueue<Message>.Completion?
        var unsent = 0
        /// Set while it is in memory and may be moved to a file.
        var spill: Spill?

        /// A small file takes a whole block.
        var fileBytes: Int { messages == nil ? max(bytes, 4096) : 0 }
    }

    struct Spill {
        var addedAt: Int64
        var onDisk: @Sendable () -> Void
    }

    /// One message of an entry.
    struct Item {
        var entry: UInt64
        var index: Int
        /// What is left to send in its place, after the sender has replaced it.
        var parts: [Message] = []
    }

    struct Backoff {
        var failures = 0
        var until = Int64.min
    }

    private struct Lane {
        /// Never empty.
        var items: ArraySlice<Item> = []
        var backoff = Backoff()
    }

    enum Next {
        case send(Item, lane: String, failures: Int)
        /// A file of an earlier process has to be read, to learn its lanes.
        case open(UInt64)
        case wait(until: Int64)
        case nothing
    }

    private(set) var entries: [UInt64: Entry] = [:]
    private(set) var bytes = 0
    /// Counts the entries that were added or removed.
    private(set) var changes = 0
    /// Of the receiver as a whole.
    var backoff = Backoff()
    private var lanes: [String: Lane] = [:]
    /// Ascending.
    private var unopened: ArraySlice<UInt64> = []
    private(set) var memoryBytes = 0
    /// The disk space that the files take.
    private(set) var fileBytes = 0
    /// The number of messages in memory, by lane.
    private(set) var memoryCounts: [String: Int] = [:]
    /// Ascending. The first is that of an entry with a ``Spill``.
    private var spillable: ArraySlice<UInt64> = []

    var oldestSpillable: UInt64? { spillable.first }

    /// Whether a new message would have to wait long.
    var isBehind: Bool { backoff.failures > 0 || fileBytes > 0 }

    /// Records that an entry's messages are now in its file. Returns false if it is gone.
    mutating func spilled(_ number: UInt64, bytes: Int) -> Bool {
        guard var entry = take(number) else { return false }
        entry.bytes = bytes
        entry.messages = nil
        entry.spill = nil
        entries[number] = entry
        account(entry, sign: 1)
        return true
    }

    private mutating func account(_ entry: Entry, sign: Int) {
        changes += 1
        bytes += sign * entry.bytes
        fileBytes += sign * entry.fileBytes
        guard let messages = entry.messages else { return }
        memoryBytes += sign * entry.bytes
        for message in messages {
            let count = memoryCounts[message.lane, default: 0] + sign
            memoryCounts[message.lane] = count == 0 ? nil : count
        }
    }

    /// - Parameter lanes: of each message; nil: the file has not been read.
    mutating func add(_ entry: Entry, number: UInt64, lanes: [String]?) {
        entries[number] = entry
        account(entry, sign: 1)
        if entry.spill != nil { spillable.append(number) }
        if let lanes { enqueue(number, lanes) } else { unopened.append(number) }
    }

    mutating func opened(_ number: UInt64, lanes: [String]) {
        guard unopened.first == number else { return }
        unopened.removeFirst()
        enqueue(number, lanes)
    }

    private mutating func enqueue(_ number: UInt64, _ names: [String]) {
        entries[number]?.unsent = names.count
        for (index, name) in names.enumerated() {
            var lane = lanes.removeValue(forKey: name) ?? Lane()
            let place = lane.items.lastIndex { $0.entry <= number }.map { $0 + 1 } ?? lane.items.startIndex
            lane.items.insert(Item(entry: number, index: index), at: place)
            lanes[name] = lane
        }
    }

    /// The oldest message whose lane is not paused.
    func next(at now: Int64) -> Next {
        if entries.isEmpty { return .nothing }
        if backoff.until > now { return .wait(until: backoff.until) }
        let heads = lanes.lazy.filter { $0.value.backoff.until <= now }.compactMap { name, lane in lane.items.first.map { ($0, name) } }
        let ready = heads.min { ($0.0.entry, $0.0.index) < ($1.0.entry, $1.0.index) }
        if let number = unopened.first, number < ready?.0.entry ?? .max { return .open(number) }
        if let (item, name) = ready { return .send(item, lane: name, failures: lanes[name]?.backoff.failures ?? 0) }
        return .wait(until: lanes.values.lazy.map(\.backoff.until).min() ?? now)
    }

    mutating func pause(lane: String, _ change: (inout Backoff) -> Void) {
        guard var backoff = lanes[lane]?.backoff else { return }
        change(&backoff)
        lanes[lane]?.backoff = backoff
    }

    /// Replaces the message that was sent with `parts`, which may be none. Returns its entry if nothing of that is left.
    mutating func advance(_ item: Item, lane name: String, to parts: [Message]) -> Entry? {
        // It may have been dropped meanwhile.
        guard let place = lanes[name]?.items.firstIndex(where: { $0.entry == item.entry }), var lane = lanes.removeValue(forKey: name)
        else { return nil }
        defer { lanes[name] = lane.items.isEmpty ? nil : lane }
        lane.backoff = Backoff()
        lane.items[place].parts = parts + item.parts.dropFirst()
        guard lane.items[place].parts.isEmpty else { return nil }
        if place == lane.items.startIndex { lane.items.removeFirst() } else { lane.items.remove(at: place) }
        // A slice would keep what it has dropped.
        if lane.items.startIndex > lane.items.count { lane.items = Array(lane.items)[...] }
        entries[item.entry]?.unsent -= 1
        return entries[item.entry]?.unsent == 0 ? take(item.entry) : nil
    }

    /// Removes an entry with all its unsent messages.
    mutating func remove(_ number: UInt64) -> Entry? {
        if unopened.first == number { unopened.removeFirst() }
        for name in Array(lanes.keys) {
            let upTo = lanes[name]?.items.prefix { $0.entry <= number }.indices ?? 0..<0
            let own = upTo.drop { lanes[name]?.items[$0].entry != number }
            if own.count == upTo.count { lanes[name]?.items.removeFirst(own.count) } else { lanes[name]?.items.removeSubrange(own) }
            if lanes[name]?.items.isEmpty == true { lanes[name] = nil }
        }
        return take(number)
    }

    var oldest: UInt64? { (lanes.values.compactMap(\.items.first?.entry) + unopened.prefix(1)).min() }

    private mutating func take(_ number: UInt64) -> Entry? {
        guard let entry = entries.removeValue(forKey: number) else { return nil }
        account(entry, sign: -1)
        while let first = spillable.first, entries[first]?.spill == nil { spillable.removeFirst() }
        if spillable.startIndex > spillable.count { spillable = Array(spillable)[...] }
        return entry
    }
}
