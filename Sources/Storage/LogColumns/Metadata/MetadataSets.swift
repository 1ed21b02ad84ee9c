import LogModel

/// Sets of metadata, put together name by name; each has a number.
struct MetadataSets {
    /// Set 0 is the empty one.
    private(set) var sets: [[Label]] = [[]]
    private var rows: RowCodes?

    /// Of each row the number of its set; empty: no row has any.
    var codes: [UInt32] { rows?.codes ?? [] }

    /// - Parameters:
    ///   - values: of each row the number of its value under the name.
    ///   - texts: the values; number 0 is none.
    mutating func add(_ name: String, _ values: [UInt32], _ texts: [[UInt8]]) {
        let labels = texts.map { Label(name, String(decoding: $0, as: UTF8.self)) }
        let values = RowCodes(values, count: texts.count)
        if rows == nil {
            rows = values
            sets = labels.enumerated().map { $0.offset == 0 ? [] : [$0.element] }
            return
        }
        let before = sets
        sets = [[]]
        rows!.join(values) { set, value in sets.append(value == 0 ? before[set] : before[set] + [labels[value]]) }
    }
}
