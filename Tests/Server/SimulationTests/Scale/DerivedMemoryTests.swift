import LogAnalysis
import LogCatalog
import LogModel
import LogScan
import LogSnapshots
import ObjectStores
import TenantData
import TestSupport
import Testing

@testable import LogSegments
@testable import LogStorage

/// Error indexes and summaries stay within the memory of a small server.
@Suite struct DerivedMemoryTests {
    private static let kinds: [DerivedObject.Kind] = [.errorIndex, .outcomeSummary]

    private func node(readBytesMax: Int) throws -> SimulatedStore {
        var options = SimulatedStore.options
        options.segments = SegmentOptions()
        options.readMemory = MemoryPool(limit: readBytesMax)
        options.enableDerivedObjects()
        return try SimulatedStore(options: options, time: TestClock(2 * day))
    }

    /// Flushes a segment in which each error and each request is unlike all others.
    private func flush(_ numbers: Range<Int>, to node: SimulatedStore) async throws {
        let rows = numbers.flatMap { number in
            let word = OutcomeStore.word(number)
            return [
                (day + Int64(2 * number + 1), "ERROR cannot open \(word)"),
                (day + Int64(2 * number + 2), OutcomeStore.request("/\(word)")),
            ]
        }
        let errors = stride(from: 0, to: rows.count, by: 2).map {
            ($0, [Label(ErrorIndex.levelName, "error")])
        }
        try await node.push(rows, metadata: Dictionary(uniqueKeysWithValues: errors))
        try await node.flush()
    }

    private func stored(
        _ kind: DerivedObject.Kind, in node: SimulatedStore, memory: Reservation? = nil
    ) throws -> [DerivedObject.Contents] {
        while try node.store.background.derived.writeNext() {}
        return try node.store.state.withLock { Array($0.segments.index) }.map { record in
            let object = DerivedObject(kind, of: record)
            let bytes = try node.objects.readAll(object.name)
            return try object.decode(bytes, memory: memory ?? Budget.reservation())
        }
    }

    /// Returns the rows that a scan for outcomes reads, with so much memory.
    private func rowsToRead(in node: SimulatedStore, limit: Int) throws -> Int {
        var hints = ScanHints()
        hints.outcomes = WantedOutcomes(readsNames: true) { _, _ in true }
        return try Budget.$current.withValue(Budget(pool: MemoryPool(limit: limit))) {
            let request = ScanRequest(matching: try LabelMatching([]), time: .all)
            return try node.store.snapshot(tenant: "t").scan(request, hints).units
                .reduce(0) { $0 + $1.rows }
        }
    }

    private func isOmitted(_ contents: DerivedObject.Contents) -> Bool {
        if case .omitted = contents { true } else { false }
    }

    @Test(arguments: [0, 2 << 20])
    func `a merged segment has no object that is too large for the server`(limit: Int) async throws
    {
        let node = try node(readBytesMax: limit)
        for part in 0..<8 { try await flush(part * 400..<(part + 1) * 400, to: node) }
        for kind in Self.kinds {
            #expect(try stored(kind, in: node).count { !isOmitted($0) } == 8)
        }
        node.turn(hour)
        while try node.merge() {}
        node.turn(node.store.options.maintenanceInterval)
        for kind in Self.kinds {
            #expect(try stored(kind, in: node).map(isOmitted) == [limit > 0])
        }
        let warnings = node.events.filter { $0.message.contains("is too large") }
        #expect(warnings.count == (limit > 0 ? 2 : 0))
        #expect(try rowsToRead(in: node, limit: 0) == (limit > 0 ? 6400 : 0))
        #expect(node.store.metrics.indexFallbacks == ["omitted": limit > 0 ? 1 : 0, "memory": 0])
    }

    @Test(arguments: kinds)
    func `decoding reserves the memory that it takes`(kind: DerivedObject.Kind) async throws {
        let node = try node(readBytesMax: 0)
        try await flush(0..<2000, to: node)
        let memory = Budget.reservation()
        let contents = try #require(try stored(kind, in: node, memory: memory).first)
        #expect(contents.memoryBytes > 100_000)
        #expect(memory.bytes >= contents.memoryBytes)
    }

    @Test func `a scan reads the rows of a summary that would crowd its memory`() async throws {
        let node = try node(readBytesMax: 0)
        try await flush(0..<4000, to: node)
        #expect(try rowsToRead(in: node, limit: 0) == 0)
        #expect(node.store.metrics.indexFallbacks["memory"] == 0)
        #expect(try rowsToRead(in: node, limit: 1 << 20) == 8000)
        #expect(node.store.metrics.indexFallbacks["memory"] == 1)
    }

    @Test(arguments: [0, 1 << 20])
    func `a day has no error summary that is too large for the server`(limit: Int) {
        var part = ErrorSummary()
        part.streams = [Labels()]
        for number in 0..<1000 {
            let kind = ErrorSummary.Kind(stream: 0, fingerprint: number, version: 0, variant: 0)
            part.texts.append(OutcomeStore.word(number))
            part.entries.append((kind, first: day, last: day))
        }
        var builder = ErrorSummaryBuilder(readMemory: MemoryPool(limit: limit))
        builder.add(part)
        #expect(builder.finish()?.entries.count == (limit > 0 ? nil : 1000))
    }

    @Test func `a scan holds less than 100 bytes for a stream that has no copies`() async throws {
        let count = 20_000
        let node = try node(readBytesMax: 4 << 20)
        var entries = EntryColumns()
        entries.append(time: day, line: "line", metadata: [])
        let batches = (0..<count).map {
            StreamBatch(labels: Labels([Label("pod", "\($0)")]), entries: entries)
        }
        try await node.store.append(batches, tenant: "t")
        let pool = MemoryPool()
        try Budget.$current.withValue(Budget(pool: pool)) {
            let request = ScanRequest(matching: try LabelMatching([]), time: .all)
            let scan = try node.store.snapshot(tenant: "t").scan(request, ScanHints())
            let bytes = withExtendedLifetime(scan) { pool.usedBytes }
            #expect(scan.streams.count == count)
            #expect((32 * count..<100 * count).contains(bytes))
        }
    }

    @Test func `streams that log at the same time cost a service no memory`() {
        var presence = ServicePresence()
        for time in stride(from: day, to: day + hour, by: Int(OutcomeStore.second)) {
            presence.add(lines: 1, first: time, last: time, of: Labels())
        }
        #expect(presence.lines == 3600)
        #expect(presence.memoryBytes < 1024)
    }
}
