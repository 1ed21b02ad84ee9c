import TestSupport

/// The log shippers of other projects that scripts/test/clients brings.
enum ClientScripts {
    struct Failure: Error, CustomStringConvertible {
        var description: String
    }

    static let root = Repository.root

    static var python: String {
        OutsideTools.clients.expectDeclared()
        return root + "/.venv/bin/python"
    }
    static var syslogNG: String { root + "/scripts/test/clients/syslog-ng" }

    /// What a program wrote to its standard output.
    ///
    /// - Throws: ``Failure`` when it ends with another status than 0, or not within three minutes.
    static func run(_ name: String, _ program: String, _ arguments: [String], _ folder: TemporaryFolder) throws -> String {
        let process = try ChildProcess(
            program, arguments, output: "\(folder.path)/\(name).out", error: "\(folder.path)/\(name).err")
        let exit = process.wait()
        guard exit == .status(0) else {
            throw Failure(
                description: "\(name) ended with \(exit.map { "\($0)" } ?? "nothing, it still runs"):\n\(process.error)\(process.output)")
        }
        return process.output
    }
}
