import HTTPTypes
import LogModel
import NIOCore

/// Between HTTP and the routes: takes requests apart, writes replies.
public struct HTTPFront: Sendable {
    public let answer: @Sendable (RouteRequest) async -> Reply
    let date = DateHeader()

    public init(answer: @escaping @Sendable (RouteRequest) async -> Reply) {
        self.answer = answer
    }
    /// Longer bodies are written piece by piece.
    private static let inlineBytesMax = 256 << 10

    /// Returns whether the connection can take another request.
    func respond(to request: HTTPRequest, body: RequestBody, writer: AnswerWriter, channel: any Channel) async throws -> Bool {
        // `100 Continue` is sent when the body is first read: after credentials, tenant and size have been accepted.
        let invitation = request.headerFields[.expect]?.lowercased() == "100-continue" ? RequestBody.Invitation(writer) : nil
        let routed = RouteRequest(request, body: body.inviting(invitation))
        let reply = await answer(routed)
        defer { withExtendedLifetime(reply.work) {} }
        var head = HTTPResponse(status: reply.status, headerFields: reply.headers)
        head.headerFields[.date] = date.now()
        // The decoder reads nothing more behind a request that asked for another protocol, granted or not (`curl --http2` does).
        if WebSocketHandshake.asksForUpgrade(routed) { head.headerFields[.connection] = "close" }
        // It is unknown whether a client that was not invited sends its body, and so where its next request begins.
        let isDeclined = invitation?.isSent == false && request.headerFields[.contentLength] != "0"
        if isDeclined { head.headerFields[.connection] = "close" }
        if let contentType = reply.contentType { head.headerFields[.contentType] = contentType }
        let isPacked = Compression.applies(to: reply, of: request, &head.headerFields)
        switch reply.body {
        case .empty:
            // A 304 stands for a body that it does not have (RFC 9110, 15.4.5).
            if reply.status != .noContent && reply.status != .notModified { head.headerFields[.contentLength] = "0" }
            try await writer.write(head)
        case .bytes(let bytes) where bytes.count <= Self.inlineBytesMax:
            let bytes = isPacked ? try Compression().pack(bytes, isLast: true) : bytes
            head.headerFields[.contentLength] = "\(bytes.count)"
            try await writer.write(head, request.method == .head ? nil : ByteBuffer(bytes: bytes))
        case .bytes(let bytes):
            if !isPacked { head.headerFields[.contentLength] = "\(bytes.count)" }
            if request.method == .head {
                try await writer.write(head)
                break
            }
            try await stream(head, isPacked, reply.work, to: writer) { body in
                for start in stride(from: 0, to: bytes.count, by: ReplyStream.chunkBytes) {
                    try await body.write(Array(bytes[start...].prefix(ReplyStream.chunkBytes)))
                }
            }
        case .stream(let write): try await stream(head, isPacked, reply.work, to: writer, write)
        case .webSocket(let handshake, let serve):
            let socket = try await WebSocketConnection.open(on: channel, handshake)
            await serve(socket)
            socket.drop()
        }
        return !isDeclined
    }

    /// Encodes and compresses on the threads of the work, as fast as the client reads.
    private func stream(
        _ head: HTTPResponse, _ isPacked: Bool, _ work: (any ReplyWork)?, to writer: AnswerWriter,
        _ write: @Sendable (inout ReplyStream) async throws -> Void
    ) async throws {
        // The pieces in flight, and zlib's state.
        work?.budget.memory.charge(4 * ReplyStream.chunkBytes + (isPacked ? 256 << 10 : 0))
        try await withTaskExecutorPreference(work?.executor) {
            try await writer.begin(head)
            var stream = ReplyStream(writer, compression: isPacked ? Compression() : nil)
            // An error here cuts the connection before the closing chunk: the client sees that the answer is not whole.
            try await write(&stream)
            try await stream.finish()
            try await writer.end()
        }
    }
}
