import ChangeStatistics
import LineReading
import LogEngine
import LogModel
import LogQL
import LogScan
import Synchronization

/// Takes the ``LineSample`` of a log query.
///
/// Of a large range it reads evenly spread blocks, and more of them only while too few lines pass the filters and time remains.
struct LineSampler: Sendable {
    static let detectedLevel = "detected_level"
    /// A query with less memory takes a proportionally smaller sample.
    private static let fullSampleMemory = 256 << 20

    let query: LogQuery
    let time: TimeRange
    var rowsMax: Int
    /// The blocks that are read at first.
    var blocksMax: Int
    /// For a query with at least ``fullSampleMemory``.
    var bytesMax = 32 << 20
    var keepsLabels = false
    var depth = SampleReader.Depth.lines
    /// Divides the maximum rows and bytes.
    var divisor = 1
    /// The lines of this query and time are left out.
    var excluded: (query: LogQuery, time: TimeRange)?

    /// The sample, to which all workers add.
    private final class Shared: Sendable {
        struct State {
            var sample: LineSample
            var reserved = 0
            /// Lines that have passed in the current slice, estimated.
            var passed = 0.0
        }

        let state: Mutex<State>

        init(_ sample: LineSample) { state = Mutex(State(sample: sample)) }
    }

    func run(_ context: QueryContext) async throws(QueryError) -> LineSample {
        context.beginPipeline()
        let needed = [Self.detectedLevel] + (depth == .lines ? [] : EntryReader.Attribute.allCases.map(\.rawValue))
        let demand = PipelinePlan.Demand.rows(labels: keepsLabels ? .all : NameSet(needed))
        let plan = try await context.resolved(try PipelinePlan(query, for: demand, passes: context.passes), in: time)
        var exclusion: PipelinePlan?
        if let excluded {
            exclusion = try await context.resolved(try PipelinePlan(excluded.query, passes: context.passes), in: excluded.time)
        }
        var scanHints = plan.scanHints
        scanHints.metadataNames = keepsLabels ? nil : scanHints.metadataNames?.union(needed)
        let rowsMax = max(1, rowsMax / divisor)
        let shared = Shared(LineSample(rowsMax: rowsMax, bytesMax: sampleBytes(within: context.budget) / divisor))
        var scans = SliceScans(time, of: context.snapshot, context)
        let sliceCount = scans.count
        let timePerSlice = (context.budget.nanosecondsLeft ?? .max) / 2 / Int64(max(1, sliceCount))
        var weights: [Double] = []
        while let (_, scan) = try scans.next(plan, scanHints) {
            shared.state.withLock { $0.passed = 0 }
            var share = 0.0..<Double(max(8, blocksMax / sliceCount)) / Double(max(1, scan.units.count))
            let start = context.budget.elapsed
            while true {
                try await read(share, of: scan, slice: weights.count, plan, without: exclusion, into: shared, context)
                if share.upperBound >= 1 || shared.state.withLock({ $0.passed }) >= Double(rowsMax / 4 / sliceCount) { break }
                if 4 * (context.budget.elapsed - start) > timePerSlice { break }
                share = share.upperBound..<4 * share.upperBound
            }
            let read = scan.units.indices.reduce(0) { $0 + (Self.place(ofBlock: $1) < share.upperBound ? scan.units[$1].rows : 0) }
            weights.append(share.upperBound >= 1 ? 1 : Double(scan.units.reduce(0) { $0 + $1.rows }) / Double(max(1, read)))
        }
        var sample = shared.state.withLock { $0.sample }
        sample.blockWeights = weights
        context.release(shared.state.withLock { $0.reserved } / 2)
        return sample
    }

    private func sampleBytes(within budget: Budget) -> Int {
        let memory = budget.memoryShare(1, atMost: Self.fullSampleMemory)
        let scaled = bytesMax * memory / Self.fullSampleMemory
        return budget.overhead.root.share(1.0 / 32, atMost: scaled)
    }

    /// From 0 to 1. The blocks below any value are evenly spread, without a period that streams could share.
    private static func place(ofBlock number: Int) -> Double { (Double(number) * 0.618_033_988_749_895).truncatingRemainder(dividingBy: 1) }

    private func read(
        _ share: Range<Double>, of scan: any LogScan, slice: Int, _ plan: PipelinePlan, without exclusion: PipelinePlan?,
        into shared: Shared, _ context: QueryContext
    ) async throws(QueryError) {
        _ = try await context.forEachUnit(
            scan,
            make: { (_) throws(QueryError) in
                let other = try exclusion.map { (plan) throws(QueryError) in RowPipeline(try plan.recompiled()) }
                let sink = SampleSink(keepsLabels: keepsLabels, depth: depth)
                return PipelineWorker(try plan.recompiled(), state: (sink: sink, exclusion: other))
            },
            body: { (worker, unit, batch) throws(QueryError) in
                let keys = shared.state.withLock { ($0.sample.keyMax(isError: false), $0.sample.keyMax(isError: true)) }
                var chosen = batch
                chosen.selection = worker.state.sink.choose(from: batch, scan.streams, keyMax: keys.0, errorKeyMax: keys.1)
                if let exclusion, let time = excluded?.time {
                    var candidates = chosen
                    candidates.runs.removeAll { !exclusion.matching.matches(scan.streams[$0.stream]) }
                    (candidates.selection, candidates.openRows) = (
                        chosen.selection?.filter { time.contains(batch.timestamps[Int($0)]) }, .untested
                    )
                    let rows = try worker.state.exclusion?.passingRows(of: candidates, streams: scan.streams) ?? []
                    chosen.selection = RowLists.difference(chosen.selection, rows, count: batch.count)
                }
                (worker.state.sink.slice, worker.state.sink.block) = (Int32(slice), Int32(truncatingIfNeeded: unit))
                try worker.pipeline.run(chosen, streams: scan.streams, into: &worker.state.sink)
                let sink = worker.state.sink
                let growth = shared.state.withLock { state in
                    state.passed += sink.rows.reduce(0) { $0 + Double(UInt64.max) / Double($1.isError ? keys.1 : keys.0) }
                    state.sample.add(sink.rows, bytes: sink.bytes, levels: sink.levels)
                    // Halving copies it.
                    let needed = 2 * state.sample.memoryBytes
                    return needed - exchange(&state.reserved, with: needed)
                }
                try context.reserve(growth)
            },
            isNeeded: { share.contains(Self.place(ofBlock: $0)) })
    }
}

/// Copies the sampled rows of one block that pass the pipeline.
private struct SampleSink: RowSink {
    let keepsLabels: Bool
    var slice: Int32 = 0
    var block: Int32 = 0
    private(set) var rows: [LineSample.Row] = []
    private(set) var bytes: [UInt8] = []
    private(set) var levels: [String] = []
    private var isError: [Bool] = []
    private var severities: [Severity?] = []
    private var reader: SampleReader
    private var levelNumbers: [String: Int32] = [:]
    /// By row of the block.
    private var chosen: [(key: UInt64, level: Int32)] = []

    init(keepsLabels: Bool, depth: SampleReader.Depth) {
        self.keepsLabels = keepsLabels
        reader = SampleReader(depth)
    }

    /// Returns the rows that belong to the sample, so that the pipeline runs for no others.
    mutating func choose(from batch: LogBatch, _ streams: StreamList, keyMax: UInt64, errorKeyMax: UInt64) -> [UInt32] {
        (levels, isError, levelNumbers) = ([], [], [:])
        severities = []
        chosen = Array(repeating: (0, 0), count: batch.count)
        let detected = batch.metadataSets.map { set in set.first { $0.name == LineSampler.detectedLevel }.map { number($0.value) } }
        var (selection, next) = ([UInt32](), 0)
        batch.lines.withUnsafeBytes { lines in
            for run in batch.runs {
                let stream = streams[run.stream]
                let own = number(stream[LineSampler.detectedLevel] ?? stream["level"] ?? "")
                let seed = stream.encoded.withUnsafeBytes { KeyedHash.stable($0) }
                for row in run.rows {
                    if let selected = batch.selection {
                        while next < selected.count && selected[next] < row { next += 1 }
                        guard next < selected.count && selected[next] == row else { continue }
                    }
                    let line = UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(row)])
                    let key = KeyedHash.stable(line, seed: seed ^ UInt64(bitPattern: batch.timestamps[row]))
                    let level = detected[batch.metadataCode(row)] ?? own
                    guard key <= (isError[Int(level)] ? errorKeyMax : keyMax) else { continue }
                    chosen[row] = (key, level)
                    selection.append(UInt32(row))
                }
            }
        }
        return selection
    }

    private mutating func number(_ level: String) -> Int32 {
        if let known = levelNumbers[level] { return known }
        levelNumbers[level] = Int32(levels.count)
        levels.append(level)
        isError.append(LineSample.isError(level: level))
        severities.append(PatternSeverity.of(level: level))
        return Int32(levels.count - 1)
    }

    mutating func begin(_ batch: LogBatch) {
        rows.removeAll(keepingCapacity: true)
        bytes.removeAll(keepingCapacity: true)
    }

    mutating func take(_ run: RunRows, _ labels: inout RunLabels, of batch: LogBatch, names: inout RowNames) throws(QueryError) {
        var (made, kind, passes) = (RowLabels(), -1, false)
        try run.forEach(newestFirst: false) { (row) throws(QueryError) in
            if labels.kinds[row] != kind { (kind, passes) = (labels.kinds[row], try labels.make(&made, of: row, in: batch, &names)) }
            guard passes else { return }
            batch.lines.withUnsafeBytes { add(row, batch.timestamps[row], .init(rebasing: $0[batch.lineRange(row)]), made, names) }
        }
    }

    mutating func take(_ row: Int, time: Timestamp, line: RowLine, labels: inout RowLabels, names: inout RowNames) {
        line.withBytes { add(row, time, $0, labels, names) }
    }

    private mutating func add(_ row: Int, _ time: Timestamp, _ line: UnsafeRawBufferPointer, _ labels: RowLabels, _ names: RowNames) {
        let (start, count) = (bytes.count, min(line.count, LineSample.lineBytesMax))
        bytes.append(contentsOf: UnsafeRawBufferPointer(rebasing: line[..<count]))
        for item in labels.items.prefix(keepsLabels ? 200 : 0) {
            labels.withValue(item) { LineSample.append(item.category, name: names.table.bytes(Int(item.name)), value: $0, to: &bytes) }
        }
        let (key, level) = chosen[row]
        var sampled = LineSample.Row(
            key: key, time: time, start: start, lineCount: Int32(count), labelsCount: Int32(bytes.count - start - count), level: level,
            slice: slice, block: block, isError: isError[Int(level)], text: 0..<Int32(count))
        reader.complete(&sampled, line: line, level: severities[Int(level)], labels, names, bytes: &bytes)
        rows.append(sampled)
    }
}
