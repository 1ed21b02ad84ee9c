import LogEngine
import LogModel
import LogQL
import LogScan

/// Adds the rows that pass a pipeline to a ``StatsTable``. Rows of one kind are read once.
struct StatsSink: RowSink {
    private static let rowsPerSettlement = 512

    private(set) var table: StatsTable
    private(set) var passed = 0
    private let groupFields: [RowField]
    private let measuredFields: [RowField]
    private let origin: Timestamp
    private let step: Int64?
    private let context: QueryContext
    private var key: [UInt8] = []
    private var labels = RowLabels()
    /// Counts the runs, since a kind means something else in each.
    private var run = 0
    /// By kind; a negative group: its rows do not pass.
    private var kinds: [(run: Int, group: Int)] = []
    /// By kind and measured field.
    private var values: [MeasuredValue]

    init(_ request: StatsRequest, names: inout RowNames, context: QueryContext) {
        table = StatsTable(request.clause)
        groupFields = request.clause.groups.map { RowField($0.field, names: &names) }
        measuredFields = request.clause.measuredFields.map { RowField($0, names: &names) }
        values = Array(repeating: MeasuredValue(), count: measuredFields.count)
        origin = request.origin
        step = request.step
        self.context = context
    }

    mutating func begin(_ batch: LogBatch) {}

    mutating func take(_ rows: RunRows, _ stages: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        run += 1
        let missing = stages.kinds.count - kinds.count
        if missing > 0 {
            kinds += repeatElement((run: 0, group: -1), count: missing)
            values += repeatElement(MeasuredValue(), count: missing * measuredFields.count)
        }
        var made = exchange(&labels, with: RowLabels())
        defer { labels = made }
        for place in 0..<rows.count {
            let row = rows[place]
            let kind = stages.kinds[row]
            if kinds[kind].run != run {
                let passes = try stages.make(&made, of: row, in: batch, &names)
                let group = passes ? try read(made, kind: kind) : -1
                kinds[kind] = (run, group)
            }
            if kinds[kind].group >= 0 { try add(kind: kind, to: kinds[kind].group, at: batch.timestamps[row]) }
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) throws(QueryError) {
        let group = try read(labels, kind: 0)
        try add(kind: 0, to: group, at: time)
    }

    mutating func endBlock(condenses: Bool) throws(QueryError) {
        if condenses { table.condenseSamples() }
        try table.settle(context)
    }

    /// Stores the measured values of a kind, and returns its group.
    private mutating func read(_ labels: borrowing RowLabels, kind: Int) throws(QueryError) -> Int {
        for index in measuredFields.indices {
            let (readsNumbers, countsDistinct) = (table.fields[index].readsNumbers, table.fields[index].countsDistinct)
            values[kind * measuredFields.count + index] = measuredFields[index].withValue(in: labels) { text in
                if text.isEmpty { return MeasuredValue() }
                var value = MeasuredValue(kind: .text)
                if readsNumbers { value.readNumber(text) }
                if countsDistinct { value.hash = ValueHash.of(text) }
                return value
            }
        }
        var key = exchange(&self.key, with: [])
        defer { self.key = key }
        key.removeAll(keepingCapacity: true)
        for field in groupFields {
            field.withValue(in: labels) { text in
                // Invalid UTF-8 is repaired, as in every result.
                if text.reduce(0, |) < 0x80 { key.append(contentsOf: text) } else { key += String(decoding: text, as: UTF8.self).utf8 }
            }
            key.append(StatsTable.separator)
        }
        let group = key.withUnsafeBytes { table.group($0) }
        if key.count > 1024 { try table.settle(context) }
        return group
    }

    @inline(__always)
    private mutating func add(kind: Int, to group: Int, at time: Timestamp) throws(QueryError) {
        let index = step.map { Int(time.saturatingSubtract(origin) / $0) } ?? 0
        let cell = table.add(lines: 1, group: group, step: index)
        for field in measuredFields.indices { table.fields[field].add(values[kind * measuredFields.count + field], to: cell) }
        passed += 1
        if passed % Self.rowsPerSettlement == 0 { try table.settle(context) }
    }
}
