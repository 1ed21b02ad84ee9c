import NIOCore
import NIOHTTP1

/// Says which connections end behind their answer, and speaks HTTP/1.0 to clients of HTTP/1.0: they know no chunks, so that an answer of
/// unknown length ends with its connection. It stands where the version of a request can still be seen, before it becomes an HTTPRequest.
final class ConnectionEndHandler: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    private struct Asked {
        var isOld: Bool
        var staysOpen: Bool
        /// The connection ends without us.
        var isHeard: Bool
    }

    /// Requests whose answers are due, in their order: a client may send the next one early.
    private var asked = CircularBuffer<Asked>(initialCapacity: 2)
    /// The answer that is being written ends the connection, and nobody else sees to it.
    private var endsHere = false

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .head(var head) = unwrapInboundIn(data) else { return context.fireChannelRead(data) }
        let isOld = head.version == .http1_0
        let isUpgrade = head.headers.contains(name: "Upgrade")
        let request = Asked(isOld: isOld, staysOpen: head.isKeepAlive, isHeard: !isOld && !isUpgrade && !head.isKeepAlive)
        asked.append(request)
        // Behind this word nothing more is read (ConnectionChannel). Old clients may still be sending: they get the end from here. Proxies ask
        // for an upgrade in version 1.0, too.
        if request.isHeard {
            head.headers.replaceOrAdd(name: "Connection", value: "close")
        } else if isOld && !isUpgrade {
            head.headers.remove(name: "Connection")
        }
        // RFC 9110, 10.1.1: an old client would take `100 Continue` for the answer.
        if request.isOld { head.headers.remove(name: "Expect") }
        context.fireChannelRead(wrapInboundOut(.head(head)))
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        switch unwrapOutboundIn(data) {
        case .head(var head):
            // 100 Continue is no answer yet; without a request it is the connection that is refused.
            guard head.status.code >= 200, let request = asked.first else { return context.write(data, promise: promise) }
            endsHere = !request.staysOpen && !request.isHeard
            if request.isOld {
                let hasKnownEnd = !head.status.mayHaveResponseBody || head.headers.contains(name: "Content-Length")
                endsHere = endsHere || !hasKnownEnd || !head.isKeepAlive
                head.version = .http1_0
                head.headers.replaceOrAdd(name: "Connection", value: endsHere ? "close" : "keep-alive")
            } else if !request.staysOpen {
                head.headers.replaceOrAdd(name: "Connection", value: "close")
            }
            context.write(wrapOutboundOut(.head(head)), promise: promise)
        case .body: context.write(data, promise: promise)
        case .end:
            _ = asked.popFirst()
            guard endsHere else { return context.write(data, promise: promise) }
            let written = promise ?? context.eventLoop.makePromise(of: Void.self)
            let loopBound = NIOLoopBound(context, eventLoop: context.eventLoop)
            written.futureResult.whenComplete { _ in loopBound.value.close(mode: .output, promise: nil) }
            context.write(data, promise: written)
        }
    }
}
