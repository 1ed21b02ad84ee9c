import GRPCWire
import LokiAPI

extension FuzzTarget {
    /// The bytes after the first, which is a piece length, are read both as a call's body and as a connection's frames. Where they are cut
    /// changes no message, and only a body with exactly one message is accepted.
    static let grpc = FuzzTarget(name: "grpc") { input in
        guard let choice = input.first else { return nil }
        let bytes = Array(input.dropFirst())
        let piece = Int(choice) + 1
        for size in [1, piece, max(1, bytes.count)] where framedMessage(bytes, piece: size) != plainMessage(bytes) {
            return "in pieces of \(size) bytes, the body has another message"
        }
        guard let server = EchoServer(), server.receive(bytes, piece: piece) else { return "a stream's events are out of order" }
        for (body, message) in server.completed where message != plainMessage(body) { return "a stream has another message" }
        return nil
    }

    private static func plainMessage(_ body: [UInt8]) -> [UInt8]? {
        let message = Array(body.dropFirst(GRPCFraming.prefixBytes))
        guard let flag = body.first, flag <= 1, body.dropFirst() == GRPCFraming.framed(message).dropFirst() else { return nil }
        return message
    }

    private static func framedMessage(_ body: [UInt8], piece: Int) -> [UInt8]? {
        var stream = FramedStream()
        for start in stride(from: 0, to: body.count, by: piece) { body[start...].prefix(piece).withUnsafeBytes { stream.take($0) } }
        return try? stream.result.get()
    }
}

private struct FramedStream {
    private(set) var body: [UInt8] = []
    private var framing = GRPCFraming()
    private var message: [UInt8] = []
    private var failure: APIError?

    mutating func take(_ bytes: UnsafeRawBufferPointer) {
        body += bytes
        if failure != nil { return }
        do { message += try framing.take(bytes) } catch { failure = error }
    }

    var result: Result<[UInt8], APIError> {
        if let failure { return .failure(failure) }
        do { try framing.finish() } catch { return .failure(error) }
        return .success(message)
    }
}

/// Responds to each call with its message.
private final class EchoServer: HTTP2SessionDelegate {
    private static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

    private(set) var completed: [(body: [UInt8], message: [UInt8]?)] = []
    private let session: HTTP2Session
    private var streams: [Int32: FramedStream] = [:]
    private var isInOrder = true

    init?() {
        guard let session = try? HTTP2Session(streamsMax: 4, headerBytesMax: 1024) else { return nil }
        self.session = session
        session.delegate = self
    }

    /// Returns false if data arrived on a stream that was not open.
    func receive(_ frames: [UInt8], piece: Int) -> Bool {
        let bytes = Self.preface + frames
        for start in stride(from: 0, to: bytes.count, by: piece) where !session.isFinished {
            try? bytes[start...].prefix(piece).withUnsafeBytes(session.receive)
            session.send { _ in }
        }
        return isInOrder
    }

    func streamOpened(_ stream: Int32) {
        if streams.updateValue(FramedStream(), forKey: stream) != nil { isInOrder = false }
    }

    func receivedHeader(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, on stream: Int32) -> Bool { streams[stream] != nil }

    func headersEnded(on stream: Int32) {}

    func receivedData(_ bytes: UnsafeRawBufferPointer, on stream: Int32) {
        if streams[stream]?.take(bytes) == nil { isInOrder = false }
    }

    func requestEnded(on stream: Int32) {
        guard let ended = streams.removeValue(forKey: stream) else { return }
        completed.append((ended.body, try? ended.result.get()))
        switch ended.result {
        case .success(let message): GRPCResponse.message(message).send(on: stream, of: session)
        case .failure(let error): GRPCResponse.failure(error, retryAfterSeconds: 1).send(on: stream, of: session)
        }
    }

    func streamClosed(_ stream: Int32) { streams[stream] = nil }
}
