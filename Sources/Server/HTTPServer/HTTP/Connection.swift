import Synchronization

/// What the routes know of the connection they answer on: whether the client is still there.
public final class Connection: Sendable {
    private struct State {
        var isClosed = false
        var isEncrypted = false
        var cancel: (@Sendable () -> Void)?
    }

    /// Set for everything that runs for a connection.
    @TaskLocal public static var current: Connection?

    /// The client's IP address.
    public let address: String
    /// Unlike its object identifier, no later connection has it.
    public let id = UInt64.random(in: .min ... .max)
    private let state = Mutex(State())

    public init(address: String = "") { self.address = address }

    /// Only on the cluster's listener.
    public var isEncrypted: Bool { state.withLock { $0.isEncrypted } }

    func markEncrypted() { state.withLock { $0.isEncrypted = true } }

    func closed() {
        let cancel = state.withLock { state in
            state.isClosed = true
            defer { state.cancel = nil }
            return state.cancel
        }
        cancel?()
    }

    /// Runs `body` as a task that is cancelled when the client goes away or the caller is cancelled.
    public func cancelling<T: Sendable>(_ body: @escaping @Sendable () async throws -> T) async throws -> T {
        let task = Task { try await body() }
        // A script that closes its sending side after the request, as `nc` does, looks the same; it still gets a quick response.
        let cancel: @Sendable () -> Void = {
            Task {
                try await Task.sleep(for: .milliseconds(200))
                task.cancel()
            }
        }
        let isClosed = state.withLock { state in
            state.cancel = cancel
            return state.isClosed
        }
        if isClosed { cancel() }
        defer { state.withLock { $0.cancel = nil } }
        return try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            task.cancel()
        }
    }
}
