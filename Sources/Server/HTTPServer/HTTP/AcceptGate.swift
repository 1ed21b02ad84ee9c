import NIOCore

/// Stops accepting while the listener's sockets, those being rejected included, take all of their file descriptors. New connections wait in the
/// kernel's backlog meanwhile.
final class AcceptGate: ChannelDuplexHandler {
    typealias InboundIn = any Channel
    typealias OutboundIn = Never

    private let socketsMax: Int
    private var sockets = 0
    private var isReadPending = false

    init(socketsMax: Int) { self.socketsMax = socketsMax }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        sockets += 1
        let loopBound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        unwrapInboundIn(data).closeFuture.hop(to: context.eventLoop).whenComplete { _ in
            let (gate, context) = loopBound.value
            gate.sockets -= 1
            if gate.isReadPending { gate.read(context: context) }
        }
        context.fireChannelRead(data)
    }

    func read(context: ChannelHandlerContext) {
        isReadPending = sockets >= socketsMax
        if !isReadPending { context.read() }
    }

    func handlerRemoved(context: ChannelHandlerContext) { isReadPending = false }
}
