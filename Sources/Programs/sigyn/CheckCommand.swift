import ArgumentParser
import LogModel
import LogSegments
import ServerConfig
import ServerSupport
import SigynServer
import StoreAdmin

/// `sigyn check`: what the server would run with, and why.
struct CheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Check the configuration as `serve` does, and print each value with its origin.")

    @OptionGroup var options: ConfigOptions

    @Flag(help: "Print a file with every key and its default instead.")
    var template = false

    @Flag(help: "Print the settings reference as Markdown instead (docs/reference/configuration.md).")
    var markdown = false

    @Flag(help: "Print the Prometheus alert rules for this release instead (config/prometheus/sigyn.rules.yaml).")
    var prometheusRules = false

    @Flag(help: "Read every segment and WAL object of the store instead; exits 1 if one is corrupt or missing.")
    var deep = false

    func run() throws {
        if template { return print(LoadedConfig.template(), terminator: "") }
        if markdown { return print(LoadedConfig.markdown(), terminator: "") }
        if prometheusRules { return print(HealthAlert.prometheusRules, terminator: "") }
        let loaded = try deep ? options.orInstalled.load() : options.loadAsServerUser()
        if deep { return try checkSegments(loaded.config) }
        let server = try Server(loaded)
        try server.review()
        print(loaded.yaml(), terminator: "")
        if server.lacksCredentials {
            print("\n# Note: a server without credentials is closed. Run `sigyn init` or `sigyn setup-link`.")
        }
    }

    private func checkSegments(_ config: Config) throws {
        let outcome = try StoreAdmin(config).check { print($0) }
        print(
            "verified \(plural(outcome.segments, "segment")): \(plural(outcome.blocks, "block")), \(plural(outcome.rows, "line")), \(outcome.storedBytes) bytes"
        )
        if outcome.damaged > 0 {
            throw CommandFailure(sentence: "found \(plural(outcome.damaged, "damaged object")): see docs/how-to/recovery.md")
        }
    }
}
