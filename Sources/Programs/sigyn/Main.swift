import ArgumentParser
import BuildInfo
import Glibc
import ServerSupport
import SigynServer

/// A Loki-compatible log store in one program.
struct Sigyn: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sigyn", abstract: "A log store with Loki's HTTP API and LogQL.",
        discussion: "Exit status: 0 success, 1 failure, 64 invalid arguments. Errors are reported on stderr.",
        version: SigynVersion.line(program: "sigyn"),
        subcommands: [
            InitCommand.self, ServeCommand.self, CheckCommand.self, InspectCommand.self, HashPasswordCommand.self,
            BackupCommand.self, RestoreCommand.self, ActivateCommand.self, MoveCommand.self, CatalogCommand.self, RetentionCommand.self,
            ImportCommand.self, DoctorCommand.self, SetupLinkCommand.self, DemoCommand.self,
        ])
}

@main
enum Main {
    static func main() async {
        // A client that goes away, or a pipe that closes, is an error to handle and no reason to die.
        signal(SIGPIPE, SIG_IGN)
        // SQLite and Foundation create files too.
        umask(0o077)
        do {
            try Restart.closeInheritedDescriptors()
            var command = try Sigyn.parseAsRoot()
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
        } catch {
            Self.end(error)
        }
        exit(0)
    }

    /// Skips the exit handlers: OpenSSL's frees memory that threads which are still ending also free.
    private static func exit(_ status: Int32) -> Never {
        StandardError.flushBeforeExit()
        _exit(fflush(nil) == 0 ? status : max(status, 1))
    }

    /// One sentence, then the exit status; help and version go to stdout.
    private static func end(_ error: any Error) -> Never {
        let code = Sigyn.exitCode(for: error)
        if code == .failure {
            StandardError.print("sigyn: \(error)", isLast: true)
            if (error as? CommandFailure)?.isUsage == true { exit(ExitCode.validationFailure.rawValue) }
        } else if code == .success {
            print(Sigyn.fullMessage(for: error))
        } else {
            StandardError.print("sigyn: \(Sigyn.message(for: error)) (`sigyn --help` lists commands and flags)")
        }
        exit(code.rawValue)
    }
}
