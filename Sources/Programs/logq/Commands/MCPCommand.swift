import ArgumentParser

/// `logq mcp --profile prod`
struct MCPCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mcp", abstract: "Serve the Model Context Protocol on stdin and stdout, so that a coding agent can read logs.",
        discussion: "The tools are read-only, and use the same server and credential as the other commands.")

    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        // Invalid settings end the program, where the agent's host shows them.
        _ = try server.client()
        MCPServer(tools: Tool.all, zone: try zone.output(), server: server).run()
    }
}
