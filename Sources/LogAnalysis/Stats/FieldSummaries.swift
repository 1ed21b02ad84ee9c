import LogEngine
import LogModel
import LogQL

/// What the measures of one field need, for each cell of a ``StatsTable``. Its arrays grow only as far as they are used.
struct FieldSummaries: Sendable {
    private typealias Kind = MeasuredValue.Kind

    let readsNumbers: Bool
    let countsDistinct: Bool
    let keepsSamples: Bool
    /// Whether percentiles are approximated.
    var condenses = false
    private(set) var byteCount = 0
    private var valuesByKind = [Int](repeating: 0, count: Kind.allCases.count)
    private var valuesByCell: [Int] = []
    private var sketches: [DistinctSketch] = []
    /// By kind and cell.
    private var numbers = [[NumberSummary]](repeating: [], count: Kind.allCases.count)

    init(for functions: [StatsClause.Function]) {
        readsNumbers = functions.contains(where: \.readsNumbers)
        countsDistinct = functions.contains(.distinctCount)
        keepsSamples = functions.contains { if case .quantile = $0 { true } else { false } }
    }

    var valueCount: Int { valuesByKind.reduce(0, +) }

    mutating func add(_ value: MeasuredValue, to cell: Int) {
        if value.kind == .absent { return }
        let kind = value.kind.rawValue
        valuesByKind[kind] += 1
        byteCount += valuesByCell.extend(through: cell, with: 0)
        valuesByCell[cell] += 1
        if countsDistinct {
            byteCount += sketches.extend(through: cell, with: DistinctSketch())
            byteCount -= sketches[cell].heapBytes
            sketches[cell].insert(value.hash)
            byteCount += sketches[cell].heapBytes
        }
        if value.kind == .text { return }
        let keepsSamples = keepsSamples
        changeNumbers(kind, cell) { $0.add(value.number, keepsSample: keepsSamples) }
    }

    @inline(__always)
    private mutating func changeNumbers(_ kind: Int, _ cell: Int, _ change: (inout NumberSummary) -> Void) {
        byteCount += numbers[kind].extend(through: cell, with: NumberSummary())
        byteCount -= numbers[kind][cell].byteCount
        change(&numbers[kind][cell])
        if condenses { numbers[kind][cell].condenseIfMany() }
        byteCount += numbers[kind][cell].byteCount
    }

    /// - Parameter cells: the own cell for each of the other's.
    mutating func merge(_ other: FieldSummaries, into cells: [Int]) {
        for (count, cell) in zip(other.valuesByCell, cells) {
            byteCount += valuesByCell.extend(through: cell, with: 0)
            valuesByCell[cell] += count
        }
        for (sketch, cell) in zip(other.sketches, cells) {
            byteCount += sketches.extend(through: cell, with: DistinctSketch())
            byteCount -= sketches[cell].heapBytes
            sketches[cell].merge(sketch)
            byteCount += sketches[cell].heapBytes
        }
        for kind in numbers.indices {
            valuesByKind[kind] += other.valuesByKind[kind]
            for (summary, cell) in zip(other.numbers[kind], cells) { changeNumbers(kind, cell) { $0.merge(summary) } }
        }
    }

    /// The unit of most values. A bare number is a size among sizes, but no duration.
    var unit: StatsUnit {
        let durations = count(of: [.duration])
        if durations > 0 && durations >= count(of: [.number, .size]) { return .seconds }
        return count(of: [.size]) > 0 ? .bytes : .number
    }

    private var kindsOfUnit: [Kind] { unit == .seconds ? [.zero, .duration] : [.zero, .number, .size] }

    /// The number of values that are not of the unit.
    var ignoredCount: Int { readsNumbers ? valueCount - count(of: kindsOfUnit) : 0 }

    private func count(of kinds: [Kind]) -> Int { kinds.reduce(0) { $0 + valuesByKind[$1.rawValue] } }

    func valueCount(in cell: Int) -> Int { cell < valuesByCell.count ? valuesByCell[cell] : 0 }

    func distinctCount(in cell: Int) -> Double { cell < sketches.count ? sketches[cell].estimate : 0 }

    func hasNumbers(in cell: Int) -> Bool {
        kindsOfUnit.contains { cell < numbers[$0.rawValue].count && !numbers[$0.rawValue][cell].isEmpty }
    }

    /// The numbers of a cell that are of the unit.
    func summary(of cell: Int) -> NumberSummary {
        var summary = NumberSummary()
        for kind in kindsOfUnit where cell < numbers[kind.rawValue].count { summary.merge(numbers[kind.rawValue][cell]) }
        if condenses { summary.condense() }
        return summary
    }
}

extension Array {
    /// Makes the index valid, and returns the bytes that this has taken.
    @inline(__always)
    fileprivate mutating func extend(through index: Int, with element: @autoclosure () -> Element) -> Int {
        if index < count { return 0 }
        let before = capacity
        append(contentsOf: repeatElement(element(), count: index + 1 - count))
        return (capacity - before) * MemoryLayout<Element>.stride
    }
}
