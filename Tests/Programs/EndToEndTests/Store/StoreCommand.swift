import Synchronization
import TestSupport

/// A finished `sigyn` command.
struct StoreCommand: CustomStringConvertible {
    private static let count = Atomic(0)

    let exit: ChildProcess.Exit?
    let text: String

    /// Runs it with the configuration and data directory of a server.
    init(_ arguments: [String], like server: ServerProcess) throws {
        let output = "\(server.logPath).\(Self.count.add(1, ordering: .relaxed).newValue)"
        let child = try ChildProcess(
            Programs.sigyn, arguments + ["--data", server.dataFolder] + (server.configuration.map { ["--config", $0] } ?? []),
            environment: StoreOnS3.environment, output: output, error: output)
        exit = child.wait()
        text = child.output
    }

    var succeeded: Bool { exit == .status(0) }

    func failed(with reason: String) -> Bool { exit == .status(1) && text.contains(reason) }

    var description: String { "\(exit.map { "\($0)" } ?? "still running"): \(text)" }
}
