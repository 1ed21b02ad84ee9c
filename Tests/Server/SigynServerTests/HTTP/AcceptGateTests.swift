import NIOCore
import NIOEmbedded
import Testing

@testable import HTTPServer
@testable import SigynServer

@Suite struct AcceptGateTests {
    private final class ReadCounter: ChannelOutboundHandler {
        typealias OutboundIn = Never
        var reads = 0

        func read(context: ChannelHandlerContext) { reads += 1 }
    }

    @Test func `accepting pauses at the limit and resumes when a socket closes`() throws {
        let (loop, counter) = (EmbeddedEventLoop(), ReadCounter())
        let listener = EmbeddedChannel(handlers: [counter, AcceptGate(socketsMax: 2)], loop: loop)
        let sockets = [EmbeddedChannel(loop: loop), EmbeddedChannel(loop: loop)]
        for socket in sockets {
            try listener.writeInbound(socket as any Channel)
            listener.read()
        }
        #expect(counter.reads == 1)
        sockets[0].close(promise: nil)
        loop.run()
        #expect(counter.reads == 2)
    }
}
