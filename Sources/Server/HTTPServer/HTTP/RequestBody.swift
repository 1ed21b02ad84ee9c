import HTTPTypes
import NIOCore
import NIOHTTP1
import Synchronization

/// The requests of one connection, part by part.
final class RequestParts: @unchecked Sendable {
    // Sendable: used by one task at a time, as that of the connection waits while a request is answered.
    typealias Iterator = NIOAsyncChannelInboundStream<HTTPServerRequestPart>.AsyncIterator

    private var iterator: Iterator
    private var isInBody = false

    init(_ iterator: Iterator) {
        self.iterator = iterator
    }

    /// The head of the next request; what nobody read of the former one's body is passed over. Nil: the client has said all.
    func nextHead() async throws -> HTTPRequestHead? {
        while let part = try await iterator.next() {
            guard case .head(let head) = part else { continue }
            isInBody = true
            return head
        }
        return nil
    }

    /// What comes next of the body; nil at its end, and where the client went away.
    func nextOfBody() async throws -> ByteBuffer? {
        guard isInBody else { return nil }
        if case .body(let bytes)? = try await iterator.next() { return bytes }
        isInBody = false
        return nil
    }
}

/// The body of a request as it comes, or as a test has it. To be read once.
struct RequestBody: AsyncSequence, Sendable {
    fileprivate enum Source: Sendable {
        case held(ByteBuffer)
        case coming(RequestParts)
        case grpc(GRPCBody)
    }

    /// The `100 Continue` that a client waits for before it sends the body.
    final class Invitation: Sendable {
        private let writer: AnswerWriter
        private let sent = Atomic(false)

        init(_ writer: AnswerWriter) { self.writer = writer }

        var isSent: Bool { sent.load(ordering: .relaxed) }

        fileprivate func send() async throws {
            if !sent.exchange(true, ordering: .relaxed) { try await writer.begin(HTTPResponse(status: .continue)) }
        }
    }

    private let source: Source
    private var invitation: Invitation?

    func inviting(_ invitation: Invitation?) -> RequestBody {
        var body = self
        body.invitation = invitation
        return body
    }

    init(buffer: ByteBuffer) { source = .held(buffer) }

    init(_ parts: RequestParts) { source = .coming(parts) }

    init(_ message: GRPCBody) { source = .grpc(message) }

    func makeAsyncIterator() -> AsyncIterator { AsyncIterator(source: source, invitation: invitation) }

    struct AsyncIterator: AsyncIteratorProtocol {
        fileprivate var source: Source?
        fileprivate let invitation: Invitation?

        mutating func next() async throws -> ByteBuffer? {
            switch source {
            case .held(let buffer):
                source = nil
                return buffer
            case .coming(let parts):
                try await invitation?.send()
                return try await parts.nextOfBody()
            case .grpc(let message): return try await message.next()
            case nil: return nil
            }
        }
    }
}
