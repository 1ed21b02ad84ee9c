import AWS
import Delivery
import HTTPTransport
import LogModel
import LogParsing
import LogShipping

/// Lists and watches the pods of a node, on a thread per namespace (kubernetes.io/docs/reference/using-api/api-concepts).
final class PodWatch: Sendable {
    struct Changes {
        /// The latest version of each pod that was seen, even briefly, by directory.
        var seen: [String: Pod] = [:]
        /// The pods that exist, by the namespace that is watched. One that was not listed yet is missing.
        var existing: [String: Set<String>] = [:]
        var failing: Set<String> = []
        /// Pods that are being deleted. A pod that only leaves a selector vanishes from the watch, too.
        var deleted: Set<String> = []
    }

    private struct Failure: Error, CustomStringConvertible {
        var status: Int
        var retryAfterSeconds: Double?
        var description: String
    }

    private static let retry = RetryPolicy.unlimited(baseSeconds: 0.5, capSeconds: 10)
    /// A watch that ends sooner increases the backoff.
    private static let stableWatchNanoseconds = 5 * Timestamp.nanosecondsPerSecond

    private let options: KubernetesOptions
    private let (server, name): (String, String)
    private let delivery: Delivery
    private let isStopping: @Sendable () -> Bool
    private let changes = Monitor(Changes())
    /// The empty namespace stands for all.
    let namespaces: Set<String>

    init(_ options: KubernetesOptions, server: String, flow: SourceFlow) {
        (self.options, self.server, name, delivery, isStopping) = (options, server, flow.name, flow.delivery, flow.isStopping)
        namespaces = options.namespaces.isEmpty ? [""] : Set(options.namespaces)
    }

    func start() { for namespace in namespaces { OwnThread.start { self.run(namespace) } } }

    var hasChanges: Bool { changes.withLock { !$0.seen.isEmpty } }

    func takeChanges() -> Changes {
        changes.withLock { changes in
            defer { (changes.seen, changes.deleted) = ([:], []) }
            return changes
        }
    }

    private func run(_ namespace: String) {
        let (http, world) = (HTTPClient(connectionsMax: 1, tls: options.tls), delivery.world)
        var version: String?
        var hasFailed = false
        var isWatchRefused = false
        // A successful list does not reset this: the watch may fail every time.
        var attempts = 0
        let health = delivery.health(of: name)
        let subject = "the Kubernetes API" + (namespace.isEmpty ? "" : " for namespace \(namespace)")
        func noteRecovery() {
            health.record(.discovery, of: subject, nil)
            isWatchRefused = false
            if exchange(&hasFailed, with: false) { world.say("source \(name): the Kubernetes API is available again") }
        }
        while !isStopping() {
            var retryAfter: Double?
            var watchedAt: Int64?
            do {
                if version == nil { version = try list(namespace, http) }
                if !isWatchRefused { noteRecovery() }
                changes.withLock { _ = $0.failing.remove(namespace) }
                watchedAt = world.clock.monotonic()
                try watch(namespace, from: &version, http, onEvent: noteRecovery)
            } catch {
                if isStopping() { return }
                if !exchange(&hasFailed, with: true) { world.say("source \(name): cannot watch pods, retrying: \(error)") }
                let remedy = "Check the API server's address, and the service account's token and role"
                health.record(.discovery, of: subject, SourceProblem("\(error)", remedy: remedy))
                let response = error as? Failure
                retryAfter = response?.retryAfterSeconds
                isWatchRefused = watchedAt != nil && response != nil
                // An overloaded server must not get a list as well. After other failures, lists replace the watch.
                if response?.status != 429 { version = nil }
                delivery.metrics.add("logship_discovery_failures_total", [("source", name)])
                changes.withLock { _ = $0.failing.insert(namespace) }
            }
            let wasStable = watchedAt.map { world.clock.monotonic() - $0 >= Self.stableWatchNanoseconds } ?? false
            attempts = wasStable ? 1 : attempts + 1
            OwnThread.sleep(seconds: Self.retry.pauseSeconds(afterFailures: attempts, retryAfter: retryAfter, random: world.random()))
        }
    }

    /// Returns the resource version.
    private func list(_ namespace: String, _ http: HTTPClient) throws -> String {
        let response = try http.send(try request(namespace, [], timeoutSeconds: 60))
        guard response.isSuccess else { throw failure(response.status, response.body, retryAfter: response.headers["retry-after"]) }
        let list = try JSONValue(parsing: response.body)
        guard let version = list["metadata"]?["resourceVersion"]?.string else {
            throw ConfigError("\(server) is not a Kubernetes API server")
        }
        let pods = (list["items"]?.array ?? []).compactMap { Pod($0) }
        changes.withLock { changes in
            for pod in pods { changes.seen[pod.directory] = pod }
            changes.existing[namespace] = Set(pods.map(\.directory))
        }
        return version
    }

    /// Returns when the server ends the watch. If the version has expired, it becomes nil.
    private func watch(_ namespace: String, from version: inout String?, _ http: HTTPClient, onEvent: () -> Void) throws {
        let query = [("watch", "true"), ("allowWatchBookmarks", "true"), ("timeoutSeconds", "300"), ("resourceVersion", version ?? "")]
        var (status, body, events) = (0, [UInt8](), JSONDocuments())
        var retryAfter: String?
        try http.receive(try request(namespace, query, timeoutSeconds: 330)) {
            status = $0.status
            retryAfter = $0.headers["retry-after"]
            return true
        } onBody: { part in
            guard status == 200 else {
                body += part.prefix(max(0, 4096 - body.count))
                return true
            }
            return events.take(part) { text in
                guard version != nil, status == 200 else { return true }
                let event = try? JSONValue(parsing: Array(text))
                if event?["type"]?.string == "ERROR", let code = event?["object"]?["code"]?.integer {
                    status = Int(clamping: code)
                    body = Array((event?["object"]?.text ?? "").utf8)
                } else {
                    onEvent()
                    version = event.flatMap { take(event: $0, namespace) }
                }
                return true
            }
        }
        if status == 410 { version = nil } else if status != 200 { throw failure(status, body, retryAfter: retryAfter) }
    }

    /// Returns the event's resource version; nil after an error, which a new list repairs.
    private func take(event: JSONValue, _ namespace: String) -> String? {
        guard let type = event["type"]?.string, type != "ERROR", let object = event["object"] else { return nil }
        if let pod = Pod(object) {
            changes.withLock { changes in
                changes.seen[pod.directory] = pod
                if object["metadata"]?["deletionTimestamp"]?.string != nil { changes.deleted.insert(pod.directory) }
                if type == "DELETED" {
                    changes.existing[namespace]?.remove(pod.directory)
                } else {
                    changes.existing[namespace]?.insert(pod.directory)
                }
            }
        }
        return object["metadata"]?["resourceVersion"]?.string
    }

    private func request(_ namespace: String, _ query: [(String, String)], timeoutSeconds: Double) throws -> HTTPRequest {
        let fields = (["spec.nodeName=\(options.node ?? "")"] + (options.fieldSelector.map { [$0] } ?? [])).joined(separator: ",")
        let pairs = [("fieldSelector", fields)] + (options.labelSelector.map { [("labelSelector", $0)] } ?? []) + query
        let path = namespace.isEmpty ? "pods" : "namespaces/\(PercentEncoding.encode(namespace))/pods"
        var request = HTTPRequest(
            .get, "\(server)/api/v1/\(path)?" + pairs.map { "\($0)=\(PercentEncoding.encode($1))" }.joined(separator: "&"),
            headers: [HTTPHeader("Accept", "application/json"), HTTPHeader("User-Agent", "logship")], timeoutSeconds: timeoutSeconds)
        if let file = options.tokenFile { request.headers.append(try CredentialFile(path: file).header(on: delivery.world.disk)) }
        (request.isDirect, request.isCancelled) = (true, isStopping)
        return request
    }

    /// - Parameter body: normally a `Status` object.
    private func failure(_ status: Int, _ body: [UInt8], retryAfter header: String?) -> Failure {
        let object = try? JSONValue(parsing: body)
        let message = object?["message"]?.string ?? String(decoding: body.prefix(200), as: UTF8.self)
        let remedy = status == 403 ? "; the service account needs `list` and `watch` on pods" : ""
        let seconds = RetryAfter.seconds(header ?? object?["details"]?["retryAfterSeconds"]?.text, now: delivery.world.clock.now())
        return Failure(status: status, retryAfterSeconds: seconds, description: "\(status) \(message)\(remedy)")
    }
}
