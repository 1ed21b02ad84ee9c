import HTTPTransport
import LokiAPI

extension LokiClient {
    /// Rule groups by namespace, as YAML; nil: there are none.
    public func ruleGroups() throws(LokiClientError) -> [UInt8]? {
        do throws(LokiClientError) { return try get("/loki/api/v1/rules") } catch {
            // A server without rules says so with this status; one without a ruler has other words.
            if error.kind == .refused(status: 404), error.message.contains("no rule groups found") { return nil }
            throw error
        }
    }

    /// - Parameter group: one group, as YAML.
    public func setRuleGroup(_ group: String, namespace: String) throws(LokiClientError) {
        _ = try call(.post, Self.path(namespace), body: Array(group.utf8), contentType: "application/yaml")
    }

    /// - Parameter group: nil: all of the namespace.
    public func deleteRules(namespace: String, group: String?) throws(LokiClientError) {
        _ = try call(.delete, Self.path(namespace) + (group.map { "/" + Self.escaped($0) } ?? ""))
    }

    private static func path(_ namespace: String) -> String { "/loki/api/v1/rules/" + escaped(namespace) }

    /// The server decodes these names twice.
    private static func escaped(_ name: String) -> String {
        URLEscape.escaped(name.unicodeScalars.map { $0 == "%" ? "%25" : $0 == "/" ? "%2F" : String($0) }.joined())
    }
}
