import LogModel

/// The ``PaneStates`` of one accumulator, as a concrete type.
///
/// Swift does not specialize the witnesses of a generic type. Through them, grouping by many values took twice the CPU.
protocol SpecializedStates: GroupStates {
    associatedtype State: Accumulator

    init(panes: PaneStates<State>)

    var panes: PaneStates<State> { get set }
}

struct RowCountStates: SpecializedStates { var panes: PaneStates<RowCount> }
struct ValueSumStates: SpecializedStates { var panes: PaneStates<ValueSum> }
struct ExtremesStates: SpecializedStates { var panes: PaneStates<Extremes> }
struct MomentsStates: SpecializedStates { var panes: PaneStates<Moments> }
struct EndpointsStates: SpecializedStates { var panes: PaneStates<Endpoints> }
struct CounterIncreaseStates: SpecializedStates { var panes: PaneStates<CounterIncrease> }
struct DistinctSketchStates: SpecializedStates { var panes: PaneStates<DistinctSketch> }
struct QuantileSamplesStates: SpecializedStates { var panes: PaneStates<QuantileSamples> }

extension SpecializedStates {
    var byteCount: Int { panes.byteCount }

    func hasSamples(_ group: Int) -> Bool { panes.hasSamples(group) }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) { panes.add(samples) }

    mutating func merge(_ other: any GroupStates, from sources: [Int], into targets: [Int]) {
        guard let other = other as? Self else { preconditionFailure("the states of different aggregations are merged") }
        panes.merge(other.panes, from: sources, into: targets)
    }

    mutating func merge(_ reader: inout ByteReader, into group: Int?, _ mapping: PaneMapping) throws(FormatError) {
        try panes.merge(&reader, into: group, mapping)
    }

    func encode(_ group: Int, to out: inout [UInt8]) -> Bool { panes.encode(group, to: &out) }

    mutating func compact(_ context: QueryContext) throws(QueryError) { try panes.compact(context) }

    func lastValue(of group: Int) -> Double? { panes.lastValue(of: group) }

    func values(of group: Int, _ context: QueryContext) throws(QueryError) -> StepSeries { try panes.values(of: group, context) }
}
