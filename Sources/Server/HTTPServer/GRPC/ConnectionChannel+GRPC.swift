import GRPCWire
import NIOCore

extension ConnectionChannel {
    /// Adds the handlers of a gRPC connection. Returns its requests, which end when it closes.
    func setUpGRPC(_ channel: any Channel, routes: [String: String]) throws -> AsyncStream<GRPCCalls.Request> {
        // The limit of streams bounds its buffer.
        let (requests, continuation) = AsyncStream.makeStream(of: GRPCCalls.Request.self)
        channel.closeFuture.whenComplete { _ in continuation.finish() }
        let calls = try GRPCCalls(
            config, routes: routes, bounds: bounds, pool: headerPool, makeBody: { GRPCBody { channel.read() } },
            start: { continuation.yield($0) })
        let pipeline = channel.pipeline.syncOperations
        if let tls { try pipeline.addHandler(TLSHandler(tls.identity, requiresHTTP2: true)) }
        try pipeline.addHandler(GRPCHandler(calls, config: config, tls: tls, bounds: bounds))
        return requests
    }

    /// Answers the calls of a connection concurrently. Returns when it is closed and all routes have returned.
    func serveGRPC(_ requests: AsyncStream<GRPCCalls.Request>, on channel: any Channel) async {
        await withTaskCancellationHandler {
            await withDiscardingTaskGroup { group in
                for await call in requests {
                    group.addTask {
                        let response = GRPCResponse(await front.answer(call.request))
                        channel.pipeline.fireUserInboundEventTriggered(GRPCHandler.Finished(stream: call.stream, response: response))
                    }
                }
            }
        } onCancel: {
            channel.close(promise: nil)
        }
    }
}
