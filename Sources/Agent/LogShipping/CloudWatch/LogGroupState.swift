import LogModel

/// The progress of a source's log groups on disk (docs/format/logship.md). The hash of an event is written once, to the file of its poll,
/// and that file is removed when the saved progress has passed all its events.
struct LogGroupState {
    private struct Events {
        var hashes: [UInt64] = []
        var newest = Int64.min
    }

    var groups: [String: LogGroupProgress] = [:]
    /// By group.
    var late: [String: LateEvents] = [:]
    /// In milliseconds, when all groups were last listed; nil before the first time.
    var listedAt: Int64?
    private var unsaved: [String: Events] = [:]
    /// The newest event of each group in each file, by the file's number.
    private var files: [Int: [String: Int64]] = [:]
    private var saved: [UInt8] = []
    private var savedAt: Timestamp = 0
    /// A group is new, or has passed events that only its progress records.
    var isUrgent = false
    private let (source, prefix): (String, String)
    private let delivery: Delivery
    /// Precedes the name of a group for its late events, whose `newest` is an arrival time. No group's name has a space.
    private static let latePrefix = "late "
    private static let remedy = "begin at `start_from` again"

    init(_ place: SourcePlace, lookBack: Int64) throws {
        (source, prefix, delivery) = (place.flow.name, "\(place.stateFolder)/\(place.flow.name)", place.flow.delivery)
        let (disk, path) = (delivery.world.disk, "\(prefix).groups.json")
        if let bytes = try disk.readWhole(path) {
            let document = try StateFile.read(bytes, path: path, version: 2, remedy: Self.remedy)
            for (name, value) in document["groups"]?.object ?? [] {
                guard add(name, value, lookBack: lookBack) else { throw ConfigError("\(path) is corrupt; remove it to \(Self.remedy)") }
            }
            for (name, value) in document["late"]?.object ?? [] where value[0]?.integer == lookBack {
                guard let arrivedFrom = value[1]?.integer, Timestamp(unixMilliseconds: arrivedFrom) != nil else {
                    throw ConfigError("\(path) is corrupt; remove it to \(Self.remedy)")
                }
                late[name] = LateEvents(lookBack: lookBack, arrivedFrom: arrivedFrom)
            }
            listedAt = document["listed"]?.integer.map { max(0, $0) } ?? groups.values.map(\.final).max()
        }
        for name in try disk.list(place.stateFolder) where name.hasPrefix("\(source).events.") {
            guard let number = Int(name.dropFirst("\(source).events.".count)), let bytes = try disk.readWhole(eventsPath(number)) else {
                continue
            }
            files[number] = [:]
            let document = try StateFile.read(bytes, path: eventsPath(number), version: 1, remedy: "send its events again")
            for (group, value) in document["groups"]?.object ?? [] {
                guard let newest = value[0]?.integer, let bytes = value[1]?.string.flatMap({ Base64.decoded($0.utf8) }) else { continue }
                let hashes = stride(from: 0, to: bytes.count - 7, by: 8).map {
                    bytes[$0..<$0 + 8].reversed().reduce(0) { $0 << 8 | UInt64($1) }
                }
                groups[group]?.restore(hashes, newest: newest)
                if let name = Self.group(ofLateKey: group) { late[name]?.restore(hashes, newest: newest) }
                files[number]?[group] = newest
            }
        }
    }

    /// Returns false if the value is invalid.
    private mutating func add(_ name: String, _ value: JSONValue, lookBack: Int64) -> Bool {
        // Version 1 has arrival times: all events before `settled` are stored, and those in `seen`.
        guard let arrivedFrom = (value[0] ?? value["settled"])?.integer, Timestamp(unixMilliseconds: arrivedFrom) != nil else {
            return false
        }
        let final = (value[1] ?? value["way"]?[0])?.integer ?? arrivedFrom - lookBack
        guard Timestamp(unixMilliseconds: final) != nil else { return false }
        groups[name] = LogGroupProgress(arrivedFrom: arrivedFrom, final: final)
        if let second = value[2]?.integer, let first = value[3]?.integer, Timestamp(unixMilliseconds: max(first, second)) != nil {
            groups[name]?.resume(second: second, first: first)
        }
        // An event's timestamp may be two hours after its arrival.
        for (identifier, arrival) in value["seen"]?.object ?? [] {
            let (hash, newest) = (LogGroupProgress.hash(identifier), (arrival.integer ?? 0).saturatingAdd(7_200_000))
            groups[name]?.restore([hash], newest: newest)
            stored([hash], newest: newest, in: name)
        }
        return true
    }

    private func eventsPath(_ number: Int) -> String { "\(prefix).events.\(number)" }

    mutating func stored(_ hashes: [UInt64], newest: Int64, in group: String) {
        if hashes.isEmpty { return }
        var events = unsaved.removeValue(forKey: group) ?? Events()
        events.hashes += hashes
        events.newest = max(events.newest, newest)
        unsaved[group] = events
    }

    mutating func stored(late hashes: [UInt64], newestArrival: Int64, in group: String) {
        stored(hashes, newest: newestArrival, in: Self.latePrefix + group)
    }

    private static func group(ofLateKey key: String) -> String? {
        key.hasPrefix(latePrefix) ? String(key.dropFirst(latePrefix.count)) : nil
    }

    /// The earliest `newest` of a file's member that is still needed.
    private func neededFrom(_ key: String, oldest: Int64) -> Int64 {
        guard let group = Self.group(ofLateKey: key) else { return max(oldest, groups[key]?.final ?? .max) }
        return max(oldest, late[group]?.arrivedFrom ?? .max)
    }

    /// Writes the new events. Otherwise the progress only saves downloads after a restart, so it is written rarely.
    mutating func save(force: Bool) {
        if !unsaved.isEmpty {
            let members = unsaved.sorted { $0.key < $1.key }.map { group, events in
                var bytes: [UInt8] = []
                for hash in events.hashes { bytes.append(uint64: hash) }
                return (group, JSONValue.array([.number("\(events.newest)"), .text(Base64.encoded(bytes))]))
            }
            let number = (files.keys.max() ?? 0) + 1
            guard write(StateFile.bytes(version: 1, [("groups", .members(members))]), to: eventsPath(number)) else { return }
            files[number] = exchange(&unsaved, with: [:]).mapValues(\.newest)
        }
        let now = delivery.world.clock.now()
        guard force || now - savedAt >= (isUrgent ? 10 : 300) * Timestamp.nanosecondsPerSecond else { return }
        var members: [(name: String, value: JSONValue)] = [
            ("groups", .members(groups.sorted { $0.key < $1.key }.map { ($0.key, $0.value.json) }))
        ]
        let searches = late.sorted { $0.key < $1.key }.map { group, events in
            (group, JSONValue.array([.number("\(events.lookBack)"), .number("\(events.arrivedFrom)")]))
        }
        members.append(("late", .members(searches)))
        if let listedAt { members.append(("listed", .number("\(listedAt)"))) }
        let bytes = StateFile.bytes(version: 2, members)
        guard bytes == saved || write(bytes, to: "\(prefix).groups.json") else { return }
        (saved, savedAt, isUrgent) = (bytes, now, false)
        // A group that is no longer polled never advances.
        let oldest = now / 1_000_000 - 7 * 86_400_000
        for (number, newest) in files where newest.allSatisfy({ $0.value < neededFrom($0.key, oldest: oldest) }) {
            do throws(DiskError) {
                try delivery.world.disk.remove(eventsPath(number))
                files[number] = nil
            } catch { delivery.world.say("source \(source): \(error)") }
        }
    }

    private func write(_ bytes: [UInt8], to path: String) -> Bool { StateFile.write(bytes, to: path, source: source, delivery) }
}
