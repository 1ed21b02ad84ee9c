import Glibc
import Testing

/// The tests that `SIGYN_TESTS` selects.
private enum Selection: String {
    /// Neither slow tests nor those with outside servers or clients.
    case core
    /// The default: the core tests and those whose tools are installed. Only this selection skips
    /// a test that lacks a tool; the others fail it.
    case installed = ""
    case all

    static let current: Selection = {
        let name = getenv("SIGYN_TESTS").map { String(cString: $0) } ?? ""
        guard let selection = Selection(rawValue: name) else {
            fatalError("invalid SIGYN_TESTS `\(name)`: expected core or all")
        }
        return selection
    }()
}

extension Trait where Self == ConditionTrait {
    /// Marks a test that takes several seconds of CPU time.
    public static var slow: Self {
        .enabled(if: Selection.current == .all, "slow: set SIGYN_TESTS=all")
    }
}

extension Trait where Self == OutsideTools {
    /// Marks a test that runs programs of other projects.
    public static func needs(_ tools: OutsideTools) -> Self { tools }
}

/// Programs of other projects, which one script installs. Tests never install them.
public struct OutsideTools: TestTrait, SuiteTrait {
    /// python3, curl, openssl and cc.
    public static let commands = Self("scripts/setup/system-packages tests", isCore: true)
    /// SeaweedFS, moto, cfn-lint and the AWS CLI.
    public static let servers = Self("scripts/setup/venv all")
    /// Prometheus, Alertmanager and log shippers.
    public static let clients = Self("scripts/test/clients/install")

    private let installer: String
    private let isCore: Bool
    private let isInstalled: Bool

    public var isRecursive: Bool { true }

    private init(_ installer: String, isCore: Bool = false) {
        self.installer = installer
        self.isCore = isCore
        let probe = try? ChildProcess(
            "/bin/sh", ["-c", #""$0"/\#(installer)"#, Repository.root],
            environment: ["SIGYN_INSTALL": "0"], output: "/dev/null", error: "/dev/null")
        isInstalled = probe?.wait() == .status(0)
    }

    public func prepare(for test: Test) async throws {
        if Selection.current == .core && !isCore {
            try await skip(test, "needs outside servers, which SIGYN_TESTS=core excludes")
        }
        if isInstalled { return }
        let reason = "outside tools are not installed: run `\(installer)`"
        guard Selection.current == .installed else { throw ConditionFailure(description: reason) }
        try await skip(test, reason)
    }

    /// Fails a test that lacks this trait, which would otherwise fail only on other machines.
    public func expectDeclared() {
        guard let test = Test.current else { return }
        if test.traits.contains(where: { ($0 as? Self)?.installer == installer }) { return }
        Issue.record("the test needs the `.needs` trait for the tools of \(installer)")
    }

    private func skip(_ test: Test, _ reason: String) async throws {
        try await ConditionTrait.disabled(Comment(rawValue: reason)).prepare(for: test)
    }
}
