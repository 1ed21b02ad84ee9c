import LogModel
import NIOCore
import NIOHTTP1
import ServerSupport

/// Ends connections whose clients send or take too slowly, and says why while it still can: HTTP parts, behind the decoder.
final class ConnectionGuard: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    /// After a refusal what still comes is thrown away for so long, or the client would see a reset instead of the reason.
    private static let lingering = TimeAmount.seconds(1)

    private let config: ServerSettings
    private let tls: ServerTLS?
    private let bounds: BoundMetrics
    private let lookInterval: TimeAmount
    private var pace: ConnectionPace
    private var probe: ReadProbe?
    private var isLooking = false
    private var isOver = false
    private var headerMemory: HeaderMemory
    /// An event loop that is this late has not read meanwhile, as on a machine that swaps or is paused.
    private static let stallMin = TimeAmount.seconds(1)
    /// Of the request whose headers are incomplete.
    private var headerBytes = 0

    init(_ config: ServerSettings, tls: ServerTLS?, bounds: BoundMetrics, headerPool: MemoryPool) {
        headerMemory = HeaderMemory(pool: headerPool)
        self.config = config
        self.tls = tls
        self.bounds = bounds
        pace = ConnectionPace(ConnectionPace.Limits(config))
        lookInterval = .nanoseconds(pace.limits.checkInterval)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        probe = try? context.pipeline.syncOperations.handler(type: ReadProbe.self)
        // The guard and its probe live as long as the pipeline.
        let loopBound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        probe?.onBytes = { count in
            let (guarding, context) = loopBound.value
            guarding.received(count, context)
        }
    }

    private func received(_ count: Int, _ context: ChannelHandlerContext) {
        pace.bytesCame(now: ConnectionPace.now())
        keepLooking(context)
        // Only the earlier reads are known to be headers: this one may end in the body.
        guard pace.isReadingHeaders, reserveHeaders(headerBytes, context) else { return }
        headerBytes += count
    }

    /// Returns false if it has rejected the request.
    private func reserveHeaders(_ bytes: Int, _ context: ChannelHandlerContext) -> Bool {
        if headerMemory.grow(to: bytes) { return true }
        bounds.refused(.headerBytes)
        end(
            context, status: .tooManyRequests,
            "too many requests with over \(HeaderMemory.ordinaryBytes) bytes of URL and headers: retry, or send long queries as a form by POST\n"
        )
        return false
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        probe?.onBytes = nil
        probe = nil
        isOver = true
        headerMemory.removeAll()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if isOver { return }
        switch unwrapInboundIn(data) {
        case .head(let head):
            let bytes = head.headers.reduce(head.uri.utf8.count) { $0 + $1.name.utf8.count + $1.value.utf8.count }
            guard reserveHeaders(bytes, context) else { return }
            headerMemory.headersEnded()
            headerBytes = 0
            pace.headCame(now: ConnectionPace.now())
        case .body(let bytes): pace.bodyCame(bytes.readableBytes)
        case .end: pace.requestCame()
        }
        context.fireChannelRead(data)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        if isOver {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        var isEnd = false
        switch unwrapOutboundIn(data) {
        // 100 Continue is no answer yet.
        case .head(let head) where head.status.code < 200: return context.write(data, promise: promise)
        case .end:
            isEnd = true
            headerMemory.responseEnded()
        default: break
        }
        pace.wrote(isEnd: isEnd, now: ConnectionPace.now())
        let promise = promise ?? context.eventLoop.makePromise(of: Void.self)
        let loopBound = NIOLoopBound(self, eventLoop: context.eventLoop)
        promise.futureResult.whenComplete { _ in loopBound.value.pace.writeFinished(now: ConnectionPace.now()) }
        context.write(data, promise: promise)
        keepLooking(context)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if case TLSFailure.handshake = error { tls?.handshakeFailed() }
        // Nothing more is read, so that nothing is waited for.
        if error is HTTPParserError { pace.requestCame() }
        guard let error = error as? HTTPParserError, error == .headerOverflow else { return context.fireErrorCaught(error) }
        bounds.refused(.headerBytes)
        end(
            context, status: .requestHeaderFieldsTooLarge,
            "the request's URL and headers are larger than \(config.headerBytesMax) bytes (server.header_bytes_max): send long queries as a form by POST\n"
        )
    }

    private func keepLooking(_ context: ChannelHandlerContext) {
        if isLooking || isOver || !pace.isWatching { return }
        isLooking = true
        let loopBound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        let due = NIODeadline.now() + lookInterval
        context.eventLoop.scheduleTask(deadline: due) {
            let (guarding, context) = loopBound.value
            guarding.isLooking = false
            guarding.look(context, wasStalled: .now() - due > Self.stallMin)
        }
    }

    private func look(_ context: ChannelHandlerContext, wasStalled: Bool) {
        if isOver || !context.channel.isActive { return }
        switch pace.look(now: ConnectionPace.now(), isReading: !wasStalled && probe?.isReading ?? true) {
        case nil: keepLooking(context)
        case .head:
            bounds.refused(.headerTimeout)
            end(context, status: .requestTimeout, "timed out reading the request headers (server.header_timeout)\n")
        case .body:
            bounds.refused(.bodyRate)
            end(
                context, status: .requestTimeout,
                "the request body arrived at less than \(config.bodyRateMin) bytes per second (server.body_rate_min): send smaller batches\n"
            )
        case .answer:
            bounds.refused(.writeTimeout)
            isOver = true
            context.close(promise: nil)
        case .unreadBody:
            isOver = true
            context.close(promise: nil)
        }
    }

    /// Says why if nothing else is being said, then closes.
    private func end(_ context: ChannelHandlerContext, status: HTTPResponseStatus, _ text: String) {
        isOver = true
        probe?.isDiscarding = true
        guard !pace.answerBegan else { return context.close(promise: nil) }
        let headers: HTTPHeaders = ["Content-Type": Reply.plainText, "Content-Length": "\(text.utf8.count)", "Connection": "close"]
        context.write(wrapOutboundOut(.head(HTTPResponseHead(version: .http1_1, status: status, headers: headers))), promise: nil)
        context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(string: text)))), promise: nil)
        context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        context.close(mode: .output, promise: nil)
        let loopBound = NIOLoopBound(context, eventLoop: context.eventLoop)
        context.eventLoop.scheduleTask(in: Self.lingering) { loopBound.value.close(promise: nil) }
    }
}
