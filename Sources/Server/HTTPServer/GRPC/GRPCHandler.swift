import GRPCWire
import NIOCore
import ServerSupport

/// Connects ``GRPCCalls`` to a socket: backpressure, timeouts and shutdown. Last in the pipeline.
final class GRPCHandler: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = Never
    typealias OutboundOut = ByteBuffer

    /// The event that brings a route's response to the event loop.
    struct Finished: Sendable {
        var stream: Int32
        var response: GRPCResponse
    }

    /// After the last frame, input is discarded for this long. Unread, it would turn the last responses into a TCP reset.
    private static let lingering = TimeAmount.seconds(1)
    /// NIO reads up to four buffers before any route runs.
    private static let unreadBuffersMax = 4
    private static let notHTTP2 = "this port serves OTLP over gRPC: send OTLP over HTTP to /otlp/v1/logs on the port of server.listen\n"

    private let calls: GRPCCalls
    private let config: ServerSettings
    private let tls: ServerTLS?
    private let bounds: BoundMetrics
    /// Covers the handshake, the preface and writes to the socket. Each call has a pace of its own.
    private var pace: ConnectionPace
    private var paceCheck: Scheduled<Void>?
    private var idleCheck: Scheduled<Void>?
    private var isPaused = false
    private var hasWritten = false
    private var isClosing = false

    init(_ calls: GRPCCalls, config: ServerSettings, tls: ServerTLS?, bounds: BoundMetrics) {
        self.calls = calls
        self.config = config
        self.tls = tls
        self.bounds = bounds
        pace = ConnectionPace(ConnectionPace.Limits(config))
    }

    func channelActive(context: ChannelHandlerContext) {
        pace.bytesCame(now: ConnectionPace.now())
        schedulePaceCheck(context)
        checkIdle(context)
        context.fireChannelActive()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        isClosing = true
        paceCheck?.cancel()
        idleCheck?.cancel()
        calls.closeAll()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if isClosing { return }
        do { try unwrapInboundIn(data).withUnsafeReadableBytes(calls.session.receive) } catch {
            if case HTTP2Session.Failure.notHTTP2 = error, !hasWritten { explainProtocol(context) }
        }
        if calls.session.hasPreface { pace.requestCame() }
        send(context)
    }

    /// An exporter for OTLP over HTTP that is pointed at this port would otherwise log only a closed connection.
    private func explainProtocol(_ context: ChannelHandlerContext) {
        let headers = "Content-Type: \(Reply.plainText)\r\nContent-Length: \(Self.notHTTP2.utf8.count)\r\nConnection: close\r\n"
        write(ByteBuffer(string: "HTTP/1.1 400 Bad Request\r\n\(headers)\r\n\(Self.notHTTP2)"), context)
    }

    /// Stops reading while routes, or the client, do not take what is buffered for them.
    func read(context: ChannelHandlerContext) {
        isPaused = !isClosing && (!context.channel.isWritable || calls.unreadBytes / Self.unreadBuffersMax > config.readBuffer)
        if !isPaused { context.read() }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if isPaused { read(context: context) }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        switch event {
        case let finished as Finished:
            calls.finish(finished.stream, with: finished.response)
            send(context)
        case is IdleHandler.Stop: goAway(context)
        case ChannelEvent.inputClosed: context.close(promise: nil)
        default: context.fireUserInboundEventTriggered(event)
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if case TLSFailure.handshake = error { tls?.handshakeFailed() }
        // The TLS handler closes after its alert.
        if !(error is TLSFailure) { context.close(promise: nil) }
    }

    /// Writes what the session has queued. Follows everything that changes the session.
    private func send(_ context: ChannelHandlerContext) {
        if isClosing { return }
        var frames = ByteBuffer()
        calls.session.send { frames.writeBytes($0) }
        if frames.readableBytes > 0 { write(frames, context) }
        if calls.session.isFinished { close(context) }
        if isPaused { read(context: context) }
        schedulePaceCheck(context)
    }

    private func write(_ bytes: ByteBuffer, _ context: ChannelHandlerContext) {
        hasWritten = true
        pace.wrote(isEnd: false, now: ConnectionPace.now())
        context.writeAndFlush(wrapOutboundOut(bytes)).assumeIsolated().whenComplete { [self] _ in
            pace.writeFinished(now: ConnectionPace.now())
        }
    }

    private func goAway(_ context: ChannelHandlerContext) {
        guard calls.session.hasPreface else { return context.close(promise: nil) }
        calls.session.goAway()
        send(context)
    }

    private func close(_ context: ChannelHandlerContext) {
        isClosing = true
        calls.closeAll()
        context.close(mode: .output, promise: nil)
        context.eventLoop.scheduleTask(in: Self.lingering) { [channel = context.channel] in channel.close(promise: nil) }
    }

    private func schedulePaceCheck(_ context: ChannelHandlerContext) {
        guard paceCheck == nil, !isClosing, pace.isWatching || !calls.isEmpty else { return }
        paceCheck = context.eventLoop.assumeIsolated().scheduleTask(in: .nanoseconds(pace.limits.checkInterval)) { [self] in
            paceCheck = nil
            checkPace(context)
        }
    }

    private func checkPace(_ context: ChannelHandlerContext) {
        if isClosing { return }
        let slowness = pace.look(now: ConnectionPace.now(), isReading: !isPaused)
        let exceeded: BoundMetrics.Bound? = slowness.map { $0 == .head ? .headerTimeout : .writeTimeout }
        if let bound = exceeded ?? calls.checkPace(isReading: !isPaused) {
            bounds.refused(bound)
            isClosing = true
            return context.close(promise: nil)
        }
        // Before the preface there may be no TLS keys, and nothing to send.
        if calls.session.hasPreface { send(context) } else { schedulePaceCheck(context) }
    }

    /// Pings do not keep a connection alive; only calls do.
    private func checkIdle(_ context: ChannelHandlerContext) {
        guard config.idleTimeout > 0, !isClosing else { return }
        let idle = calls.isEmpty ? ConnectionPace.now() - calls.idleSince : 0
        if idle >= config.idleTimeout { return goAway(context) }
        idleCheck = context.eventLoop.assumeIsolated().scheduleTask(in: .nanoseconds(config.idleTimeout - idle)) { [self] in
            checkIdle(context)
        }
    }
}
