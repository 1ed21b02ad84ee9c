import HTTPTypes
import NIOCore
import NIOHTTP1

/// Writes one answer to its connection. Each call returns when the connection has room for more.
struct AnswerWriter: Sendable {
    private let outbound: NIOAsyncChannelOutboundWriter<HTTPServerResponsePart>

    init(_ outbound: NIOAsyncChannelOutboundWriter<HTTPServerResponsePart>) {
        self.outbound = outbound
    }

    /// An answer in one piece.
    func write(_ head: HTTPResponse, _ body: ByteBuffer? = nil) async throws {
        let parts: [HTTPServerResponsePart] = [.head(HTTPResponseHead(head))] + (body.map { [.body(.byteBuffer($0))] } ?? []) + [.end(nil)]
        try await outbound.write(contentsOf: parts)
    }

    /// The head alone: of an answer whose body follows, or of one that says to go on.
    func begin(_ head: HTTPResponse) async throws { try await outbound.write(.head(HTTPResponseHead(head))) }

    func write(_ bytes: ByteBuffer) async throws { try await outbound.write(.body(.byteBuffer(bytes))) }

    func end() async throws { try await outbound.write(.end(nil)) }
}
