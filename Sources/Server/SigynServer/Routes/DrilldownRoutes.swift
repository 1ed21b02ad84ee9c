import APIParameters
import BuildInfo
import HTTPServer
import HTTPTypes
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import ServerConfig
import SigynAPI
import TenantData
import WorkScheduling

/// What Grafana's log explorer asks: which labels and fields there are, what lines look like, and what it may ask.
enum DrilldownRoutes {
    static let all = [
        Route("/loki/api/v1/detected_labels", [.get, .post], .query) { try await labels($0) },
        Route("/loki/api/v1/detected_fields", [.get, .post], .query) { try await fields($0) },
        Route("/loki/api/v1/detected_field/*/values", [.get, .post], .query) { try await values($0) },
        Route("/loki/api/v1/patterns", [.get, .post], .query) { try await patterns($0) },
        Route("/loki/api/v1/compare", [.get, .post], .query) { try await compare($0) },
        Route("/loki/api/v1/drilldown-limits", [.get], .status) { limits($0) },
        Route("/config/tenant/v1/limits", [.get], .status) { call in .text(try call.tenantLimits().yaml()) },
    ]

    private static func labels(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        let parameters = try DetectedLabelsParameters(try call.form(), now: services.clock.now())
        try call.scope.checkRequestedLength(of: parameters.range, now: services.clock.now())
        let matchers = try Selector.anyMatchers(parameters.query ?? "{}")
        let matching: LabelMatching
        do throws(RegexError) { matching = try LabelMatching(matchers) } catch { throw APIError(400, "parse error : \(error.description)") }
        let demand = RowDemand(matchers, in: parameters.range.wholeDays, .streams)
        let snapshot = try await call.data(for: demand, in: parameters.range, isLabelled: false).snapshot
        var found = DistinctLabels(.pairs)
        try snapshot.collectLabels(into: &found, matching: matching, in: parameters.range.wholeDays)
        return .json(DrilldownResponses.labels(try DetectedLabels.of(found.texts)))
    }

    private static func fields(_ call: Call) async throws -> Reply {
        let (found, limit) = try await detected(call)
        let shown = found.prefix(limit).map { field in
            DrilldownResponses.Field(
                label: field.name, type: field.type.rawValue, cardinality: field.values.count, parsers: field.parsers,
                jsonPath: field.jsonPath)
        }
        return .json(DrilldownResponses.fields(shown, limit: limit))
    }

    private static func values(_ call: Call) async throws -> Reply {
        let (found, limit) = try await detected(call)
        let values = found.first { Labels.bytesEqual($0.name, call.name) }?.values ?? []
        return .json(DrilldownResponses.values(Array(values.prefix(limit)), limit: limit))
    }

    private static func detected(_ call: Call) async throws -> (fields: [DetectedField], limit: Int) {
        let services = try call.ready()
        let parameters = try DetectedFieldsParameters(try call.form(), now: services.clock.now())
        let source = call.source(in: parameters.range, isLabelled: false)
        return (try await call.queries().fields(parameters, plain: call.isPlain, over: source, in: call.work), parameters.limit)
    }

    /// - Parameter acceptsStages: Loki's route takes only a selector.
    static func patterns(_ call: Call, acceptsStages: Bool = false) async throws -> Reply {
        let services = try call.ready()
        let parameters = try PatternParameters(try call.form(), now: services.clock.now())
        let text = parameters.query
        let query = acceptsStages ? try QueryService.logQuery(text) : LogQuery(matchers: try Selector.matchers(text))
        let queries = try call.queries()
        let lines = try queries.checkScan(
            query, text: text, in: parameters.range, plain: call.isPlain, origin: acceptsStages ? .request : .index)
        let source = call.source(in: parameters.range, isLabelled: false)
        let usesHeadlines = try acceptsStages && call.form()["headlines"] == "true"
        let found = try await queries.patterns(of: lines, step: parameters.step, over: source, in: call.work) {
            $0.usesHeadlines = usesHeadlines
        }
        let patterns = found.series.map {
            DrilldownResponses.Pattern(
                text: $0.pattern, level: $0.level, times: $0.times, counts: $0.counts, exclusions: $0.exclusions, stages: $0.stages)
        }
        return .json(
            DrilldownResponses.patterns(
                patterns, extent: acceptsStages || found.sampledLines != nil ? (found.total, found.sampledLines) : nil))
    }

    private static func compare(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        let parameters = try CompareParameters(try call.form(), now: services.clock.now())
        let (range, base) = (parameters.range, parameters.baseRange)
        let source = call.source(in: TimeRange(start: min(range.start, base.start), end: max(range.end, base.end)), isLabelled: false)
        let found = try await call.queries().changes(parameters, plain: call.isPlain, over: source, in: call.work)
        return .json(try ChangeReport(found).json())
    }

    private static func limits(_ call: Call) -> Reply {
        // Of several tenants the strictest limits, and the first one's rules for what is stored.
        let tenant = call.server.tenants.limits(of: call.tenants[0])
        let limits = call.scope.limits
        var shown = DrilldownResponses.Limits()
        shown.discoverLogLevels = limits.push.discoverLogLevels
        shown.discoverServiceName = limits.push.discoverServiceName
        shown.maxEntriesLimitPerQuery = limits.maxEntriesLimitPerQuery
        shown.maxLineSizeTruncate = limits.push.maxLineSizeTruncate || limits.push.cutsLines
        shown.maxQueryBytesRead = "\(limits.maxQueryBytesRead)B"
        shown.maxQueryLength = DurationText.prometheus(limits.maxQueryLength)
        shown.maxQueryLookback = DurationText.prometheus(limits.maxQueryLookback)
        shown.maxQueryRange = DurationText.prometheus(limits.maxQueryRange)
        shown.maxQuerySeries = limits.maxQuerySeries
        shown.queryTimeout = DurationText.prometheus(limits.queryTimeout)
        shown.retentionPeriod = DurationText.prometheus(tenant.config.retention.period)
        shown.indexedAttributes = tenant.otlp.indexedResourceAttributes
        shown.volumeEnabled = limits.volumeEnabled
        shown.volumeMaxSeries = limits.volumeMaxSeries
        return Reply(
            .ok, contentType: MetadataResponses.buildInfoContentType,
            body: .bytes(DrilldownResponses.limits(shown, version: SigynVersion.loki)))
    }
}
