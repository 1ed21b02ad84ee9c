import CShims
import LogModel

/// The accumulators of all groups of a range aggregation. It hides their type, so that a call carries a batch or a group, never a row.
protocol GroupStates: Sendable {
    /// An estimate of its memory.
    var byteCount: Int { get }

    func hasSamples(_ group: Int) -> Bool

    mutating func add(_ samples: UnsafeBufferPointer<Sample>)

    /// Merges the states of the same aggregation and grid: those of each group in `sources` into that at the same index of `targets`.
    mutating func merge(_ other: any GroupStates, from sources: [Int], into targets: [Int])

    /// Merges what ``encode(_:to:)`` has written.
    ///
    /// - Parameter group: nil skips it.
    mutating func merge(_ reader: inout ByteReader, into group: Int?, _ mapping: PaneMapping) throws(FormatError)

    /// Returns false if all states of the group are empty.
    func encode(_ group: Int, to out: inout [UInt8]) -> Bool

    mutating func compact(_ context: QueryContext) throws(QueryError)

    /// The result at the last point, without an allocation where the states need none.
    func lastValue(of group: Int) -> Double?

    /// The results at all points, without labels.
    func values(of group: Int, _ context: QueryContext) throws(QueryError) -> StepSeries
}

/// How encoded states enter another grid.
struct PaneMapping {
    /// Nil drops the pane.
    var target: (_ pane: Int) -> Int? = { $0 }
}

/// Of very many groups, most have few panes. Their states are linked cells in one buffer, and only a group with many cells gets an array
/// with a state for each pane.
struct PaneStates<State: Accumulator>: Sendable {
    typealias Result = @Sendable (State, RangeWindow) -> Double
    typealias Slide = @Sendable ([Pane<State>], PaneGrid, QueryContext, inout StepSeries) throws(QueryError) -> Void

    /// Several cells of a group may have the same pane.
    private struct Cell {
        var state = State()
        var pane: Int32
        var previous: Int32
    }

    private struct Group {
        /// Its last cell, or its index in `dense`.
        var place = none
        /// `none` if it is dense.
        var cellCount: Int32 = 0

        var isDense: Bool { cellCount == none }
    }

    private static var none: Int32 { -1 }
    /// The streams of a block take turns, each with the same panes: so many of a group's last cells are searched for a pane.
    private static var searchedCells: Int { 2 }
    private static var cachedCellsMax: Int { 4096 }

    private let grid: PaneGrid
    private let result: Result
    private let slide: Slide?
    /// So many cells take half the memory of an array.
    private let cellsMax: Int
    private var groups: [Group] = []
    private var cells: [Cell] = []
    /// The last of the cells that no group uses.
    private var freeCell = none
    private var dense: [[State]] = []
    private var heapBytes = 0

    /// - Parameter slide: evaluates all windows of a group, where merging their states would cost too much.
    init(_ grid: PaneGrid, result: @escaping Result, slide: Slide?) {
        self.grid = grid
        self.result = result
        self.slide = slide
        cellsMax = max(Self.searchedCells, grid.count * MemoryLayout<State>.stride / MemoryLayout<Cell>.stride / 2)
    }

    /// The cells count with the unused capacity of their buffer.
    var byteCount: Int {
        cells.count * MemoryLayout<Cell>.stride * 3 / 2 + dense.count * (48 + grid.count * MemoryLayout<State>.stride) + heapBytes
    }

    func hasSamples(_ group: Int) -> Bool { group < groups.count && groups[group].place != Self.none }

    // MARK: Adding

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        addGroups(through: Int(samples.reduce(0) { max($0, $1.group) }))
        prefetch(samples.lazy.map { Int($0.group) })
        var start = 0
        while start < samples.count {
            let first = samples[start]
            var end = start + 1
            while end < samples.count && samples[end].group == first.group && samples[end].pane == first.pane { end += 1 }
            let run = UnsafeBufferPointer(rebasing: samples[start..<end])
            update(Int(first.group), Int(first.pane)) { $0.add(run) }
            start = end
        }
    }

    mutating func merge(_ other: Self, from sources: [Int], into targets: [Int]) {
        addGroups(through: targets.max() ?? 0)
        prefetch(targets)
        var panes: [Pane<State>] = []
        for (source, target) in zip(sources, targets) where other.hasSamples(source) {
            if other.groups[source].cellCount == 1 {
                let cell = other.cells[Int(other.groups[source].place)]
                if !cell.state.isEmpty { update(target, Int(cell.pane)) { $0.merge(cell.state) } }
                continue
            }
            other.collect(source, into: &panes)
            for pane in panes { update(target, pane.number) { $0.merge(pane.state) } }
        }
    }

    mutating func merge(_ reader: inout ByteReader, into group: Int?, _ mapping: PaneMapping) throws(FormatError) {
        for _ in 0..<(try reader.elementCount()) {
            let pane = mapping.target(try reader.wholeNumber())
            let state = try State(&reader)
            guard let group, let pane else { continue }
            guard pane < grid.count else { throw FormatError(.invalid("pane \(pane)"), at: reader.offset) }
            update(group, pane) { $0.merge(state) }
        }
    }

    mutating func compact(_ context: QueryContext) throws(QueryError) {
        let old = exchange(&self, with: PaneStates(grid, result: result, slide: slide))
        var panes: [Pane<State>] = []
        for group in old.groups.indices {
            try context.check()
            old.collect(group, into: &panes)
            for var pane in panes {
                pane.state.compact()
                update(group, pane.number) { $0 = pane.state }
            }
        }
    }

    @inline(__always)
    private mutating func update(_ number: Int, _ pane: Int, _ change: (inout State) -> Void) {
        func growth(of state: inout State) -> Int {
            let before = state.heapBytes
            change(&state)
            return state.heapBytes - before
        }
        addGroups(through: number)
        if !groups[number].isDense, let cell = cell(of: number, pane) {
            heapBytes += growth(of: &cells[cell].state)
        } else {
            heapBytes += growth(of: &dense[Int(groups[number].place)][pane])
        }
    }

    @inline(__always)
    private mutating func addGroups(through number: Int) {
        if number >= groups.count { groups += repeatElement(Group(), count: number + 1 - groups.count) }
    }

    /// Loads the last cells of these groups together, where they are too many for the processor's cache.
    @inline(__always)
    private func prefetch(_ numbers: some Sequence<Int>) {
        guard cells.count > Self.cachedCellsMax else { return }
        cells.withUnsafeBufferPointer { cells in
            guard let first = cells.baseAddress else { return }
            for number in numbers { shim_prefetch(first + Int(groups[number].place)) }
        }
    }

    /// Finds or adds a cell; nil if the group has become dense instead.
    @inline(__always)
    private mutating func cell(of number: Int, _ pane: Int) -> Int? {
        var place = Int(groups[number].place)
        for _ in 0..<Self.searchedCells where place >= 0 {
            if cells[place].pane == pane { return place }
            place = Int(cells[place].previous)
        }
        if groups[number].cellCount >= cellsMax {
            makeDense(number)
            return nil
        }
        let cell = Cell(pane: Int32(pane), previous: groups[number].place)
        if freeCell == Self.none {
            place = cells.count
            cells.append(cell)
        } else {
            place = Int(freeCell)
            freeCell = exchange(&cells[place], with: cell).previous
        }
        groups[number].place = Int32(place)
        groups[number].cellCount += 1
        return place
    }

    @inline(never)
    private mutating func makeDense(_ number: Int) {
        var panes: [Pane<State>] = []
        collect(number, into: &panes)
        var states = [State](repeating: State(), count: grid.count)
        for pane in panes {
            states[pane.number] = pane.state
            heapBytes += pane.state.heapBytes
        }
        var place = groups[number].place
        while place != Self.none {
            let freed = exchange(&cells[Int(place)], with: Cell(pane: Self.none, previous: freeCell))
            heapBytes -= freed.state.heapBytes
            freeCell = place
            place = freed.previous
        }
        groups[number] = Group(place: Int32(dense.count), cellCount: Self.none)
        dense.append(states)
    }

    // MARK: Reading

    func encode(_ group: Int, to out: inout [UInt8]) -> Bool {
        var panes: [Pane<State>] = []
        collect(group, into: &panes)
        out.append(varint: panes.count)
        for pane in panes {
            out.append(varint: pane.number)
            pane.state.encode(&out)
        }
        return !panes.isEmpty
    }

    func lastValue(of group: Int) -> Double? {
        let point = grid.steps.count - 1
        var total = State()
        forEachState(of: group) { pane, state in if grid.points[pane].contains(point) { total.merge(state) } }
        return total.isEmpty ? nil : result(total, grid.window(at: point))
    }

    func values(of group: Int, _ context: QueryContext) throws(QueryError) -> StepSeries {
        var panes: [Pane<State>] = []
        collect(group, into: &panes)
        var series = StepSeries(labels: Labels(), points: grid.points(of: panes))
        if let slide {
            try slide(panes, grid, context, &series)
        } else {
            grid.slide(panes) { point, state in series[point] = result(state, grid.window(at: point)) }
        }
        return series
    }

    /// The last pane or cell comes first.
    @inline(__always)
    func forEachState(of number: Int, _ body: (_ pane: Int, State) -> Void) {
        guard number < groups.count else { return }
        var place = Int(groups[number].place)
        if groups[number].isDense {
            let states = dense[place]
            for pane in states.indices.reversed() where !states[pane].isEmpty { body(pane, states[pane]) }
            return
        }
        while place >= 0 {
            if !cells[place].state.isEmpty { body(Int(cells[place].pane), cells[place].state) }
            place = Int(cells[place].previous)
        }
    }

    /// Replaces `panes` by those of a group, ascending and each once.
    func collect(_ number: Int, into panes: inout [Pane<State>]) {
        panes.removeAll(keepingCapacity: true)
        forEachState(of: number) { panes.append(Pane(number: $0, state: $1)) }
        panes.reverse()
        if panes.indices.dropFirst().allSatisfy({ panes[$0 - 1].number < panes[$0].number }) { return }
        // The sort is stable, so that the cells of a pane merge in the order in which they were added.
        for pane in exchange(&panes, with: []).sorted(by: { $0.number < $1.number }) {
            if panes.last?.number == pane.number { panes[panes.count - 1].state.merge(pane.state) } else { panes.append(pane) }
        }
    }
}
