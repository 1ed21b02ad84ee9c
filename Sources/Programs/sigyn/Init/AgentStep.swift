import Glibc
import ServerSupport
import YAMLInput
import Yams

/// Gives the local logship its token. Until then the agent is rejected, and keeps its lines.
struct AgentStep {
    private static let overrideName = "target.yaml"
    private static let tokenName = "local-token"

    let setup: Setup

    private var config: HostFile {
        setup.options.agentConfig.map(HostFile.init) ?? setup.installation.agentConfig
    }

    /// - Parameter urls: the server's local URL before and after the setup.
    func run(_ accounts: Accounts, urls: (old: String, new: String)) throws {
        guard config.exists else {
            return report(
                "\(config.path) does not exist; after installing logship, run `sigyn init`")
        }
        let text = try config.read()
        let targets = try YAMLInput.settings(text)?["targets"]?.array() ?? []
        guard let target = try targets.first(where: { try isLocal($0, [urls.old, urls.new]) })
        else {
            return report(
                "unchanged, as \(config.path) has no target \(urls.old) without a credential")
        }
        let tokenFile = config.sibling(Self.tokenName)
        let stored = tokenFile.exists ? try tokenFile.read() : nil
        let token = try accounts.token("logship", role: "sender", keeping: stored)
        // The package gives this directory to the agent's group.
        let group = config.parent.status?.st_gid
        try tokenFile.write(token + "\n", mode: geteuid() == 0 ? 0o640 : 0o600, group: group)

        var settings = try overrides(of: target) ?? Node.mapping([:])
        settings["url"] = Node(urls.new)
        settings["bearer_token_file"] = Node(tokenFile.path)
        try overrideFile(of: target).write(serialize(node: settings), mode: 0o640, group: group)
        if target["override_file"] == nil {
            try config.write(addingOverrideFile(to: target, in: text), mode: 0o640)
        }
        let isService = setup.installation.hasServices && setup.options.agentConfig == nil
        // A package that was removed leaves its configuration, but no service.
        let isReloaded =
            isService
            && (try? setup.installation.systemctl("try-reload-or-restart", "logship")) != nil
        report(
            "its token is in \(tokenFile.path)" + (isReloaded ? "" : "; start or reload logship"))
    }

    private func report(_ text: String) { setup.console.report("agent", text) }

    private func overrideFile(of target: Node) -> HostFile {
        let path = target["override_file"]?.string ?? Self.overrideName
        return path.hasPrefix("/") ? HostFile(path) : config.sibling(path)
    }

    private func overrides(of target: Node) throws -> Node? {
        let file = overrideFile(of: target)
        guard target["override_file"] != nil, file.exists else { return nil }
        return try YAMLInput.settings(file.read())
    }

    /// Whether a target pushes to this server, and has no credential that its owner has chosen.
    private func isLocal(_ target: Node, _ urls: [String]) throws -> Bool {
        let settings = try overrides(of: target) ?? target
        let ownFiles = [nil, config.sibling(Self.tokenName).path]
        guard settings["basic_auth"] == nil, settings["bearer_token"] == nil,
            ownFiles.contains(settings["bearer_token_file"]?.string),
            let url = settings["url"]?.string
        else { return false }
        func address(_ url: String) -> Substring? {
            let expanded = url.replacing(/\$\{\w+:-([^}]*)\}/) { $0.1 }
            let numeric = expanded.replacing("//localhost:", with: "//127.0.0.1:")
            return numeric.split(separator: "/").dropFirst().first
        }
        return urls.map(address).contains(address(url))
    }

    /// Inserts `override_file` before the target's `url`. Only the packaged file has it already.
    private func addingOverrideFile(to target: Node, in text: String) throws -> String {
        let entry = "override_file: " + Self.overrideName
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        if let mark = target.mapping?.keys.first(where: { $0.string == "url" })?.mark,
            lines.indices.contains(mark.line - 1)
        {
            let start = lines[mark.line - 1].dropFirst(mark.column - 1).startIndex
            for separator in ["\n" + String(repeating: " ", count: mark.column - 1), ", "] {
                let edited = "\(text[..<start])\(entry)\(separator)\(text[start...])"
                let targets = (try? YAMLInput.settings(edited))?["targets"]?.array() ?? []
                if targets.contains(where: { $0["override_file"]?.string == Self.overrideName }) {
                    return edited
                }
            }
        }
        throw CommandFailure(sentence: "cannot change \(config.path): add `\(entry)` to its target")
    }
}
