import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LogScan
import LokiAPI
import TenantData
import WorkScheduling

/// What streams there are: their labels, and how much they hold.
enum LabelRoutes {
    static let all = [
        Route("/loki/api/v1/labels", [.get, .post], .query) { try await labels($0, .names) },
        Route("/loki/api/v1/label", [.get, .post], .query) { try await labels($0, .names) },
        Route("/api/prom/label", [.get, .post], .query) { try await labels($0, .names) },
        Route("/loki/api/v1/label/*/values", [.get, .post], .query) { try await labels($0, .values(of: $0.name)) },
        Route("/api/prom/label/*/values", [.get, .post], .query) { try await labels($0, .values(of: $0.name)) },
        Route("/loki/api/v1/series", [.get, .post], .query) { try await series($0) },
        Route("/api/prom/series", [.get, .post], .query) { try await series($0) },
        Route("/loki/api/v1/index/stats", [.get, .post], .query) { try await stats($0) },
    ]

    private static func labels(_ call: Call, _ scope: DistinctLabels.Scope) async throws -> Reply {
        let parameters = try LabelParameters(try call.form(), now: call.ready().clock.now())
        try call.scope.checkRequestedLength(of: parameters.range, now: call.ready().clock.now())
        var matching = try parameters.query.map { try Selector.matching($0) }
        if case .values(let name) = scope, InternalStream(rawValue: name) != nil {
            matching = try LabelMatching((matching?.matchers ?? []) + [Matcher(name, .notEqual, "")])
        }
        var found = DistinctLabels(scope)
        let demand = RowDemand(matching?.matchers ?? [], in: parameters.range.wholeDays, .streams)
        try await call.data(for: demand, in: parameters.range).snapshot.collectLabels(
            into: &found, matching: matching, in: parameters.range.wholeDays)
        return .pieces(MetadataResponses.labels(found.texts), warnings: call.warnings)
    }

    private static func series(_ call: Call) async throws -> Reply {
        let parameters = try SeriesParameters(try call.form(), now: call.ready().clock.now())
        try call.scope.checkRequestedLength(of: parameters.range, now: call.ready().clock.now())
        // Compiled again one at a time below: a form may hold thousands.
        var demand = RowDemand([], in: parameters.range, .streams)
        var internalKinds = Set<InternalStream>()
        for (number, selector) in parameters.selectors.enumerated() {
            try Budget.check()
            let selection = RowDemand.Selection(try Selector.matching(selector).matchers)
            if parameters.selectors.count <= 16 { demand.selections = demand.selections.prefix(number) + [selection] }
            internalKinds.formUnion(InternalStream.selected(by: selection.matchers))
        }
        if parameters.selectors.count > 16 {
            demand.selections += internalKinds.map { RowDemand.Selection([Matcher($0.label, .notEqual, "")]) }
        }
        let snapshot = try await call.data(for: demand, in: parameters.range).snapshot
        guard parameters.selectors.count > 1 else {
            let matching = try parameters.selectors.first.map { try Selector.matching($0) }
            return .pieces(
                MetadataResponses.series(try snapshot.streams(matching: matching, in: parameters.range)), warnings: call.warnings)
        }
        var found = DistinctStreams()
        for selector in parameters.selectors {
            let before = call.work.budget.memory.bytes
            let streams = try snapshot.streams(matching: try Selector.matching(selector), in: parameters.range)
            let reserved = call.work.budget.memory.bytes - before
            for labels in streams { try found.insert(labels) }
            call.work.budget.memory.release(reserved)
        }
        return .pieces(MetadataResponses.series(found.streams), warnings: call.warnings)
    }

    private static func stats(_ call: Call) async throws -> Reply {
        let parameters = try IndexStatsParameters(try call.form(), now: call.ready().clock.now())
        try call.scope.checkRequestedLength(of: parameters.range, now: call.ready().clock.now())
        let matching = try Selector.matching(parameters.query)
        let data = try await call.data(for: RowDemand(matching.matchers, in: parameters.range, .lengths), in: parameters.range)
        let totals = try data.snapshot.totals(matching: matching, in: parameters.range)
        return .json(
            MetadataResponses.indexStats(streams: totals.streams, chunks: totals.chunks, bytes: totals.bytes, entries: totals.entries))
    }
}
