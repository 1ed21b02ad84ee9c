import Glibc
import Logging
import NIOCore
import NIOPosix
import ServerSupport
import Synchronization

/// The listening socket and the connections on it.
public final class HTTPListener: Sendable {
    private let address: ListenAddress
    private let connections: ConnectionChannel
    private let log: Logger
    private let running = Mutex<(socket: any Channel, task: Task<Void, Never>)?>(nil)

    /// - Parameters:
    ///   - grpcRoutes: makes it speak gRPC instead of HTTP/1.1. For each method, the route to which its message is posted.
    ///   - connections: nil counts for this listener alone.
    public init(
        _ config: ServerSettings, tls: ServerTLS? = nil, peerIdentity: (@Sendable () -> TLSIdentity?)? = nil,
        grpcRoutes: [String: String]? = nil, connections: ConnectionCounts? = nil, bounds: BoundMetrics = BoundMetrics(),
        log: Logger, front: HTTPFront
    ) throws {
        guard let address = ListenAddress(config.listen) else {
            throw ServerError("invalid server.listen \(config.listen): expected HOST:PORT")
        }
        self.address = address
        self.log = log
        let counts =
            connections ?? ConnectionCounts(limit: config.connectionsMax, byAddress: config.connectionsPerAddressMax)
        self.connections = ConnectionChannel(
            config: config, tls: tls, peerIdentity: peerIdentity, grpcRoutes: grpcRoutes, counts: counts, bounds: bounds, front: front,
            headerPool: HeaderMemory.pool(for: config))
    }

    /// Returns the port once connections are accepted.
    ///
    /// - Throws: ``ServerError`` when the address cannot be listened on.
    public func start() async throws(ServerError) -> Int {
        let server: NIOAsyncChannel<ConnectionChannel.Opened, Never>
        do {
            server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
                .serverChannelOption(.backlog, value: 1024)
                .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
                .serverChannelInitializer { [socketsMax = connections.counts.socketsMax] channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(AcceptGate(socketsMax: socketsMax))
                    }
                }
                .childChannelOption(.allowRemoteHalfClosure, value: true)
                .bind(to: socketAddress(), childChannelInitializer: connections.setUp)
        } catch { throw ServerError("cannot listen on \(address.host):\(address.port): \(Self.reason(error))") }
        let task = Task { await accept(server) }
        running.withLock { $0 = (server.channel, task) }
        return server.channel.localAddress?.port ?? 0
    }

    /// The resolver rejects `::` if no interface has an IPv6 address, as in Docker's default network.
    private func socketAddress() throws -> SocketAddress {
        let host = address.bindHost
        return try host == "::" ? SocketAddress(ipAddress: host, port: address.port) : .makeAddressResolvingHost(host, port: address.port)
    }

    /// Ends with the last connection.
    private func accept(_ server: NIOAsyncChannel<ConnectionChannel.Opened, Never>) async {
        await withDiscardingTaskGroup { group in
            do {
                try await server.executeThenClose { inbound in
                    for try await opened in inbound {
                        group.addTask(executorPreference: EventLoopExecutor.of(opened.channel.eventLoop)) {
                            await self.connections.serve(opened)
                        }
                    }
                }
            } catch  where !Task.isCancelled {
                log.error("cannot accept connections", metadata: ["error": "\(error)"])
            } catch {}
        }
    }

    private static func reason(_ error: any Error) -> String {
        switch error {
        case let error as IOError where error.errnoCode == EADDRINUSE:
            "the address is already in use; is another server running? Choose another with --listen"
        case let error as IOError where error.errnoCode == EACCES: "permission denied; ports below 1024 need root or CAP_NET_BIND_SERVICE"
        case let error as IOError where error.errnoCode == EADDRNOTAVAIL: "this machine has no such address"
        case let error as IOError: String(cString: strerror(error.errnoCode))
        default: "cannot resolve the host name"
        }
    }

    /// Lets go of everything at once: for a server that could not start.
    public func abandon() {
        let running = running.withLock { $0 }
        running?.socket.close(promise: nil)
        running?.task.cancel()
    }

    /// Accepts no more connections, closes idle ones, lets requests finish for so many seconds, then cuts them off.
    public func stop(seconds: Double) async {
        guard let (socket, task) = running.withLock({ $0 }) else { return }
        socket.close(promise: nil)
        connections.open.stop()
        let (ends, ended) = AsyncStream.makeStream(of: Bool.self)
        let wait = Task {
            await task.value
            ended.yield(true)
        }
        let patience = Task {
            try await Task.sleep(for: .seconds(seconds))
            log.warning("requests aborted after server.stop_timeout", metadata: ["seconds": "\(seconds)"])
            task.cancel()
            // A request that does not end even now must not hold up the flush.
            try await Task.sleep(for: .seconds(1))
            ended.yield(false)
        }
        for await _ in ends { break }
        wait.cancel()
        patience.cancel()
    }
}
