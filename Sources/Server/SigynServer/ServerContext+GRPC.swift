import HTTPServer
import Logging
import ServerConfig
import ServerSupport

extension ServerContext {
    /// The route that serves each gRPC method.
    private static let grpcRoutes = ["/opentelemetry.proto.collector.logs.v1.LogsService/Export": "/otlp/v1/logs"]

    /// Starts the listener for OTLP over gRPC, if it is enabled. It shares routes, certificate and limits with the HTTP listener.
    func startGRPCListener() async throws(ServerError) -> HTTPListener? {
        var settings = loaded.config.server
        guard settings.otlpGRPC, let colon = settings.listen.lastIndex(of: ":") else { return nil }
        let host = settings.listen[..<colon]
        settings.listen = "\(host):\(settings.otlpGRPCPort)"
        do {
            let listener = try HTTPListener(
                settings, tls: tls, grpcRoutes: Self.grpcRoutes, connections: connections, bounds: bounds, log: log,
                front: HTTPFront(answer: RouteTable(self).answer))
            let port = try await listener.start()
            log.info("listening for OTLP over gRPC", metadata: ["address": "\(host):\(port)"])
            return listener
        } catch { throw ServerError("OTLP over gRPC: " + "\(error)".replacing("--listen", with: "server.otlp_grpc_port")) }
    }
}
