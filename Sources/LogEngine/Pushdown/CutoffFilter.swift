import LogModel
import LogQL
import LogScan
import Synchronization

/// The cutoff of a `sort` for storage: a row fails if its first sort field alone puts it after the last row that is kept.
final class CutoffFilter: ValueFilter {
    let field: ParsedField
    private let isDescending: Bool
    private let cutoff: SortCutoff
    private let templateUses = TemplateMemo<TemplateText, TemplateUse?>()
    private let latest = Mutex<Fixed?>(nil)

    /// Nil if storage cannot find the field.
    init?(_ steps: [PipelinePlan.Step], cutoff: SortCutoff) {
        guard let index = steps.firstIndex(where: \.syntax.isSort), let key = (steps[index].stage as? SortStage)?.keys.first,
            let field = ParsedField(key.name, after: steps[..<index])
        else { return nil }
        (self.field, isDescending, self.cutoff) = (field, key.isDescending, cutoff)
    }

    var label: String { field.label }
    var isCutoff: Bool { true }

    var current: (any ValueFilter)? {
        guard let rank = cutoff.last?.rank, rank.first != SortRank.Kind.missing.rawValue else { return nil }
        return latest.withLock { latest in
            if latest?.rank != rank { latest = Fixed(rank, field: field, isDescending: isDescending, templateUses: templateUses) }
            return latest
        }
    }

    /// Only ``current`` decides anything.
    func use(of template: TemplateText) -> TemplateUse? { nil }

    func uses(of paths: KeyPaths) -> [KeyUse] { field.uses(of: paths) }

    func verdict(_ value: UnsafeRawBufferPointer) -> ValueVerdict { .open }

    /// The filter at one cutoff, whose first field is not missing.
    private struct Fixed: ValueFilter {
        let rank: [UInt8]
        private let field: ParsedField
        private let isDescending: Bool
        private let quantity: Double?
        private let templateUses: TemplateMemo<TemplateText, TemplateUse?>
        /// By the unit after the number.
        private let numberTests = TemplateMemo<[UInt8], NumberTest?>()

        init(_ rank: [UInt8], field: ParsedField, isDescending: Bool, templateUses: TemplateMemo<TemplateText, TemplateUse?>) {
            (self.rank, self.field, self.isDescending, self.templateUses) = (rank, field, isDescending, templateUses)
            quantity = SortRank.firstQuantity(of: rank, isDescending: isDescending)
        }

        var label: String { field.label }
        var isCutoff: Bool { true }

        func use(of template: TemplateText) -> TemplateUse? {
            guard let use = templateUses.value(template, make: { field.read(template.bytes)?.use }) else { return nil }
            guard use.slot != nil && use.before.isEmpty else { return use }
            return use.with(numberTest: numberTests.value(use.behind) { numberTest(unit: use.behind) })
        }

        func uses(of paths: KeyPaths) -> [KeyUse] { field.uses(of: paths) }

        func verdict(_ value: UnsafeRawBufferPointer) -> ValueVerdict {
            guard field.isLabelValue(value) else { return .open }
            if let quantity {
                guard let own = SortRank.quantity(value) else { return .fails }
                return (isDescending ? own < quantity : own > quantity) ? .fails : .open
            }
            var own: [UInt8] = []
            own.reserveCapacity(value.count + 16)
            SortRank.append(value, isDescending: isDescending, to: &own)
            return rank.prefix(own.count).lexicographicallyPrecedes(own) ? .fails : .open
        }

        /// Nil unless the cutoff is a quantity, and the text is nothing or a unit.
        private func numberTest(unit: [UInt8]) -> NumberTest? {
            guard let quantity, !unit.contains(where: { Bytes.isDigit($0) || $0 == UInt8(ascii: ".") }),
                let factor = ([UInt8(ascii: "1")] + unit).withUnsafeBytes(SortRank.quantity), factor > 0
            else { return nil }
            // Durations are cut to whole nanoseconds, and sizes to whole bytes.
            let isDuration = unit.withUnsafeBytes(ValueText.unit) != nil
            let limit = quantity / factor
            let margin = (unit.isEmpty ? 0 : (isDuration ? 2e-9 : 2) / factor) + limit.magnitude / 1e9
            let (below, above): (ValueVerdict, ValueVerdict) = isDescending ? (.fails, .open) : (.open, .fails)
            return NumberTest(limit: limit, margin: margin, most: .infinity, below: below, above: above) { digits, scale in
                guard let number = ValueText.number(digits, scale) else { return .open }
                return number < limit - margin ? below : number > limit + margin ? above : .open
            }
        }
    }
}
