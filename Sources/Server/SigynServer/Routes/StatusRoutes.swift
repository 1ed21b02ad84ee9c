import BuildInfo
import HTTPServer
import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import Ruler
import ServerConfig
import ServerSupport
import StoreAdmin
import TenantData
import WorkScheduling

/// What operators and Grafana ask about the server itself.
enum StatusRoutes {
    static let all = [
        Route("/ready", [.get, .head], .status, .always, needs: .ready, ready),
        Route("/metrics", [.get], .status, .always, needs: .metrics, metrics),
        Route("/config", [.get], .status, .always, config),
        Route("/loki/api/v1/status/buildinfo", [.get], .status, .always, needs: .credential, buildInfo),
        Route("/flush", [.post], .admin, .open, flush),
        Route("/services", [.get], .status, .always, services),
        Route("/log_level", [.get, .post], .status, .always, logLevel),
    ]

    /// What runs, in the form of Loki's page.
    private static func services(_ call: Call) -> Reply {
        let store =
            switch call.server.phase {
            case .starting: "Starting"
            case .ready: "Running"
            case .stopping: "Stopping"
            }
        return .text("server => Running\n" + ["store", "querier", "deletes"].map { "\($0) => \(store)\n" }.joined())
    }

    /// Shows, or with POST sets, the least grave of the log lines that are written; until the next start.
    private static func logLevel(_ call: Call) throws -> Reply {
        let threshold = call.server.threshold
        guard call.request.method == .post else {
            return Reply(.ok, contentType: Reply.json, body: .bytes(StatusResponses.logLevel("\(threshold.level)")))
        }
        let name = try call.form()["log_level"] ?? ""
        guard let level = LogThreshold.level(named: name) else {
            return .json(StatusResponses.logLevelRefused(name), .badRequest)
        }
        threshold.level = level
        return .json(StatusResponses.logLevelSet(name))
    }

    private static func ready(_ call: Call) -> Reply {
        if let reason = call.server.notReadyReason { return Reply(APIError(503, reason + "\n")) }
        return .text("ready\n")
    }

    private static func metrics(_ call: Call) async -> Reply {
        let storage = call.server.loaded.config.storage
        let disk = await Blocking.runDedicated { () throws(Never) in DiskMetrics(directory: storage.directory) }.get()
        var page = MetricsPage()
        page.family("sigyn_build_info", .gauge, "Always 1, with the server version as a label.")
        page.sample("sigyn_build_info", 1, ["version": SigynVersion.number])
        page.gauge("sigyn_ready", "1 if the server is ready.", call.server.notReadyReason == nil ? 1 : 0)
        page.gauge("sigyn_passive", "1 if the store is a passive copy of a backup.", call.services?.isPassive == true ? 1 : 0)
        call.server.metrics.write(to: &page)
        call.server.tenants.write(to: &page)
        call.server.reloadStatus.write(to: &page)
        call.server.bounds.write(to: &page)
        page.gauge("sigyn_connections", "Open client connections.", Double(call.server.connections.open))
        call.server.memory.write(to: &page)
        call.server.access.write(to: &page)
        call.server.audit.write(to: &page)
        if let usage = call.services?.usage {
            call.server.tenantMetrics.write(to: &page, for: call.scope, usage: usage, limits: call.server.tenants)
        }
        call.server.tls?.write(to: &page)
        call.server.scheduler.write(to: &page)
        call.services?.writeQueries(to: &page)
        call.services?.ruler.write(to: &page, showsTenant: call.scope.identity.tenants.contains)
        call.services?.senders.write(to: &page)
        call.services?.store.metrics.write(to: &page)
        call.services?.backups.write(to: &page)
        call.services?.deletes.write(to: &page)
        call.services?.destruction.write(to: &page)
        if let services = call.services { Cluster.write(services.cluster, services.store, to: &page) }
        page.gauge("sigyn_heads_waiting_max", "storage.heads_waiting_max, at which backpressure begins.", Double(storage.headsWaitingMax))
        disk?.write(to: &page, reserveBytes: storage.diskReserve)
        StandardErrorLog.write(to: &page)
        ProcessMetrics.write(to: &page)
        return Reply(.ok, contentType: "text/plain; version=0.0.4; charset=utf-8", body: .bytes(Array(page.text.utf8)))
    }

    private static func config(_ call: Call) throws -> Reply {
        let form = try call.form()
        switch form["mode"] {
        case "defaults": return .text(LoadedConfig.defaults.yaml())
        case "diff": return .text(call.server.reloadStatus.settings.yaml(onlyChanged: true))
        default: return .text(call.server.reloadStatus.settings.yaml())
        }
    }

    private static func buildInfo(_ call: Call) -> Reply {
        Reply(
            .ok, contentType: MetadataResponses.buildInfoContentType,
            body: .bytes(MetadataResponses.buildInfo(version: SigynVersion.loki, revision: "sigyn-" + SigynVersion.number)))
    }

    private static func flush(_ call: Call) async throws -> Reply {
        try await call.ready().flush()
        return Reply(.noContent)
    }
}
