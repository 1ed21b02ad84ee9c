import NIOCore

/// Adds TLS to a connection whose first byte begins a handshake. Plain HTTP comes from local clients.
final class TLSDetector: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private static let handshake: UInt8 = 22

    private let identity: @Sendable () -> TLSIdentity?
    private let connection: Connection

    /// - Parameter identity: nil while the node is starting.
    init(_ connection: Connection, identity: @escaping @Sendable () -> TLSIdentity?) {
        (self.connection, self.identity) = (connection, identity)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let first = unwrapInboundIn(data).readableBytesView.first else { return }
        let pipeline = context.pipeline.syncOperations
        if first == Self.handshake {
            do {
                guard let identity = identity() else { throw TLSFailure.handshake }
                try pipeline.addHandler(TLSHandler(identity), position: .after(self))
            } catch { return context.close(promise: nil) }
            connection.markEncrypted()
        }
        context.fireChannelRead(data)
        pipeline.removeHandler(context: context, promise: nil)
    }
}
