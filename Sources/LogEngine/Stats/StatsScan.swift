import LogModel
import LogQL
import LogScan

/// What one range aggregation of `stats` gathers. Unlike those of LogQL, it counts every row that
/// passes the pipeline, with or without a value or an error.
package struct StatsScan: Equatable, Sendable {
    package enum Detail: UInt8, Sendable {
        case lines, sums, samples, distinctValues
    }

    package var detail = Detail.lines
    /// Nil if only lines are counted.
    package var field: String?
    let groups: [String]
    var buckets: StatsClause.Buckets?

    package init(groups: [String], buckets: StatsClause.Buckets?) {
        self.groups = groups
        self.buckets = buckets
    }

    var rowMeasure: any RowMeasure { detail == .distinctValues ? HashMeasure() : QuantityMeasure() }

    /// For a peer, and as the key in the result cache.
    var encoded: [UInt8] {
        var out = [detail.rawValue]
        out.append(varint: groups.count)
        let texts = [field, buckets?.field, buckets?.unit.rawValue].map { $0 ?? "" }
        for text in groups + texts { out.append(string: text) }
        out.append(uint64: (buckets?.width ?? 0).bitPattern)
        return out
    }

    init(_ reader: inout ByteReader) throws(FormatError) {
        guard let detail = Detail(rawValue: try reader.uint8()) else {
            throw FormatError(.invalid("detail of stats"), at: reader.offset)
        }
        self.detail = detail
        var names: [String] = []
        for _ in 0..<(try reader.elementCount()) { names.append(try reader.string()) }
        groups = names
        let measured = try reader.string()
        field = detail == .lines ? nil : measured
        let bucketed = try reader.string()
        let unit = StatsUnit(rawValue: try reader.string())
        let width = Double(bitPattern: try reader.uint64())
        buckets = unit.map { StatsClause.Buckets(field: bucketed, width: width, unit: $0) }
    }
}

extension RangePlan {
    init(_ scan: StatsScan, of log: LogQuery, range: Int64, passes: Set<PlanPass>) throws(QueryError) {
        let counts = RangeAggregation(operation: .countOverTime, countedLabel: scan.field, log: log, range: range)
        try self.init(counts, grouping: .by(scan.groups), kept: .all, named: scan.groups, passes: passes, stats: scan)
    }
}
