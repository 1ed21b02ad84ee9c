import LogModel
import LogScan

extension Column {
    /// Longer numbers are not exact in a Double.
    private static let digitsMax = 15

    /// The verdict of all values, if the column's description tells it without the values.
    func knownVerdict(_ use: TemplateUse) -> ValueVerdict? {
        if let verdict = use.ofPlainValues, stamp.proves(.plain(orEmpty: false)) { return verdict }
        guard let test = use.numberTest, let (digits, scale) = bounds else { return nil }
        return test.fails(all: digits, scale: scale) ? .fails : nil
    }

    /// Every value is a number between these, which are `digits / 10^scale`; nil: that is not known.
    private var bounds: (digits: ClosedRange<Int64>, scale: Int)? {
        if let stored = stamp.bounds { return (stored.digits, stored.scale) }
        guard stamp.classes.isSubset(of: [.digit, .dot]), stamp.shortest > 0, stamp.longest <= Self.digitsMax else { return nil }
        let byLength = 0...DigitText.power(stamp.longest) - 1
        if let integers = form as? IntegersForm {
            // They have no leading zeros.
            let least = stamp.shortest == 1 ? 0 : DigitText.power(stamp.shortest - 1)
            return ((integers.numbers.bounds ?? byLength).clamped(to: least...byLength.upperBound), 0)
        }
        if let decimals = form as? DecimalsForm {
            guard let scales = decimals.scales.bounds, scales.count == 1, NumberTest.scales.contains(Int(scales.lowerBound)) else {
                return (byLength, 0)
            }
            return ((decimals.numbers.bounds ?? byLength).clamped(to: byLength), Int(scales.lowerBound))
        }
        return stamp.classes == .digit ? (byLength, 0) : nil
    }
}

extension PackedIntegers {
    /// What base and width allow; nil for differences.
    fileprivate var bounds: ClosedRange<Int64>? {
        guard !isDelta, width < MemoryLayout<Int64>.size else { return nil }
        return base...base.saturatingAdd(1 << (8 * Int64(width)) - 1)
    }
}

extension BlockIndex {
    /// Whether the statistics of its columns prove that every row of some templates fails the filter.
    ///
    /// - Parameter known: the templates of the segment.
    func failsEveryRow(_ filter: any LabelPredicate, of places: RowBits, _ known: [LineTemplate]) -> Bool {
        // Whole lines come last, and hardly ever have a proof.
        places.rows.reversed().allSatisfy { failsEveryRow(filter, of: Int($0), known) }
    }

    func failsEveryRow(_ filter: any LabelPredicate, of place: Int, _ known: [LineTemplate]) -> Bool {
        let template = templates[place]
        guard let use = filter.use(of: known[template.number].text), use.unless == nil, use.elements.isEmpty,
            zip(use.rules, template.columns).allSatisfy({ columns[$1].stamp.proves($0) })
        else { return false }
        guard let slot = use.slot else { return filter.verdict(withoutSlot: use) == .fails }
        let column = columns[template.columns[slot]]
        guard let constant = column.form as? ConstantForm else { return column.knownVerdict(use) == .fails }
        return (use.before + constant.bytes + use.behind).withUnsafeBytes(filter.verdict(ofField:)) == .fails
    }
}
