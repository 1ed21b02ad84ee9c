/// The agent's `/metrics` and `/ready`.
public final class StatusServer: Sendable {
    private let receiver: HTTPReceiver

    public var port: UInt16 { receiver.port }

    /// - Parameters:
    ///   - address: `host:port`; port 0 picks a free one.
    ///   - answer: returns the status and body for a path.
    public init(_ address: String, answer: @escaping @Sendable (String) -> (Int, String)) throws {
        receiver = try HTTPReceiver(address, contentType: "text/plain; version=0.0.4", bodyBytesMax: 0) { request in
            let (status, body) = request.method == "GET" ? answer(request.path) : (405, "only GET\n")
            return HTTPReceiver.Answer(status, body)
        }
    }
}
