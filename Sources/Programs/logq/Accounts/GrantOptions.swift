import ArgumentParser
import LogModel

/// The flags that say what a user or token may do. The server validates their values.
struct GrantOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "viewer (read), editor (read, rules), sender (push) or admin.", valueName: "role"))
    var role: String?

    @Option(
        help: ArgumentHelp(
            "Permissions instead of a role: push, read, rules, metrics, admin.", valueName: "a,b"))
    var rights: String?

    @Option(help: ArgumentHelp("Allowed tenant, or '*' for all; repeatable.", valueName: "name"))
    var tenant: [String] = []

    @Option(
        help: ArgumentHelp("Allowed streams, or '*' for all; repeatable.", valueName: "selector"))
    var selector: [String] = []

    @Option(
        help: ArgumentHelp("Maximum age of readable entries; 0s for any.", valueName: "duration"))
    var maxQueryLookback: String?

    var isEmpty: Bool {
        role == nil && rights == nil && maxQueryLookback == nil && (tenant + selector).isEmpty
    }

    /// Returns the members of a request.
    ///
    /// - Parameter base: supplies what no flag sets.
    func grant(over base: JSONValue) -> [(name: String, value: JSONValue)] {
        var members: [String: JSONValue] = [:]
        members["role"] = role.map { .text($0) }
        members["rights"] = rights.map { texts($0.split(separator: ",").map(String.init)) }
        if members.isEmpty {
            let key = base["rights"] == nil ? "role" : "rights"
            members[key] = base[key]
        }
        members["tenants"] = tenant.isEmpty ? base["tenants"] : texts(tenant)
        if selector != ["*"] {
            members["selectors"] = selector.isEmpty ? base["selectors"] : texts(selector)
        }
        let lookback = maxQueryLookback.map(JSONValue.text)
        members["max_query_lookback"] = lookback ?? base["max_query_lookback"]
        return members.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    private func texts(_ texts: [String]) -> JSONValue { .array(texts.map { .text($0) }) }
}
