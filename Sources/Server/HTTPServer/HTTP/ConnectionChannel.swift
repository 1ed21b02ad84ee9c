import HTTPTypes
import LogModel
import NIOCore
import NIOHTTP1
import ServerSupport
import Synchronization

/// HTTP/1.1 with large reads, over TLS where there is a certificate, and with a ``Connection`` for the requests on it.
struct ConnectionChannel: Sendable {
    final class Opened: Sendable {
        typealias HTTP = NIOAsyncChannel<HTTPServerRequestPart, HTTPServerResponsePart>

        let connection: Connection
        let channel: any Channel
        /// Set on a gRPC listener.
        let calls: AsyncStream<GRPCCalls.Request>?
        private let http: Mutex<HTTP?>

        /// - Parameter http: nil for gRPC, and for one connection too many, which has been told so.
        init(http: HTTP?, calls: AsyncStream<GRPCCalls.Request>? = nil, connection: Connection, channel: any Channel) {
            (self.connection, self.channel) = (connection, channel)
            self.calls = calls
            self.http = Mutex(http)
        }

        func takeHTTP() -> HTTP? { http.withLock { $0.take() } }

        /// A listener that closes drops the connections that it has just accepted, and NIO traps on a writer that is not finished.
        deinit { if let http = takeHTTP() { Task { try await http.executeThenClose { _, _ in } } } }
    }

    let config: ServerSettings
    /// Nil: plain HTTP.
    let tls: ServerTLS?
    /// Set for the cluster's listener, which speaks both.
    var peerIdentity: (@Sendable () -> TLSIdentity?)?
    /// Set for a listener that speaks gRPC instead of HTTP/1.1.
    var grpcRoutes: [String: String]?
    let counts: ConnectionCounts
    let bounds: BoundMetrics
    let front: HTTPFront
    let headerPool: MemoryPool
    let open = OpenConnections()

    /// On the event loop of a connection that was just taken.
    func setUp(_ channel: any Channel) -> EventLoopFuture<Opened> {
        let address = channel.remoteAddress?.ipAddress ?? ""
        let connection = Connection(address: address)
        switch counts.open(address) {
        case .taken: channel.closeFuture.whenComplete { [counts] _ in counts.close(address) }
        case .tooMany: return refuse(channel, connection, .connections)
        case .tooManyOfAddress: return refuse(channel, connection, .connectionsByAddress)
        }
        open.add(channel)
        return channel.eventLoop.makeCompletedFuture {
            // NIO's own 64 KiB would take about twice the CPU for a push of 1 MiB.
            try channel.syncOptions?.setOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(
                    minimum: 4096, initial: min(65_536, config.readBuffer), maximum: config.readBuffer))
            try channel.syncOptions?.setOption(.tcpOption(.tcp_nodelay), value: 1)
            if let grpcRoutes {
                return Opened(http: nil, calls: try setUpGRPC(channel, routes: grpcRoutes), connection: connection, channel: channel)
            }
            let pipeline = channel.pipeline.syncOperations
            let isLocal = address.hasPrefix("127.") || address == channel.localAddress?.ipAddress
            if let tls, tls.isOptionalLocally, isLocal {
                try pipeline.addHandler(TLSDetector(connection) { tls.identity })
            } else if let tls {
                try pipeline.addHandler(TLSHandler(tls.identity))
            }
            if let peerIdentity { try pipeline.addHandler(TLSDetector(connection, identity: peerIdentity)) }
            try pipeline.addHandler(ReadProbe(hasHandshake: tls != nil))
            try pipeline.addHandler(ClientGoneHandler(connection))
            var limits = NIOHTTPDecoderLimitConfiguration()
            limits.maxHeaderFieldSize = config.headerBytesMax
            limits.maxHeaderListSize = config.headerBytesMax
            // Requests behind one another wait in the async channel; fields are made by HTTPTypes, which checks them.
            try pipeline.configureHTTPServerPipeline(
                withPipeliningAssistance: false, withErrorHandling: false, withOutboundHeaderValidation: false,
                withEncoderConfiguration: .init(), withDecoderLimitConfiguration: limits)
            try pipeline.addHandler(ConnectionEndHandler())
            try pipeline.addHandler(ConnectionGuard(config, tls: tls, bounds: bounds, headerPool: headerPool))
            try pipeline.addHandler(IdleHandler(timeout: config.idleTimeout == 0 ? nil : .nanoseconds(config.idleTimeout)))
            let http = try NIOAsyncChannel<HTTPServerRequestPart, HTTPServerResponsePart>(
                wrappingChannelSynchronously: channel, configuration: .init(isOutboundHalfClosureEnabled: true))
            return Opened(http: http, connection: connection, channel: channel)
        }
    }

    /// Answers the requests of a connection, until it is closed.
    func serve(_ opened: Opened) async {
        if let calls = opened.calls {
            return await Connection.$current.withValue(opened.connection) { await serveGRPC(calls, on: opened.channel) }
        }
        guard let http = opened.takeHTTP() else {
            try? await opened.channel.closeFuture.get()
            return
        }
        await Connection.$current.withValue(opened.connection) {
            await withTaskCancellationHandler {
                // What breaks here is the connection, and the client knows.
                try? await http.executeThenClose { inbound, outbound in
                    try await answer(RequestParts(inbound.makeAsyncIterator()), AnswerWriter(outbound), opened.channel)
                    outbound.finish()
                    try await opened.channel.closeFuture.get()
                }
            } onCancel: {
                opened.channel.close(mode: .input, promise: nil)
            }
        }
    }

    private func answer(_ parts: RequestParts, _ writer: AnswerWriter, _ channel: any Channel) async throws {
        do {
            while let head = try await parts.nextHead() {
                guard let request = HTTPRequest(head) else { throw HTTPParserError.invalidMethod }
                let goesOn = try await front.respond(to: request, body: RequestBody(parts), writer: writer, channel: channel)
                if !goesOn {
                    // What the client sends all the same is discarded for a second; unread, it would turn the response into a reset.
                    channel.close(mode: .output, promise: nil)
                    channel.eventLoop.scheduleTask(in: .seconds(1)) { channel.close(promise: nil) }
                    while try await parts.nextOfBody() != nil {}
                }
                if !goesOn || request.headerFields[.connection] == "close" { return }
            }
        } catch is HTTPParserError {
            try await writer.write(.init(status: .badRequest, headerFields: [.connection: "close", .contentLength: "0"]))
        }
    }

    /// Without a word over TLS or HTTP/2: the handshake alone would cost more than the request.
    private func refuse(_ channel: any Channel, _ connection: Connection, _ bound: BoundMetrics.Bound) -> EventLoopFuture<Opened> {
        bounds.refused(bound)
        // A connection that is told why holds its descriptor for another second.
        let isTold = tls == nil && grpcRoutes == nil && counts.beginRejection()
        if isTold { channel.closeFuture.whenComplete { [counts] _ in counts.endRejection() } }
        let setting =
            bound.rawValue + (bound == .connections && counts.isLimitedByOpenFiles ? ", lowered to fit the limit of open files" : "")
        return channel.eventLoop.makeCompletedFuture {
            try channel.pipeline.syncOperations.addHandler(TooManyHandler(setting: setting, speaksPlainly: isTold))
            return Opened(http: nil, connection: connection, channel: channel)
        }
    }
}

/// Tells the ``Connection`` when the client hangs up. As in Go's server, a client that closes only its own side counts as gone:
/// from here the two look the same until the answer is written. First in the pipeline: a websocket goes right behind it.
final class ClientGoneHandler: ChannelInboundHandler {
    typealias InboundIn = NIOAny

    private let connection: Connection

    init(_ connection: Connection) {
        self.connection = connection
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let event = event as? ChannelEvent, event == .inputClosed { connection.closed() }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        connection.closed()
        context.fireChannelInactive()
    }
}
