import Glibc
import TestSupport
import Testing

extension EndToEnd {
    /// Packages of other people that log through `SigynLogging` (docs/decisions/0015). Their dependencies come from where SwiftPM finds them.
    @Suite(.serialized, .slow) struct AppPackageTests {
        let folder = TemporaryFolder()

        @Test func `an app that depends on a git tag builds without the server's C libraries, and its line arrives`() throws {
            // The tag is of the checkout as it stands now, committed or not.
            let repository = "\(folder.path)/sigyn"
            let git = [
                "--git-dir=\(repository)/.git", "--work-tree=\(Repository.root)", "-c", "user.name=test", "-c", "user.email=test@localhost",
            ]
            try Tool.succeed("git", ["init", "--quiet", repository])
            try Tool.succeed("git", git + ["add", "--all"])
            try Tool.succeed("git", git + ["commit", "--quiet", "--message", "as it is"])
            try Tool.succeed("git", git + ["tag", "1.2.3"])
            let app = "\(folder.path)/app"
            mkdir(app, 0o755)
            folder.write("app/Package.swift", Self.manifest(repository))
            folder.write("app/App.swift", Self.source)
            // Whole modules without optimization compile fastest.
            let configuration = ["-c", "release", "-Xswiftc", "-Onone", "-debug-info-format", "none"]
            try build(["--package-path", app] + configuration)

            let program = "\(app)/.build/release/App"
            // No file of the C target was compiled, so no header of these libraries was looked for. Foundation brings a libcurl of its own.
            func objects(_ target: String) -> [String] {
                TemporaryFolder.entries("\(app)/.build/release/\(target).build").filter { $0.hasSuffix(".o") }
            }
            #expect(!objects("SigynLogging").isEmpty && objects("CShims").isEmpty && objects("LogModel").isEmpty)
            let libraries = try Tool.succeed("ldd", [program])
            for name in ["snappy", "lz4", "re2", "sqlite", "libcrypt.so"] { #expect(!libraries.contains(name), "\(libraries)") }

            let server = ServerProcess(in: folder)
            try server.start()
            defer { _ = server.terminate() }
            let run = try ChildProcess(program, [server.url], output: "\(folder.path)/app.out", error: "\(folder.path)/app.err")
            #expect(run.wait() == .status(0), "\(run.error)")
            // On its way out the app has sent everything.
            let answer = try server.get("/loki/api/v1/query_range", ["query": #"{service_name="app"} | order="7" | detected_level="warn""#])
            #expect(try StreamsAnswer(answer.body).lines == ["paid"], "\(run.error)")
        }

        /// Hummingbird and all below it are built for this: minutes, so `make check SUITE=long` only.
        @Test(.enabled(if: getenv("SIGYN_TEST_LONG") != nil)) func `the example's server logs its requests`() throws {
            let scratch = "\(folder.path)/build"
            try build(["--package-path", "\(Repository.root)/Examples/LoggingServer", "--scratch-path", scratch])
            let server = ServerProcess(in: folder)
            try server.start()
            defer { _ = server.terminate() }
            let port = Loopback.freePort()
            let example = try ChildProcess(
                "\(scratch)/debug/LoggingServer", [server.url, "\(port)"], output: "\(folder.path)/example.out",
                error: "\(folder.path)/example.err")
            try example.waitUntil { (try? HTTPConnection(port: port).send("GET", "/hello/ada").status) == 200 }
            example.send(SIGTERM)
            #expect(example.wait() == .status(0), "\(example.error)")
            let answer = try server.get("/loki/api/v1/query_range", ["query": #"{service_name="hello"} | name="ada""#])
            #expect(try StreamsAnswer(answer.body).lines == ["greeted"], "\(example.error)")
        }

        private func build(_ arguments: [String]) throws {
            let build = try ChildProcess(
                "/usr/bin/env", ["swift", "build"] + arguments, output: "\(folder.path)/build.out", error: "\(folder.path)/build.err")
            let exit = build.wait(seconds: 1800)
            try #require(exit == .status(0), "\(build.output.suffix(3000))\(build.error.suffix(3000))")
        }

        private static func manifest(_ repository: String) -> String {
            """
            // swift-tools-version:6.2
            import PackageDescription

            let package = Package(
                name: "app",
                platforms: [.macOS(.v15)],
                dependencies: [
                    .package(url: "file://\(repository)", from: "1.0.0"),
                    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
                    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
                ],
                targets: [
                    .executableTarget(
                        name: "App",
                        dependencies: [
                            .product(name: "Logging", package: "swift-log"),
                            .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
                            .product(name: "SigynLogging", package: "sigyn"),
                        ],
                        path: ".", sources: ["App.swift"])
                ])
            """
        }

        /// As the README of SigynLogging shows it, with a service that logs one line and is done.
        private static let source = """
            import Logging
            import ServiceLifecycle
            import SigynLogging

            struct Shop: Service {
                let logger: Logger

                func run() async throws { logger.warning("paid", metadata: ["order": "7"]) }
            }

            @main struct App {
                static func main() async throws {
                    let shipper = LogShipper(LogShipper.Configuration(url: CommandLine.arguments[1], labels: ["service_name": "app"]))
                    LoggingSystem.bootstrap { LokiLogHandler(label: $0, shipper: shipper) }
                    let logger = Logger(label: "app")
                    let shop = ServiceGroupConfiguration.ServiceConfiguration(
                        service: Shop(logger: logger), successTerminationBehavior: .gracefullyShutdownGroup)
                    try await ServiceGroup(configuration: .init(services: [.init(service: shipper), shop], logger: logger)).run()
                }
            }
            """
    }
}
