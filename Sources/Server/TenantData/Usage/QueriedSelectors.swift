import JSONCoding
import LogCatalog
import LogModel

/// The stream selectors of one tenant's queries, each with the time of its last use.
///
/// To stay within its size it drops matchers, never selectors. So it may take a stream for queried that was not, but not the reverse.
struct QueriedSelectors: Sendable {
    private static let countMax = 1000
    private static let bytesMax = 128 << 10
    private static let selectorBytesMax = 4 << 10
    /// The quotes, commas and brackets of a stored matcher.
    private static let matcherOverhead = 12

    private(set) var times: [[Matcher]: Timestamp] = [:]
    private var bytes = 0

    init() {}

    /// Returns the time of its previous use, if any.
    @discardableResult
    mutating func note(_ selector: [Matcher], at time: Timestamp) -> Timestamp? {
        if let known = times[selector] {
            times[selector] = max(known, time)
            return known
        }
        var room = Self.selectorBytesMax
        let fitting = selector.filter { matcher in
            guard Self.size(of: matcher) <= room else { return false }
            room -= Self.size(of: matcher)
            return true
        }
        insert(fitting, at: time)
        if times.count > Self.countMax || bytes > Self.bytesMax { coarsen() }
        return nil
    }

    mutating func forget(before oldest: Timestamp) { rebuild { selector, time in time < oldest ? nil : selector } }

    private static func size(of matcher: Matcher) -> Int { matcher.name.utf8.count + matcher.value.utf8.count + matcherOverhead }

    private mutating func insert(_ selector: [Matcher], at time: Timestamp) {
        if times[selector] == nil { bytes += selector.reduce(0) { $0 + Self.size(of: $1) } }
        times[selector] = max(times[selector] ?? .min, time)
    }

    private mutating func rebuild(_ transform: ([Matcher], Timestamp) -> [Matcher]?) {
        for (selector, time) in exchange(&self, with: QueriedSelectors()).times {
            if let kept = transform(selector, time) { insert(kept, at: time) }
        }
    }

    /// Drops the matchers of the labels with the most values, such as `pod`, until half of the room is free.
    private mutating func coarsen() {
        var sizes: [String: Int] = [:]
        for matcher in Set(times.keys.joined()) { sizes[matcher.name, default: 0] += Self.size(of: matcher) }
        let names = sizes.sorted { ($0.value, $0.key) > ($1.value, $1.key) }.map(\.key)
        var count = 1
        while times.count > Self.countMax / 2 || bytes > Self.bytesMax / 2 {
            let dropped = Set(names.prefix(count))
            rebuild { selector, _ in selector.filter { !dropped.contains($0.name) } }
            count *= 2
        }
    }
}

/// The form in the catalog (docs/format/usage.md).
extension QueriedSelectors {
    private struct Use: Codable {
        let time: Timestamp
        @OmitEmpty var match: [StoredMatcher]
    }

    private struct Stored: Codable {
        @OmitEmpty var selectors: [Use]
    }

    var text: String {
        let uses = times.map { selector, time in Use(time: time, match: selector.map { StoredMatcher($0) }) }
        return UsageRow.encode(Stored(selectors: uses.sorted { $0.time < $1.time }))
    }

    init(text: String) throws {
        for use in try UsageRow.decode(Stored.self, from: text).selectors { note(use.match.map(\.matcher), at: use.time) }
    }
}

/// Finds the last time at which a query has selected a stream.
struct LastQueried {
    private typealias Entry = (matching: LabelMatching, time: Timestamp)

    /// The selectors that require a label value, by that pair. All lists begin with the newest.
    private var byLabel: [Label: [Entry]] = [:]
    private var others: [Entry] = []
    /// Of any selector.
    let newest: Timestamp?

    init(_ selectors: QueriedSelectors) throws(RegexError) {
        newest = selectors.times.values.max()
        for (selector, time) in selectors.times.sorted(by: { $0.value > $1.value }) {
            let entry = (try LabelMatching(selector), time)
            if let required = selector.last(where: { $0.operation == .equal && !$0.value.isEmpty }) {
                byLabel[Label(required.name, required.value), default: []].append(entry)
            } else {
                others.append(entry)
            }
        }
    }

    /// Returns the later of `known` and the stream's time.
    func time(of stream: Labels, after known: Timestamp?) -> Timestamp? {
        var latest = known
        for entries in stream.pairs.compactMap({ byLabel[$0] }) + [others] {
            let later = entries.lazy.prefix { [latest] in $0.time > latest ?? .min }
            if let found = later.first(where: { $0.matching.matches(stream) }) { latest = found.time }
        }
        return latest
    }
}
