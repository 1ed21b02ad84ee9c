import NIOCore
import NIOHTTP1

/// Ends a connection on which nothing happens for too long; when the server stops, behind the answers that are due.
final class IdleHandler: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    /// Tells a connection that the server stops.
    struct Stop: Sendable {}

    /// Nil: for ever.
    private let timeout: TimeAmount?
    private var answersDue = 0
    /// Complete responses that are still in the buffer.
    private var unsent = 0
    private var isReading = false
    private var isStopping = false
    private var lastActive = NIODeadline.now()
    private var look: Scheduled<Void>?

    init(timeout: TimeAmount?) {
        self.timeout = timeout
    }

    func handlerAdded(context: ChannelHandlerContext) {
        if context.channel.isActive { lookLater(context) }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        look?.cancel()
        look = nil
    }

    func channelActive(context: ChannelHandlerContext) {
        lookLater(context)
        context.fireChannelActive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        lastActive = .now()
        switch unwrapInboundIn(data) {
        case .head:
            isReading = true
            answersDue += 1
        case .body: break
        case .end: isReading = false
        }
        context.fireChannelRead(data)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard case .end = unwrapOutboundIn(data) else { return context.write(data, promise: promise) }
        answersDue -= 1
        unsent += 1
        lastActive = .now()
        // Closing discards what has not reached the socket yet.
        let written = promise ?? context.eventLoop.makePromise()
        written.futureResult.assumeIsolated().whenComplete { [self] _ in
            unsent -= 1
            closeIfDone(context)
        }
        context.write(data, promise: written)
        if answersDue == 0 { lookLater(context) }
    }

    private func closeIfDone(_ context: ChannelHandlerContext) {
        if isStopping && answersDue == 0 && unsent == 0 { context.close(promise: nil) }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event is Stop else { return context.fireUserInboundEventTriggered(event) }
        isStopping = true
        closeIfDone(context)
    }

    private func lookLater(_ context: ChannelHandlerContext) {
        guard let timeout, look == nil else { return }
        let left = lastActive + timeout - .now()
        look = context.eventLoop.assumeIsolated().scheduleTask(in: max(left, .milliseconds(1))) { [weak self] in
            guard let self else { return }
            look = nil
            // A long answer is nobody's fault: the time begins again behind it.
            if answersDue > 0 && !isReading { return }
            if NIODeadline.now() - lastActive >= timeout { context.close(promise: nil) } else { lookLater(context) }
        }
    }
}
