import LogScan

/// What a filter says of the values of a column; those that are in neither set pass.
struct ValueVerdicts {
    private(set) var failing: RowBits
    private(set) var open: RowBits

    /// - Parameter verdicts: by code.
    init(_ codes: Stored<UInt32>, _ verdicts: [ValueVerdict]) {
        (failing, open) = (RowBits(codes, among: verdicts.map { $0 == .fails }), RowBits(codes, among: verdicts.map { $0 == .open }))
    }

    /// All pass, until something else is noted.
    init(count: Int) { (failing, open) = (RowBits(none: count), RowBits(none: count)) }

    mutating func note(_ verdict: ValueVerdict, of value: Int) {
        if verdict == .fails { failing.insert(value) }
        if verdict == .open { open.insert(value) }
    }

    mutating func note(_ verdict: ValueVerdict, of values: RowBits) {
        if verdict == .fails { failing.formUnion(values) }
        if verdict == .open { open.formUnion(values) }
    }
}
