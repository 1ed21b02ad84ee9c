import APIParameters
import LogAnalysis
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSegments
import LogSnapshots
import LogStorage
import LokiAPI
import TestSupport

extension FuzzTarget {
    /// A query, a line of URL parameters, then entries (``FuzzEntries``), through push, head, flush, merge, both evaluators and the
    /// response. The results are the same wherever the entries are stored, with and without optimizations.
    ///
    /// Besides those of the query routes, the parameters are `push=json`, `encoding=rows|columns`, `rows` (per block), `cut` (the number
    /// of entries in the first push; without it the pushes alternate) and `categorize`.
    static let storeQuery = FuzzTarget(name: "store-query", lengthMax: 2048) { input in
        let (queryLine, rest) = firstLine(input)
        let (parameters, lines) = firstLine(rest)
        let text = String(decoding: queryLine, as: UTF8.self)
        guard let query = try? Query(parsing: text), let form = try? FormValues(query: nil, body: parameters),
            let range = try? RangeQueryParameters(form, now: FuzzEntries.now),
            let instant = try? InstantQueryParameters(form, now: FuzzEntries.now)
        else { return nil }
        let run = StoreQueryRun(query: query, form: form, range: range, instant: form["time"] == nil ? nil : instant.time)
        return FuzzEngine.wait {
            do { return try await run.objection(FuzzEntries.read(lines)) } catch { return "\(error)" }
        }
    }
}

private struct StoreQueryRun: Sendable {
    let query: Query
    let form: FormValues
    let range: RangeQueryParameters
    let instant: Timestamp?

    private struct InvalidResponse: Error {
        var reason: String
    }

    func objection(_ entries: [FuzzEntries.Entry]) async throws -> String? {
        let cut = form["cut"].flatMap { Int($0) }
        let pushes = [true, false].map { isFirst in
            let rows = entries.indices.filter { row in (cut.map { row < $0 } ?? (row % 2 == 0)) == isFirst }
            return FuzzEntries.pushed(rows.map { entries[$0] }, asJSON: form["push"] == "json")
        }
        let (folder, catalog) = (TemporaryFolder("sigyn-fuzz"), MemoryCatalog())
        defer { withExtendedLifetime(folder) {} }
        var results: [(name: String, values: [String])] = []

        let store = try open(folder, catalog, merges: false)
        do {
            defer { try? store.close() }
            // The result cache stores a query when it comes for the second time, and serves it from the third.
            let engine = FuzzEngine.engine(parts: KeptParts(bytesMax: 1 << 20))
            try await store.append(pushes[0], tenant: "segments")
            try await store.flush()
            _ = try await values(engine, store.snapshot(tenant: "segments"))
            try await store.append(pushes[1], tenant: "segments")
            for push in pushes { try await store.append(push, tenant: "head") }
            results.append(("head, plain", try await values(engine, store.snapshot(tenant: "head"), plain: true)))
            results.append(("head", try await values(engine, store.snapshot(tenant: "head"))))
            results.append(("segment and head", try await values(engine, store.snapshot(tenant: "segments"))))
            try await store.flush()
            results.append(("segments", try await values(engine, store.snapshot(tenant: "segments"))))
        }

        let merged = try open(folder, catalog, merges: true)
        try merged.mergeNow()
        try merged.close()
        if merged.metrics.mergeFailures > 0 { return "a merge failed" }
        let (engine, snapshot) = (FuzzEngine.engine(), merged.snapshot(tenant: "segments"))
        results.append(("merged", try await values(engine, snapshot)))
        results.append(("merged, plain", try await values(engine, snapshot, plain: true)))
        await explore(engine, snapshot)

        // The order of entries with equal timestamps depends on where they are stored.
        guard isDeterministic, Set(entries.map(\.time)).count == entries.count else { return nil }
        for (name, values) in results {
            for (expected, found) in zip(results[0].values, values) where expected != found {
                return "\(results[0].name): \(expected.prefix(2000))\n\(name): \(found.prefix(2000))"
            }
        }
        return nil
    }

    /// False for queries that read the clock, or whose floating-point result depends on the order of additions.
    private var isDeterministic: Bool {
        let text = query.description
        if text.contains("now") || text.contains("date") || text.contains("std") { return false }
        return !(text.contains("unwrap") && ["sum", "avg", "rate"].contains { text.contains($0) })
    }

    private func open(_ folder: TemporaryFolder, _ catalog: MemoryCatalog, merges: Bool) throws -> LogStore {
        var options = StorageOptions()
        options.walSync = .off
        options.diskReserveBytes = 0
        options.mergeSegmentsMin = merges ? 2 : .max
        options.segments.blockEncoding = form["encoding"] == "rows" ? .rows : form["encoding"] == "columns" ? .columns : .smaller
        if let rows = form["rows"].flatMap({ Int($0) }), (8...4096).contains(rows) { options.segments.blockRowsMax = rows }
        return try LogStore.open(
            directory: folder.path, catalog: { catalog }, options: options, clock: WallClock { FuzzEntries.now }, report: { _ in })
    }

    /// Returns the result of the query, and for a log query also its volume and detected fields.
    private func values(_ engine: QueryEngine, _ snapshot: any LogSnapshot, plain: Bool = false) async throws -> [String] {
        switch query {
        case .metric(let metric):
            if let instant {
                let request = InstantQueryRequest(query: metric, time: instant, plain: plain)
                return [try await text { try await engine.runInstant(request, over: snapshot) }]
            }
            let request = MetricQueryRequest(query: metric, start: range.start, end: range.end, step: range.step, plain: plain)
            return [try await text { try await engine.run(QueryPlan(request), over: snapshot) }]
        case .log(let log):
            let request = LogQueryRequest(
                query: log, time: range.range, limit: range.limit, direction: range.direction == .forward ? .forward : .backward,
                interval: range.interval, categorizeLabels: form["categorize"] != nil, plain: plain)
            let volume = VolumeRequest(matchers: log.matchers, time: range.range, step: range.step, limit: range.limit, plain: plain)
            let fields = FieldRequest(query: log, time: range.range, lineLimit: min(range.limit, 8), plain: plain)
            return [
                try await text { try await engine.runLog(request, over: snapshot) },
                try await text { try await engine.runVolume(volume, over: snapshot) },
                (try? await engine.detectFields(fields, over: snapshot).0)?.map { "\($0.name) \($0.type) \($0.values)" }.joined() ?? "",
            ]
        }
    }

    /// Runs the routes whose results are sampled, and so may depend on the blocks.
    private func explore(_ engine: QueryEngine, _ snapshot: any LogSnapshot) async {
        guard case .log(let log) = query, let compared = try? CompareParameters(form, now: FuzzEntries.now) else { return }
        _ = try? await engine.minePatterns(PatternRequest(query: log, time: range.range, step: range.step), over: snapshot)
        guard form["base_start"] != nil else { return }
        let request = ChangeRequest(lines: .init(query: log, time: compared.range), base: .init(query: log, time: compared.baseRange))
        _ = try? await engine.findChanges(request, over: snapshot)
    }

    /// Returns the response without statistics, or the kind of the error: which entry an error names depends on the order of the scan.
    private func text(_ run: () async throws -> (QueryResult, QueryStatistics)) async throws -> String {
        var result: QueryResult
        do { result = try await run().0 } catch let error as QueryError where error.kind != .storage { return "\(error.kind)" }
        // Rounding hides the last bits of sums over series, which depend on the order of the series.
        func rounded(_ value: Double) -> Double { Double(Float(value)) + 0 }
        switch result {
        case .vector(let samples):
            result = .vector(samples.map { ResultSample(labels: $0.labels, time: $0.time, value: rounded($0.value)) })
        case .matrix(let series):
            result = .matrix(series.map { ResultSeries(labels: $0.labels, times: $0.times, values: $0.values.map(rounded)) })
        case .streams, .scalar: break
        }
        let flags = EncodingFlags(form["categorize"].map { _ in "categorize-labels" })
        let body = QueryResponse(result, statistics: QueryStatistics(), encodingFlags: flags, pieceBytes: 1024).bytes()
        var reader = JSONReader(body)
        do { try reader.skip() } catch { throw InvalidResponse(reason: "\(error)") }
        return String(decoding: body, as: UTF8.self)
    }
}
