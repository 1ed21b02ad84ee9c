import LogModel

/// The segments of a catalog, by tenant and UTC day. Copies share every day that neither has changed, so a change costs one day, and so does
/// finding it with ``changes(since:)``.
///
/// As a sequence it is ordered by tenant, day and arrival.
public struct SegmentIndex: Sendable {
    /// The segments of one tenant that begin on one day.
    public struct Day: Equatable, Sendable {
        public let number: Int64
        /// In arrival order; never empty.
        public fileprivate(set) var records: [SegmentRecord] = []
        /// The bounds of their entries, both included.
        public fileprivate(set) var first = Timestamp.max
        public fileprivate(set) var last = Timestamp.min
    }

    public struct Totals: Equatable, Sendable {
        public var rows = 0
        public var rawBytes = 0
        public var storedBytes = 0
    }

    /// Days are ascending.
    public private(set) var tenants: [String: [Day]] = [:]
    public private(set) var count = 0
    public private(set) var totals = Totals()
    /// No segment has a greater ``SegmentRecord/order``.
    public private(set) var highestOrder: UInt64 = 0
    private var locations = SegmentLocations()

    public init() {}

    public init(_ records: some Sequence<SegmentRecord>) { for record in records { insert(record) } }

    public var isEmpty: Bool { tenants.isEmpty }

    public func contains(id: UInt64) -> Bool { locations.first(from: id)?.id == id }

    public subscript(id id: UInt64) -> SegmentRecord? {
        guard let location = locations.first(from: id), location.id == id else { return nil }
        return day(location.day, of: location.tenant)?.records.first { $0.id == id }
    }

    /// The segment with the lowest id in an object. The ids in an object are consecutive, from its own.
    public func first(inObject object: UInt64) -> SegmentRecord? {
        guard let id = locations.first(from: object)?.id, let record = self[id: id], record.objectID == object else { return nil }
        return record
    }

    public func day(_ number: Int64, of tenant: String) -> Day? { tenants[tenant]?.day(number) }

    public func segments(overlapping extent: Extent) -> [SegmentRecord] {
        tenants[extent.tenant]?.records(from: extent.first, through: extent.last) ?? []
    }

    public func overlaps(_ extent: Extent) -> Bool { !segments(overlapping: extent).isEmpty }

    public func highestID(in range: Range<UInt64>) -> UInt64? {
        locations.last(below: range.upperBound).flatMap { range.contains($0.id) ? $0.id : nil }
    }

    /// The segments that are stored in these objects.
    public func segments(inObjects objects: Set<UInt64>) -> [SegmentRecord] {
        guard let low = objects.min(), let high = objects.max() else { return [] }
        var found: [SegmentRecord] = []
        for records in tenants.values.joined().map(\.records) {
            for place in records.indices {
                let object = records[place].objectID
                if object >= low && object <= high && objects.contains(object) { found.append(records[place]) }
            }
        }
        return found.sorted { $0.arrivedBefore($1) }
    }

    public func subset(where isIncluded: (SegmentRecord) -> Bool) -> SegmentIndex {
        if allSatisfy(isIncluded) { return self }
        var subset = SegmentIndex()
        for record in self where isIncluded(record) { subset.insert(record) }
        return subset
    }

    /// Replaces a record with the same id.
    public mutating func insert(_ record: SegmentRecord) {
        if contains(id: record.id) { remove([record.id]) }
        let number = UTCDay.number(record.firstTime)
        locations.insert(SegmentLocations.Location(id: record.id, tenant: record.tenant, day: number))
        Self.insert(record, on: number, into: &tenants[record.tenant, default: []])
        account(record, times: 1)
        highestOrder = Swift.max(highestOrder, record.order)
    }

    private static func insert(_ record: SegmentRecord, on number: Int64, into days: inout [Day]) {
        let place = days.partition { $0.number < number }
        if place == days.count || days[place].number != number { days.insert(Day(number: number), at: place) }
        days[place].records.insert(record, at: days[place].records.partition { $0.arrivedBefore(record) })
        days[place].first = Swift.min(days[place].first, record.firstTime)
        days[place].last = Swift.max(days[place].last, record.lastTime)
    }

    /// Returns the records that were there.
    @discardableResult
    public mutating func remove(_ ids: [UInt64]) -> [SegmentRecord] {
        let found = ids.compactMap { locations.remove($0) }
        var removed: [SegmentRecord] = []
        for (tenant, ofTenant) in Dictionary(grouping: found, by: \.tenant) {
            guard var days = tenants.removeValue(forKey: tenant) else { continue }
            for (number, ofDay) in Dictionary(grouping: ofTenant, by: \.day) {
                let (place, ids) = (days.partition { $0.number < number }, Set(ofDay.map(\.id)))
                removed += days[place].records.filter { ids.contains($0.id) }
                days[place].records.removeAll { ids.contains($0.id) }
                days[place].first = days[place].records.lazy.map(\.firstTime).min() ?? .max
                days[place].last = days[place].records.lazy.map(\.lastTime).max() ?? .min
                if days[place].records.isEmpty { days.remove(at: place) }
            }
            if !days.isEmpty { tenants[tenant] = days }
        }
        for record in removed { account(record, times: -1) }
        return removed.sorted { $0.arrivedBefore($1) }
    }

    private mutating func account(_ record: SegmentRecord, times factor: Int) {
        count += factor
        totals.rows &+= factor &* record.rows
        totals.rawBytes &+= factor &* record.rawBytes
        totals.storedBytes &+= factor &* record.storedBytes
    }

    /// Compares only the days that the two do not share.
    public func changes(since old: SegmentIndex) -> (added: [SegmentRecord], removed: [SegmentRecord]) {
        (records(missingFrom: old), old.records(missingFrom: self))
    }

    private func records(missingFrom other: SegmentIndex) -> [SegmentRecord] {
        var found: [SegmentRecord] = []
        // Arrays that share their storage are equal without a look at their elements.
        for (tenant, days) in tenants where other.tenants[tenant] != days {
            let others = other.tenants[tenant] ?? []
            for day in days {
                var known = (others.day(day.number)?.records ?? [])[...]
                if known.count == day.records.count, others.day(day.number) == day { continue }
                for record in day.records {
                    while known.first?.arrivedBefore(record) == true { known.removeFirst() }
                    if known.first != record { found.append(record) }
                }
            }
        }
        return found.sorted { $0.arrivedBefore($1) }
    }

    public var inArrivalOrder: [SegmentRecord] { sorted { $0.arrivedBefore($1) } }
}

extension SegmentIndex: Sequence, Equatable, ExpressibleByArrayLiteral {
    public init(arrayLiteral records: SegmentRecord...) { self.init(records) }

    public func makeIterator() -> some IteratorProtocol<SegmentRecord> {
        tenants.sorted { $0.key < $1.key }.flatMap { $0.value.map(\.records) }.joined().makeIterator()
    }

    public var underestimatedCount: Int { count }

    public static func == (a: SegmentIndex, b: SegmentIndex) -> Bool { a.tenants == b.tenants }
}

extension [SegmentIndex.Day] {
    public func day(_ number: Int64) -> SegmentIndex.Day? {
        let place = partition { $0.number < number }
        return place < count && self[place].number == number ? self[place] : nil
    }

    /// The segments with entries between two times, both included, in arrival order.
    public func records(from first: Timestamp, through last: Timestamp) -> [SegmentRecord] {
        var found: [SegmentRecord] = []
        for day in self where day.first <= last && day.last >= first {
            found += day.records.lazy.filter { $0.firstTime <= last && $0.lastTime >= first }
        }
        // Nearly sorted, which the merge sort takes advantage of.
        found.sort { $0.arrivedBefore($1) }
        return found
    }

    public func records(in time: TimeRange) -> [SegmentRecord] { time.end == .min ? [] : records(from: time.start, through: time.end - 1) }
}
