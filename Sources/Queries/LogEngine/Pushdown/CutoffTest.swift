import LogModel
import LogQL
import LogScan
import Synchronization

/// The cutoff of a `sort` at one moment: a row fails if its first sort field alone puts it after the last row that is kept.
struct CutoffTest: LabelValueTest {
    /// Its first field is not missing.
    private let rank: [UInt8]
    private let isDescending: Bool
    private let quantity: Double?

    private final class Latest: Sendable {
        let label = Mutex<(rank: [UInt8], predicate: any LabelPredicate)?>(nil)
    }

    /// Nil if storage cannot find the field.
    static func filter(_ steps: [PipelinePlan.Step], cutoff: SortCutoff) -> PushedFilter? {
        guard let index = steps.firstIndex(where: \.syntax.isSort), let key = (steps[index].stage as? SortStage)?.keys.first,
            let source = LabelSource(key.name, after: steps[..<index])
        else { return nil }
        let latest = Latest()
        let test = RowTest.dynamic(source.origin) {
            guard let rank = cutoff.last?.rank, rank.first != SortRank.Kind.missing.rawValue else { return nil }
            return latest.label.withLock { latest -> (any LabelPredicate)? in
                if latest?.rank != rank {
                    let quantity = SortRank.firstQuantity(of: rank, isDescending: key.isDescending)
                    latest = (rank, PushedLabel(CutoffTest(rank: rank, isDescending: key.isDescending, quantity: quantity), of: source))
                }
                return latest?.predicate
            }
        }
        return PushedFilter(.leaf(test), text: "\(key.name) within the cutoff")
    }

    func verdict(_ value: UnsafeRawBufferPointer?) -> ValueVerdict {
        // Rows without the field come last.
        guard let value, !value.isEmpty else { return .fails }
        if let quantity {
            guard let own = MeasuredValue(reading: value).amount else { return .fails }
            return (isDescending ? own < quantity : own > quantity) ? .fails : .open
        }
        var own: [UInt8] = []
        own.reserveCapacity(value.count + 16)
        SortRank.append(value, isDescending: isDescending, to: &own)
        return rank.prefix(own.count).lexicographicallyPrecedes(own) ? .fails : .open
    }

    /// Nil unless the cutoff is a quantity, and the text is nothing or a unit.
    func numberTest(unit: [UInt8]) -> NumberTest? {
        guard let quantity, let unit = unit.withUnsafeBytes({ QuantityUnit($0) }) else { return nil }
        let limit = (unit.kind == .duration ? quantity * 1e9 : quantity) / unit.factor
        guard limit.isFinite else { return nil }
        // Durations are cut to whole nanoseconds, and sizes to whole bytes.
        let margin = (unit.kind == .number ? 0 : 2 / unit.factor) + limit.magnitude / 1e9
        let (below, above): (ValueVerdict, ValueVerdict) = isDescending ? (.fails, .open) : (.open, .fails)
        return NumberTest(limit: limit, margin: margin, most: .infinity, below: below, above: above) { digits, scale in
            guard let number = ValueText.number(digits, scale) else { return .open }
            return number < limit - margin ? below : number > limit + margin ? above : .open
        }
    }
}
