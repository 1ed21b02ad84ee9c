/// What a filter says of the values of a column; those that are in neither set pass.
struct ValueVerdicts {
    private(set) var failing: RowBits
    private(set) var open: RowBits

    /// - Parameter verdicts: by code.
    init(_ codes: Stored<UInt32>, _ verdicts: [ValueVerdict]) {
        (failing, open) = (RowBits(codes, among: verdicts.map { $0 == .fails }), RowBits(codes, among: verdicts.map { $0 == .open }))
    }

    @inline(__always)
    init(count: Int, _ values: [Int], _ verdict: (_ value: Int) -> ValueVerdict) {
        (failing, open) = (RowBits(none: count), RowBits(none: count))
        for value in values {
            switch verdict(value) {
            case .passes: break
            case .fails: failing.insert(value)
            case .open: open.insert(value)
            }
        }
    }
}
