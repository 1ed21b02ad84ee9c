import LokiAPI
import NIOCore
import Synchronization

/// Hands a call's message from the event loop to the route that reads it.
final class GRPCBody: Sendable {
    private struct State {
        var unread = ByteBuffer()
        var end: Result<Void, APIError>?
        var reader: CheckedContinuation<Void, Never>?
    }

    private let state = Mutex(State())
    private let didRead: @Sendable () -> Void

    /// - Parameter didRead: called whenever ``unreadBytes`` has fallen to 0, so that the connection can resume reading.
    init(didRead: @escaping @Sendable () -> Void) { self.didRead = didRead }

    var unreadBytes: Int { state.withLock { $0.unread.readableBytes } }

    func append(_ bytes: UnsafeRawBufferPointer) {
        change { $0.unread.writeBytes(bytes) }
    }

    /// Only the first end counts: a complete message stays complete when its stream is reset. A failure discards what is unread.
    func end(_ result: Result<Void, APIError>) {
        change { state in
            if state.end != nil { return }
            state.end = result
            if case .failure = result { state.unread = ByteBuffer() }
        }
    }

    private func change(_ body: (inout State) -> Void) {
        let reader = state.withLock { state in
            body(&state)
            return state.reader.take()
        }
        reader?.resume()
    }

    /// Returns all that has arrived since the last call; nil at the end. Closing the connection ends a wait.
    func next() async throws(APIError) -> ByteBuffer? {
        while true {
            await withCheckedContinuation { (reader: CheckedContinuation<Void, Never>) in
                state.withLock { state in
                    if state.end == nil && state.unread.readableBytes == 0 { state.reader = reader } else { reader.resume() }
                }
            }
            let (bytes, end) = state.withLock { (exchange(&$0.unread, with: ByteBuffer()), $0.end) }
            if bytes.readableBytes > 0 {
                didRead()
                return bytes
            }
            guard let end else { continue }
            try end.get()
            return nil
        }
    }
}
