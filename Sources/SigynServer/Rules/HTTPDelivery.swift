import BuildInfo
import HTTPTransport
import LogModel

/// Sends what rules bring forth, on threads of its own: calls block, and receivers may be slow.
final class HTTPDelivery: Sendable {
    /// How it went.
    enum Outcome: Equatable {
        case taken
        /// It makes no sense to send this again.
        case refused(String)
        /// Later it may be taken.
        case failed(String)
    }

    private let pool: FairPool
    private let clients: [String: HTTPClient]

    /// - Parameter threads: requests under way at one time.
    init(_ receivers: [Receiver], threads: Int) {
        pool = FairPool(threads: threads)
        clients = Dictionary(receivers.map { ($0.name, HTTPClient(connectionsMax: threads + 2, tls: $0.tls)) }) { first, _ in first }
    }

    private static func isLoopback(_ url: String) -> Bool {
        guard let scheme = url.firstRange(of: "://") else { return false }
        let host = url[scheme.upperBound...].prefix { $0 != "/" }
        return host.hasPrefix("127.") || host.hasPrefix("localhost") || host.hasPrefix("[::1]")
    }

    func post(_ body: [UInt8], to receiver: Receiver, path: String = "", tenant: String, headers: [HTTPHeader]) async -> Outcome {
        guard let client = clients[receiver.name] else { return .refused("there is no receiver `\(receiver.name)`") }
        let base = receiver.url.revealed
        let url = base.hasSuffix("/") && !path.isEmpty ? String(base.dropLast()) : base
        var all = headers + receiver.headers.filter { $0.name.lowercased() != "x-scope-orgid" }
        all.append(HTTPHeader("X-Scope-OrgID", tenant))
        all.append(HTTPHeader("User-Agent", "sigyn/" + SigynVersion.number))
        var request = HTTPRequest(.post, url + path, headers: all, body: body, timeoutSeconds: receiver.timeoutSeconds)
        request.connectTimeoutSeconds = min(receiver.timeoutSeconds, 5)
        request.isDirect = Self.isLoopback(url)
        let share = pool.share(tenant: tenant)
        // A task does not keep its executor.
        defer { withExtendedLifetime(share) {} }
        let ready = request
        return await Task(executorPreference: share) { () -> Outcome in
            do throws(HTTPFailure) {
                let answer = try client.send(ready, bodyMax: 1 << 20)
                if answer.isSuccess { return .taken }
                let reason = "it answered \(answer.status): " + String(decoding: answer.body.prefix(300), as: UTF8.self)
                return answer.status == 429 || answer.status >= 500 ? .failed(reason) : .refused(reason)
            } catch { return error.isTransient ? .failed(error.message) : .refused(error.message) }
        }.value
    }
}
