import ArgumentParser
import Glibc
import LogShipping
import ShipSetup

struct ConvertCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "convert", abstract: "Convert a Promtail or Alloy configuration: logship convert promtail.yaml > logship.yaml",
        discussion: "Every key is carried over or reported. If leaving one out could ship more data, or unmasked data, the result has "
            + "the key `unresolved`, and does not run until you delete it.")

    @Argument(help: "Promtail's YAML file, or Alloy's configuration file or directory.") var file: String
    @Option(help: "The push URL, if Promtail got it from -client.url.") var clientUrl: String?

    func run() throws {
        var info = stat()
        let isDirectory = stat(file, &info) == 0 && info.st_mode & S_IFMT == S_IFDIR
        guard let bytes = isDirectory ? [] : ConfigFile.bytes(file) else { throw CommandFailure("cannot read \(file)") }
        let converter: Conversion
        do {
            converter = try isDirectory ? .convert(directory: file, read: ConfigFile.bytes) : .convert(bytes, clientURL: clientUrl)
        } catch { throw CommandFailure("\(file): \(error)") }
        for note in converter.notes { StandardError.say("not carried over: \(note)") }
        for problem in converter.unresolved { StandardError.say("needs a decision: \(problem)") }
        if !converter.unresolved.isEmpty { StandardError.say("the result does not run until you delete its key `unresolved`") }
        print(converter.yaml, terminator: "")
    }
}
