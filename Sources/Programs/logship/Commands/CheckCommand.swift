import ArgumentParser
import LogModel
import LogShipping
import ShipSetup

struct CheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Validate the configuration, and list its targets and sources.")

    @OptionGroup var file: ConfigFile
    @Flag(help: "Print the settings reference as Markdown instead (docs/reference/logship-configuration.md).") var markdown = false

    func run() throws {
        if markdown { return print(ConfigPage.markdown, terminator: "") }
        let config = try file.read()
        for target in config.targets {
            print("target \(target.name): \(target.url)\(target.bufferFolder.map { ", buffer in \($0)" } ?? "")")
        }
        for source in config.sources { print("source \(source.name): \(source.summary)") }
        print("\(file.config) is valid")
    }
}
