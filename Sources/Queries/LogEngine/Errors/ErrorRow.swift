import LineReading
import LogModel
import LogScan

/// A group of errors as a list or its own page shows it.
public struct ErrorRow: Sendable {
    /// In the order of their priority.
    public enum State: String, CaseIterable, Sendable { case returned, new, known, resolved }

    static let bytes = 1024
    private static let ongoingTime = 15 * 60 * Int64.nanosecondsPerSecond
    private static let membersMax = 1000
    private static let frameWord = Array("in ".utf8)

    public let key: ErrorKey
    /// The variant that occurred last, and its title.
    public var newest: ErrorKey
    public var title = ""
    /// In the range: all occurrences, and those in each of equal parts of it.
    public var count = 0
    public var trend = [Int](repeating: 0, count: TrendGrid.parts)
    public var inRange = ErrorSpan()
    public var environments = Set<String>()
    /// The hashes of a family's variants.
    private var members = Set<Int>()
    private var hasOneFingerprint = true

    /// Over all stored lines.
    public var span = ErrorSpan()
    public var state = State.known
    /// The environments in which it is new.
    public var newIn: [String] = []
    public var resolved: Timestamp?
    public var isMuted = false
    /// Its last line in the range.
    public var example: TailLine?
    /// Its first line in the range, which shows the parts of the message that vary.
    public var firstExample: TailLine?

    init(_ key: ErrorKey) {
        self.key = key
        newest = key
    }

    /// Some occurrences of a variant, as an ``ErrorScan`` of the range finds them.
    init(
        _ key: ErrorKey, title: String, version: String, entry: ErrorIndex.Entry, on grid: TrendGrid
    ) {
        self.init(key.inEnvironment(nil))
        self.title = title
        inRange = ErrorSpan(entry.times, version: version)
        environments = [key.environment ?? ""]
        entry.forEachCount(stepEnd: grid.lastTime(ofPartAt:)) { trend[grid.part(at: $0)] += $1 }
        count = trend.reduce(0, +)
    }

    /// The number of a family's variants, up to a limit.
    public var foldedCount: Int { min(members.count, Self.membersMax) }

    /// The same group for a range in which it has not occurred.
    var outsideRange: ErrorRow {
        var row = self
        row.count = 0
        row.trend = trend.map { _ in 0 }
        return row
    }

    public func isOngoing(at time: Timestamp) -> Bool {
        inRange.last >= time.saturatingSubtract(Self.ongoingTime)
    }

    /// Whether it only says that a request or a job has failed.
    public var isStatus: Bool { BareFailure.isTitle(title) }

    /// Whether its title ends in a frame: `KeyError in price (shop.py)`, `IOException in Cart.load`.
    var namesFrame: Bool {
        guard Array(title.utf8).withUnsafeBytes({ Bytes.find(Self.frameWord, in: $0) }) != nil
        else { return false }
        let words = title.split(separator: " ")
        guard let index = words.lastIndex(of: "in"), let last = words.last else { return false }
        if index == words.count - 3 { return last.hasPrefix("(") }
        return index == words.count - 2 && last.dropLast().contains { ".:#-".contains($0) }
    }

    /// The key for resolutions and mutes. Those of a fingerprint also cover a family within it.
    var narrowestKey: ErrorKey {
        var narrowest = key
        if hasOneFingerprint { narrowest.fingerprint = newest.fingerprint }
        return narrowest
    }

    mutating func add(_ other: ErrorRow) {
        let isOther = count > 0 && other.newest.fingerprint != newest.fingerprint
        if isOther || !other.hasOneFingerprint { hasOneFingerprint = false }
        if (other.inRange.last, other.newest) > (inRange.last, newest) {
            newest = other.newest
            title = other.title
        }
        count += other.count
        for part in trend.indices { trend[part] += other.trend[part] }
        inRange.merge(other.inRange)
        environments.formUnion(other.environments)
        guard key.fingerprint.isEmpty, members.count < Self.membersMax else { return }
        members.formUnion(other.members)
        members.insert(other.newest.variant.hashValue)
    }
}
