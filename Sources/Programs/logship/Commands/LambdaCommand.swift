import ArgumentParser
import Glibc
import LogShipping
import ShipSetup

struct LambdaCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lambda", abstract: "Run as an AWS Lambda custom runtime (docs/how-to/aws.md).",
        discussion: "Reads logship.yaml in the package, or the file in LOGSHIP_CONFIG. Without a file, it uses WRITE_ADDRESS and "
            + "lambda-promtail's other variables.")

    func run() throws {
        guard let api = Self.variable("AWS_LAMBDA_RUNTIME_API") else {
            throw CommandFailure("AWS_LAMBDA_RUNTIME_API is not set: this command is started by AWS Lambda")
        }
        try StandardError.withQueue {
            do { try Self.work(api) } catch {
                LambdaWorker.failStart(api: api, "\(error)")
                throw error
            }
        }
    }

    private static func work(_ api: String) throws {
        let reader = ConfigReader(variable: ConfigFile.variable, file: ConfigFile.bytes)
        let named = variable("LOGSHIP_CONFIG")
        let config: ShipConfig
        if let bytes = ConfigFile.bytes(named ?? "\(variable("LAMBDA_TASK_ROOT") ?? ".")/logship.yaml") {
            config = try reader.read(bytes)
            for note in try LambdaEnvironment.unused(variable, by: bytes) { StandardError.say(note) }
        } else if let named {
            throw CommandFailure("cannot read LOGSHIP_CONFIG \(named): \(String(cString: strerror(errno)))")
        } else if errno != ENOENT {
            throw CommandFailure("cannot read logship.yaml: \(String(cString: strerror(errno)))")
        } else {
            let environment = try LambdaEnvironment(variable)
            for note in environment.notes { StandardError.say(note) }
            config = try environment.config(reader)
        }
        var place = AWSPlace()
        place.s3Endpoint = variable("LOGSHIP_S3_ENDPOINT")
        try LambdaWorker(config, place: place).run(api: api)
    }

    private static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 } }
}
