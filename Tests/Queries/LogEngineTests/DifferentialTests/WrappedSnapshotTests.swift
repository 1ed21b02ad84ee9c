import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import TestSupport
import Testing

@testable import LogStorage

/// A snapshot that looks into the rows of another one, written without a thought of what queries spare storage: rows with a word are gone.
private struct CensoredSnapshot: WholeRowSnapshot {
    let inner: any LogSnapshot
    let word: [UInt8]

    func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels] {
        try inner.streams(matching: matching, in: time)
    }

    func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        try inner.totals(matching: matching, in: time)
    }

    func scan(_ request: ScanRequest) throws(StorageError) -> any LogScan { Scan(inner: try inner.scan(request), word: word) }

    private struct Scan: UnindexedScan {
        let inner: any LogScan
        let word: [UInt8]

        var streams: StreamList { inner.streams }
        var units: [ScanUnit] { inner.units }

        func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
            try inner.read(unit, within: time, into: &batch, statistics: &statistics)
            batch.selection = (batch.selection ?? (0..<UInt32(batch.count)).map { $0 }).filter { row in
                !batch.lines[batch.lineRange(Int(row))].contains(word)
            }
        }
    }
}

struct WrappedSnapshotTests {
    @Test(arguments: [
        // Storage would bring the status only, no line at all, the newest rows only, or count without reading.
        ("sum by (status) (count_over_time({app=\"a\"} | json [1h]))", "{status=\"200\"} 80"),
        ("sum(count_over_time({app=\"a\"}[1h]))", "{} 80"),
        ("sum(count_over_time({app=\"a\"} |= \"msg\" [1h]))", "{} 80"),
        ("max(max_over_time({app=\"a\"} | json | unwrap status [1h]))", "{} 200"),
    ])
    func `who looks into rows gets whole ones`(query: String, expected: String) async throws {
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        var entries = EntryColumns()
        for row in 0..<100 {
            entries.append(time: Int64(row), line: row % 5 == 0 ? #"{"msg":"secret","status":500}"# : #"{"msg":"fine","status":200}"#)
        }
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let censored = CensoredSnapshot(inner: store.snapshot(tenant: "t"), word: Array("secret".utf8))
        guard case .metric(let metric) = try Query(parsing: query) else { throw UnexpectedCase() }
        let request = InstantQueryRequest(query: metric, time: 60_000_000_000)
        guard case .vector(let samples) = try await EngineHarness.engine().runInstant(request, over: censored).0 else {
            throw UnexpectedCase()
        }
        #expect(samples.map { "\($0.labels) \(EngineHarness.number($0.value))" } == [expected])
        let newest = LogQueryRequest(query: LogQuery(matchers: [Matcher("app", .equal, "a")]), time: .all, limit: 7)
        guard case .streams(let streams) = try await EngineHarness.engine().runLog(newest, over: censored).0 else { throw UnexpectedCase() }
        #expect(streams.flatMap(\.entries).map(\.time) == [99, 98, 97, 96, 94, 93, 92])
        try store.close()
    }
}
