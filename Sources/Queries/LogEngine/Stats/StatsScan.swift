import LogModel
import LogQL
import LogScan

/// What one range aggregation of `stats` gathers. Unlike those of LogQL, it counts every row that
/// passes the pipeline, with or without a value or an error.
package struct StatsScan: Equatable, Sendable {
    package enum Detail: UInt8, Sendable {
        case sums, samples, distinctValues
        /// Samples of which no sum or extreme is read, so that a histogram can replace them.
        case percentiles
    }

    package struct Field: Equatable, Sendable {
        package let name: String
        package let detail: Detail

        package init(_ name: String, _ detail: Detail) {
            self.name = name
            self.detail = detail
        }

        var rowMeasure: any RowMeasure {
            detail == .distinctValues ? HashMeasure() : QuantityMeasure()
        }
    }

    /// Bounds the values that a worker holds for a block.
    private static let fieldsMax = 8

    /// Empty if only lines are counted.
    package var fields: [Field] = []
    let groups: [String]
    var buckets: StatsClause.Buckets?

    package init(groups: [String], buckets: StatsClause.Buckets?) {
        self.groups = groups
        self.buckets = buckets
    }

    /// The label of the groups in whose lines a field is an array, unless the scan reads elements.
    /// As a label, it also comes from peers and from the cache. It sorts after every other name.
    static func arrayMark(of field: String) -> [UInt8] { Array("\u{10FFFF}\(field)".utf8) }

    /// Storage measures a name in only one way.
    package func hasRoom(for name: String) -> Bool {
        fields.count < Self.fieldsMax && !fields.contains { $0.name == name }
    }

    /// For a peer, and as the key in the result cache.
    var encoded: [UInt8] {
        var out: [UInt8] = []
        out.append(varint: groups.count)
        let texts = [buckets?.field, buckets?.unit.rawValue].map { $0 ?? "" }
        for text in groups + texts { out.append(string: text) }
        out.append(uint64: (buckets?.width ?? 0).bitPattern)
        out.append(varint: fields.count)
        for field in fields {
            out.append(string: field.name)
            out.append(field.detail.rawValue)
        }
        return out
    }

    init(_ reader: inout ByteReader) throws(FormatError) {
        var names: [String] = []
        for _ in 0..<(try reader.elementCount()) { names.append(try reader.string()) }
        groups = names
        let bucketed = try reader.string()
        let unit = StatsUnit(rawValue: try reader.string())
        let width = Double(bitPattern: try reader.uint64())
        buckets = unit.map { StatsClause.Buckets(field: bucketed, width: width, unit: $0) }
        for _ in 0..<(try reader.elementCount()) {
            let name = try reader.string()
            guard let detail = Detail(rawValue: try reader.uint8()), hasRoom(for: name) else {
                throw FormatError(.invalid("field of stats"), at: reader.offset)
            }
            fields.append(Field(name, detail))
        }
    }
}

extension RangePlan {
    init(
        _ scan: StatsScan, of log: LogQuery, range: Int64, passes: Set<PlanPass>
    ) throws(QueryError) {
        let counts = RangeAggregation(operation: .countOverTime, log: log, range: range)
        try self.init(
            counts, grouping: .by(scan.groups), kept: .all, named: scan.groups, passes: passes,
            stats: scan)
    }
}
