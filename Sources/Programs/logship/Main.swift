import ArgumentParser
import BuildInfo

/// Ships logs: `logship run --config logship.yaml`.
@main
struct Logship: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logship",
        abstract: "Ship logs from files, Docker, Kubernetes, stdin, syslog, journald, S3 and CloudWatch to Sigyn or Loki.",
        version: SigynVersion.line(program: "logship"),
        subcommands: [RunCommand.self, CheckCommand.self, TestCommand.self, OnceCommand.self, LambdaCommand.self, ConvertCommand.self])
}
