import LogModel

/// The first row of each combination of values. The tables of workers, time slices and peers merge in any order.
struct FirstRows: Sendable {
    /// It has neither a line nor labels.
    typealias Row = LogSink.Entry

    /// A key's place in the tables, and its row, with the room for both to grow.
    private static let rowBytes = 128
    /// The offsets of keys have 32 bits.
    private static let keyBytesMax = 1 << 30

    let isForward: Bool
    private(set) var keys = NumberedTexts()
    /// By key. A row without an arrival is a key's placeholder, which any row replaces.
    private(set) var rows: [Row] = []
    private var byteCount = 0
    /// The memory that is reserved for it.
    private(set) var reserved = 0

    init(isForward: Bool) { self.isForward = isForward }

    var count: Int { rows.count }

    /// Returns the number of a key, which may be a new one.
    mutating func number(of key: UnsafeRawBufferPointer) -> Int {
        let (number, isNew) = keys.number(of: key)
        if isNew {
            rows.append(Row(time: isForward ? .max : .min, arrival: -1, row: 0, line: [], labels: 0))
            byteCount += Self.rowBytes + 2 * key.count
        }
        return number
    }

    /// Whether a row without a rank may precede that of its key.
    @inline(__always)
    func mayPrecede(_ time: Timestamp, of number: Int) -> Bool { isForward ? time <= rows[number].time : time >= rows[number].time }

    /// Returns whether the row is now the first of its key.
    @discardableResult
    mutating func offer(_ row: Row, for number: Int) -> Bool {
        guard rows[number].arrival < 0 || row.precedes(rows[number], isForward: isForward) else { return false }
        byteCount += row.rank.count - rows[number].rank.count
        rows[number] = row
        return true
    }

    mutating func identify(_ number: Int, as id: UInt64) { rows[number].id = id }

    /// Takes over the rows of another table, and releases its memory.
    mutating func merge(_ other: FirstRows, _ context: QueryContext) throws(QueryError) {
        if rows.isEmpty {
            context.release(reserved)
            self = other
            return
        }
        for (source, row) in other.rows.enumerated() { offer(row, for: other.keys.texts.withBytes(source) { number(of: $0) }) }
        context.release(other.reserved)
        try settle(context)
    }

    /// Reserves what it has grown by, unless that is less than `slack`.
    mutating func settle(_ context: QueryContext, slack: Int = 0) throws(QueryError) {
        if byteCount - reserved < slack { return }
        guard keys.texts.bytes.count < Self.keyBytesMax else {
            throw QueryError(.limit, "the distinct values take more than 1 GiB: narrow the selector or the range")
        }
        try context.reserve(byteCount - reserved)
        reserved = byteCount
    }

    /// The time of the row with this number in the direction of the query, counted from 1; nil if there are fewer.
    func time(ofRow number: Int) -> Timestamp? {
        guard count >= number else { return nil }
        return rows.map(\.time).sorted()[isForward ? number - 1 : count - number]
    }
}
