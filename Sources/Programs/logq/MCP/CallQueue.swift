import Dispatch
import LogModel
import Synchronization

/// Runs the tool calls of `logq mcp` one after the other on their own thread, so that pings and cancellations are read meanwhile.
final class CallQueue: Sendable {
    /// With more pending messages, the input is not read until one is done.
    private static let pendingMax = 256

    private let queue = DispatchQueue(label: "mcp-calls")
    private let room = DispatchSemaphore(value: CallQueue.pendingMax)
    /// By the JSON text of a pending request's ID: whether it is cancelled.
    private let requests = Mutex<[String: Bool]>([:])

    /// - Parameter ids: those of the requests that the work serves.
    func add(ids: [JSONValue], _ work: @escaping @Sendable () -> Void) {
        room.wait()
        requests.withLock { requests in
            for id in ids { requests[id.text] = false }
        }
        queue.async { [self] in
            work()
            room.signal()
        }
    }

    /// A request that is unknown or finished is ignored.
    func cancel(_ id: JSONValue) {
        requests.withLock { requests in
            if requests[id.text] != nil { requests[id.text] = true }
        }
    }

    func isCancelled(_ id: JSONValue) -> Bool { requests.withLock { $0[id.text] == true } }

    /// Forgets a request. Returns false if it was cancelled.
    func finish(_ id: JSONValue) -> Bool { requests.withLock { $0.removeValue(forKey: id.text) != true } }

    func waitUntilEmpty() { queue.sync {} }
}
