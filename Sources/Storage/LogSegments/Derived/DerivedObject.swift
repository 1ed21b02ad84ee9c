import LogCatalog
import LogColumns
import LogModel
import LogScan

/// An object that is computed from segments, so that queries need not read them (decision 0091).
///
/// Its name follows from its segments, so it is never stale: after a change, queries look for
/// another name. If it is missing or corrupt, they read the segments.
public struct DerivedObject: Sendable {
    public enum Kind: Sendable, Hashable {
        /// For one segment.
        case errorIndex, outcomeSummary
        /// For the segments that begin on this UTC day.
        case labelSummary(day: Int64)
        /// For the segments that overlap ``ErrorSummary/period(of:length:)``.
        case errorSummary(firstDay: Int64, length: Int64)

        public var isPerSegment: Bool { self == .errorIndex || self == .outcomeSummary }
    }

    public enum Contents: Sendable {
        case errorIndex(ErrorIndex)
        case outcomeSummary(OutcomeSummary)
        /// Earlier releases wrote no periods.
        case labelSummary(StreamTable, StreamPeriods?)
        case errorSummary(ErrorSummary)
        /// The segments have to be read, for example because they have too many errors.
        case omitted

        var memoryBytes: Int {
            switch self {
            case .errorIndex(let index): index.memoryBytes
            case .outcomeSummary(let summary): summary.memoryBytes
            case .labelSummary(let table, let periods):
                table.memoryBytes + (periods?.memoryBytes ?? 0)
            case .errorSummary(let summary): summary.memoryBytes
            case .omitted: 0
            }
        }
    }

    public static let labelPrefix = "labels/"
    /// Earlier releases delete what they do not know below this prefix when they erase lines.
    private static let errorSummaryPrefix = ErrorIndexObject.prefix + "days"
    /// Fewer segments are read as quickly as their summary.
    public static let summarizedSegmentsMin = 4

    public let kind: Kind
    /// In arrival order; never empty.
    public let records: [SegmentRecord]
    public let name: String

    public init(_ kind: Kind, of record: SegmentRecord) {
        precondition(kind.isPerSegment)
        self.kind = kind
        records = [record]
        name =
            kind == .errorIndex ? ErrorIndexObject.name(record) : OutcomeSummaryObject.name(record)
    }

    /// Returns the objects that describe only this segment.
    public static func all(of record: SegmentRecord) -> [DerivedObject] {
        [DerivedObject(.errorIndex, of: record), DerivedObject(.outcomeSummary, of: record)]
    }

    /// Returns nil if a summary is not worthwhile.
    public init?(labelSummaryOf day: SegmentIndex.Day) {
        guard day.records.count >= Self.summarizedSegmentsMin else { return nil }
        kind = .labelSummary(day: day.number)
        records = day.records
        name = "\(Self.labelPrefix)\(day.number)-\(Self.hash(records)).sum"
    }

    /// Returns nil if a summary is not worthwhile.
    public init?(errorSummaryAt day: Int64, length: Int64, among days: [SegmentIndex.Day]) {
        records = days.records(in: ErrorSummary.period(of: day, length: length))
        guard records.count >= Self.summarizedSegmentsMin else { return nil }
        let firstDay = ErrorSummary.firstDay(of: day, length: length)
        kind = .errorSummary(firstDay: firstDay, length: length)
        let fields = "\(length).\(firstDay).\(records[0].id).\(ErrorIndexObject.edition)"
        name = "\(Self.errorSummaryPrefix).\(fields).\(Self.hash(records)).eix"
    }

    /// The time whose entries it describes.
    public var period: TimeRange {
        guard case .errorSummary(let day, let length) = kind else { return .all }
        return ErrorSummary.period(of: day, length: length)
    }

    /// The stored size is unknown until the object has been read.
    var estimatedBytes: Int {
        let streams = records.lazy.map(\.streams).max() ?? 0
        return 4096 + (kind.isPerSegment ? records[0].rows / 4 : 64 * min(streams, 1 << 20))
    }

    // MARK: Names

    /// Label summaries exist only in a bucket.
    public static func prefixes(isLocal: Bool) -> [String] {
        isLocal ? [ErrorIndexObject.prefix] : [labelPrefix, ErrorIndexObject.prefix]
    }

    /// Returns the name that an object has once it is written; nil if it is not a derived one.
    public static func finishedName(_ name: String) -> String? {
        let finished = name.hasSuffix(".part") ? String(name.dropLast(5)) : name
        let isErrors = finished.hasPrefix(ErrorIndexObject.prefix) && finished.hasSuffix(".eix")
        let isLabels = finished.hasPrefix(labelPrefix) && finished.hasSuffix(".sum")
        return isErrors || isLabels ? finished : nil
    }

    public static func isSummary(_ name: String) -> Bool {
        name.hasPrefix(labelPrefix) || name.hasPrefix(errorSummaryPrefix)
    }

    /// Returns nil unless the name is that of an object of these segments.
    public static func named(_ name: String, in index: SegmentIndex) -> DerivedObject? {
        candidates(for: name, in: index).first { $0.name == name }
    }

    private static func candidates(for name: String, in index: SegmentIndex) -> [DerivedObject] {
        if name.hasPrefix(errorSummaryPrefix) {
            let fields = name.split(separator: ".")
            guard fields.count > 3, let length = Int64(fields[1]), let day = Int32(fields[2]),
                ErrorSummary.lengths.contains(length), let id = UInt64(fields[3]),
                let tenant = index[id: id]?.tenant, let days = index.tenants[tenant],
                let object = DerivedObject(errorSummaryAt: Int64(day), length: length, among: days)
            else { return [] }
            return [object]
        }
        let separator = UInt8(ascii: name.hasPrefix(OutcomeSummaryObject.prefix) ? "." : "/")
        let file = name.utf8.drop { $0 != separator }.dropFirst()
        guard let dash = file.lastIndex(of: UInt8(ascii: "-")) else { return [] }
        let number = String(decoding: file[..<dash], as: UTF8.self)
        if name.hasPrefix(labelPrefix), let day = Int64(number) {
            let days = index.tenants.values.compactMap { $0.day(day) }
            return days.compactMap { DerivedObject(labelSummaryOf: $0) }
        }
        guard let id = UInt64(number), let record = index[id: id] else { return [] }
        return all(of: record)
    }

    /// Visits the names of all objects that these segments may have, without holding them.
    public static func forEachName(in index: SegmentIndex, _ body: (String) -> Void) {
        for record in index {
            for object in all(of: record) { body(object.name) }
        }
        for days in index.tenants.values {
            for object in days.lazy.compactMap(DerivedObject.init(labelSummaryOf:)) {
                body(object.name)
            }
            for length in ErrorSummary.lengths {
                for object in errorSummaries(of: days, length: length, where: { _ in true }) {
                    body(object.name)
                }
            }
        }
    }

    /// Returns the summaries of the periods in which one of a tenant's segments begins.
    public static func errorSummaries(
        of days: [SegmentIndex.Day], length: Int64, where isIncluded: (TimeRange) -> Bool
    ) -> [DerivedObject] {
        var previous: TimeRange?
        return days.compactMap { day in
            let period = ErrorSummary.period(of: day.number, length: length)
            guard exchange(&previous, with: period) != period, isIncluded(period) else {
                return nil
            }
            return DerivedObject(errorSummaryAt: day.number, length: length, among: days)
        }
    }

    static func identity(_ records: [SegmentRecord]) -> [UInt8] {
        var out: [UInt8] = []
        out.append(string: records[0].tenant)
        for record in records {
            out.append(varint: record.id)
            out.append(varint: record.rows)
            out.append(varint: record.storedBytes)
        }
        return out
    }

    private static func hash(_ records: [SegmentRecord]) -> String {
        let identity = identity(records)
        return String(ByteHash.hash(identity, identity.count), radix: 16)
    }
}
