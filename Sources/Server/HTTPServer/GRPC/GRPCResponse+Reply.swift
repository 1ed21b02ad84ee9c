import GRPCWire
import HTTPTypes
import LokiAPI

extension GRPCResponse {
    /// Only a 200 is a success: a blocked tenant may get another status below 300.
    init(_ reply: Reply) {
        if reply.status == .ok, case .bytes(let message) = reply.body {
            self = .message(message)
            return
        }
        let error = reply.error ?? APIError(500, "unexpected response with status \(reply.status.code)")
        // In some exporters a delay replaces the exponential backoff, which outlasts a longer outage. Only a 429 needs one to be retried.
        let delay = reply.status == .tooManyRequests ? reply.headers[.retryAfter] : nil
        self = .failure(error, retryAfterSeconds: delay.flatMap { Int($0) })
    }
}
