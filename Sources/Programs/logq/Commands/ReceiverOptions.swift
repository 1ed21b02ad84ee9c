import APIClient
import ArgumentParser
import Glibc
import LogModel
import LogqLines

/// The settings of `logq receivers add` and `change`. The server validates them.
struct ReceiverOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The alerts that it gets, such as '{team=\"shop\"}'.", valueName: "selector"))
    var matchers: String?

    @Option(
        name: .customLong("set"),
        help: ArgumentHelp(
            "Set a key of the receivers file, such as group_by=a,b or basic_auth.username=ann.",
            valueName: "key=value"))
    var assignments: [String] = []

    @Option(
        help: ArgumentHelp(
            "Read a secret, such as url or basic_auth.password, from a prompt or a line of stdin.",
            valueName: "key"))
    var ask: [String] = []

    @Option(help: ArgumentHelp("Remove a key.", valueName: "key"))
    var unset: [String] = []

    @Option(help: ArgumentHelp("Local file with a webhook's body template.", valueName: "path"))
    var bodyFile: String?

    func validate() throws {
        guard assignments.allSatisfy({ $0.dropFirst().contains("=") }) else {
            throw ValidationError("invalid --set: expected KEY=VALUE")
        }
    }

    func sets(_ key: String) -> Bool {
        ask.contains(key) || assignments.contains { $0.hasPrefix(key + "=") }
    }

    /// Reads one from a prompt, or a line of stdin.
    static func secret(_ label: String) throws -> String {
        let secret = PasswordPrompt.read(label)
        if secret.isEmpty {
            throw CommandFailure(sentence: "\(label) is missing: the input is empty")
        }
        return secret
    }

    /// Returns the members of a JSON merge patch. The server applies repeated keys in order.
    func patch() throws -> [(name: String, value: JSONValue)] {
        var patch: [(name: String, value: JSONValue)] = []
        func set(_ key: String, _ value: JSONValue) {
            guard let dot = key.firstIndex(of: ".") else { return patch.append((key, value)) }
            let inner = String(key[dot...].dropFirst())
            patch.append((String(key[..<dot]), .members([(inner, value)])))
        }
        for key in unset { set(key, .null) }
        if let matchers { set("matchers", .text(matchers)) }
        for assignment in assignments {
            let key = String(assignment.prefix { $0 != "=" })
            set(key, try Self.value(String(assignment.dropFirst(key.count + 1)), of: key))
        }
        if let bodyFile {
            guard let body = TextInput.file(bodyFile) else {
                let cause = String(cString: strerror(errno))
                throw CommandFailure(sentence: "cannot read \(bodyFile): \(cause)")
            }
            set("body", .text(body))
        }
        for key in ask { set(key, try Self.value(Self.secret(key), of: key)) }
        return patch
    }

    private static func value(_ text: String, of key: String) throws -> JSONValue {
        switch key {
        case "to", "tenants", "group_by":
            let items = text.split { ",[]\" ".contains($0) }
            return .array(items.map { .text(String($0)) })
        case "default", "send_resolved", "require_tls", "tls.insecure_skip_verify":
            guard let flag = Bool(text) else {
                throw ValidationError("invalid \(key): expected true or false")
            }
            return .boolean(flag)
        case "basic_auth", "headers", "sigv4", "tls", "write_relabel_configs":
            do throws(FormatError) { return try JSONValue(parsing: text) } catch {
                throw ValidationError("invalid \(key): expected JSON")
            }
        default: return .text(text)
        }
    }
}
