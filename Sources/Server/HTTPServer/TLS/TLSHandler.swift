import NIOCore

/// Why the TLS of a connection failed.
enum TLSFailure: Error {
    /// Before both sides had agreed.
    case handshake
    /// Afterwards: bytes that are no records, or altered ones.
    case session
}

/// Speaks TLS with the client and plain bytes with the handlers behind it. First in the pipeline.
final class TLSHandler: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private typealias Unsent = (bytes: ByteBuffer, promise: EventLoopPromise<Void>?)

    /// What one record holds at most.
    private static let recordMax = 16 << 10
    /// So much is sealed or opened at once: libssl keeps room for the most it ever held, for each connection.
    private static let pieceMax = 2 * recordMax
    /// A client that does not take the last bytes for so long does not get them.
    private static let lastWordsMax = TimeAmount.seconds(5)

    private let session: TLSSession
    /// Plain bytes; those behind the mark are not flushed yet.
    private var unsent = MarkedCircularBuffer<Unsent>(initialCapacity: 4)
    /// The client says nothing more that would be heard.
    private var inputIsOver = false
    private var isClosing = false

    /// - Throws: when there is no memory for another connection.
    init(_ identity: TLSIdentity, requiresHTTP2: Bool = false) throws {
        guard let session = TLSSession(identity), !requiresHTTP2 || session.requireHTTP2() else { throw TLSFailure.handshake }
        self.session = session
    }

    func handlerRemoved(context: ChannelHandlerContext) { failUnsent() }

    func channelInactive(context: ChannelHandlerContext) {
        if !session.isAgreed && !isClosing { context.fireErrorCaught(TLSFailure.handshake) }
        failUnsent()
        context.fireChannelInactive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if inputIsOver { return }
        var sealed = unwrapInboundIn(data)
        // Room for what came, for what had come of a record before, and for a last record that is not there.
        var plain = context.channel.allocator.buffer(capacity: sealed.readableBytes + 2 * Self.recordMax)
        var outcome = TLSSession.Outcome.waits
        while outcome == .waits, let piece = sealed.readSlice(length: min(sealed.readableBytes, Self.pieceMax)), piece.readableBytes > 0 {
            outcome = piece.withUnsafeReadableBytes { session.feed($0) } ? open(into: &plain) : .failed
        }
        // Answers to the handshake, and what had to wait for its end.
        if session.sealedCount > 0 { context.writeAndFlush(wrapOutboundOut(takeSealed(context)), promise: nil) }
        if unsent.hasMark { sendFlushed(context) }
        if plain.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(plain)) }
        switch outcome {
        case .done, .waits: break
        case .ended: endInput(context)
        case .failed: fail(context)
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let event = event as? ChannelEvent, event == .inputClosed else { return context.fireUserInboundEventTriggered(event) }
        endInput(context)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        if isClosing {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        unsent.append((unwrapOutboundIn(data), promise))
    }

    func flush(context: ChannelHandlerContext) {
        unsent.mark()
        sendFlushed(context)
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if mode == .input || isClosing { return context.close(mode: mode, promise: promise) }
        isClosing = true
        session.end()
        let goodbye = takeSealed(context)
        if mode == .output {
            context.writeAndFlush(wrapOutboundOut(goodbye), promise: nil)
            return context.close(mode: .output, promise: promise)
        }
        inputIsOver = true
        // Closed at once, a slow client would lose what it has not taken yet.
        let written = context.eventLoop.makePromise(of: Void.self)
        let loopBound = NIOLoopBound(context, eventLoop: context.eventLoop)
        let patience = context.eventLoop.scheduleTask(in: Self.lastWordsMax) { loopBound.value.close(promise: nil) }
        written.futureResult.whenComplete { _ in
            patience.cancel()
            loopBound.value.close(promise: promise)
        }
        context.writeAndFlush(wrapOutboundOut(goodbye), promise: written)
    }

    private func sendFlushed(_ context: ChannelHandlerContext) {
        while unsent.hasMark, var next = unsent.first {
            // Until the handshake is over there are no keys.
            if !session.isAgreed { break }
            var sealed = context.channel.allocator.buffer(capacity: next.bytes.readableBytes + next.bytes.readableBytes / 64 + 64)
            while let piece = next.bytes.readSlice(length: min(next.bytes.readableBytes, Self.pieceMax)), piece.readableBytes > 0 {
                guard case .done = piece.withUnsafeReadableBytes({ session.write($0) }) else { return fail(context) }
                takeSealed(into: &sealed)
            }
            _ = unsent.popFirst()
            context.write(wrapOutboundOut(sealed), promise: next.promise)
        }
        context.flush()
    }

    /// All that the client has said so far; never `.done`.
    private func open(into plain: inout ByteBuffer) -> TLSSession.Outcome {
        while true {
            var outcome = TLSSession.Outcome.waits
            plain.writeWithUnsafeMutableBytes(minimumWritableBytes: Self.recordMax) { space in
                outcome = session.read(into: space)
                if case .done(let count) = outcome { return count }
                return 0
            }
            guard case .done = outcome else { return outcome }
        }
    }

    private func takeSealed(into buffer: inout ByteBuffer) {
        buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: session.sealedCount) { session.take(into: $0) }
    }

    private func takeSealed(_ context: ChannelHandlerContext) -> ByteBuffer {
        var sealed = context.channel.allocator.buffer(capacity: session.sealedCount)
        takeSealed(into: &sealed)
        return sealed
    }

    private func endInput(_ context: ChannelHandlerContext) {
        if inputIsOver { return }
        inputIsOver = true
        context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
    }

    /// Whatever there is to say about it has been sealed: the client gets to see the reason.
    private func fail(_ context: ChannelHandlerContext) {
        inputIsOver = true
        if isClosing { return }
        context.fireErrorCaught(session.isAgreed ? TLSFailure.session : .handshake)
        failUnsent()
        close(context: context, mode: .all, promise: nil)
    }

    private func failUnsent() {
        while let next = unsent.popFirst() { next.promise?.fail(ChannelError.ioOnClosedChannel) }
    }
}
