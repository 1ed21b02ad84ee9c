import LogScan

/// The ``MeasuredValue/sample``s that one worker has read from labels, for all fields of a
/// ``StatsScan``.
/// A kind of row has room for one value, which is then the place of its samples here.
final class FieldSamples {
    private static let valuesMax = 128 << 10

    private let fields: [(label: RowField, measure: any RowMeasure)]
    /// For each field, the index of its measure in ``LabelColumns``; nil if storage does not compute it.
    let storedMeasures: [Int?]
    private(set) var values: [Double] = []

    init(_ scan: StatsScan, stored: LabelColumns, names: inout RowNames) {
        fields = scan.fields.map { (RowField($0.name, names: &names), $0.rowMeasure) }
        storedMeasures = scan.fields.map { field in
            stored.operands.firstIndex { $0.name == field.name }
        }
    }

    var isFull: Bool { values.count > Self.valuesMax }

    func sample(of field: Int, in labels: borrowing RowLabels) -> Double {
        let (label, measure) = fields[field]
        return label.withValue(in: labels) {
            $0.isEmpty ? MeasuredValue(.absent).sample : measure.value(of: $0)
        }
    }

    /// Returns the place of the first field's sample in ``values``.
    func keep(_ labels: borrowing RowLabels) -> Int {
        for field in fields.indices { values.append(sample(of: field, in: labels)) }
        return values.count - fields.count
    }

    func removeAll() { values.removeAll(keepingCapacity: true) }
}
