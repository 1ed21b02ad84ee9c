import TestSupport
import Testing

/// The rules of ARCHITECTURE.md for the `uses` lists of Package.swift. SwiftPM rejects cycles, but lets a module import its indirect
/// dependencies.
@Suite struct LayeringTests {
    private static let modules = SwiftText.manifestModules(Repository.text("Package.swift") ?? "")
    private static let system: Set<String> = ["Glibc", "Musl", "Darwin", "Synchronization"]

    /// Modules that are not in the manifest's lists, and the only modules that may import them.
    private static let toolchainUsers: [String: Set<String>] = [
        "CYaml": ["YAMLInput"], "Dispatch": ["logq", "LogqLines"], "FoundationNetworking": ["SigynLogging"],
        "Foundation": ["SigynLogging", "logq", "sigyn"], "FoundationEssentials": ["sigyn", "LokiImport", "JSONCoding"],
    ]

    /// The folders of Sources, each with its level in the diagram of ARCHITECTURE.md.
    private static let levels = [
        "Programs": 4, "Agent": 3, "Server": 3, "Queries": 2, "Storage": 1, "Shared": 0,
        "Standalone": 0,
    ]

    /// Returns nil for a module of another package.
    private static func layer(of module: String) -> String? {
        levels.keys.first { Repository.exists("Sources/\($0)/\(module)") }
    }

    private static func dependencies(of module: String) -> Set<String> {
        var found = modules[module] ?? []
        while true {
            let next = found.union(found.flatMap { modules[$0] ?? [] })
            if next == found { return found }
            found = next
        }
    }

    @Test func `the folders of Sources and Tests are the layers`() {
        func folders(of root: String) -> Set<String> {
            let files = Repository.files(below: root, endingIn: "")
            return Set(files.map { String($0.split(separator: "/")[1]) })
        }
        #expect(folders(of: "Sources") == Set(Self.levels.keys))
        #expect(folders(of: "Tests").symmetricDifference(Self.levels.keys) == ["AllLayers"])
    }

    @Test(arguments: modules.keys.sorted())
    func `a module uses only its own layer and lower ones`(module: String) throws {
        let layer = try #require(Self.layer(of: module))
        let level = try #require(Self.levels[layer])
        let lowerLayers = Self.levels.filter { $0.value < level }.keys
        let usedLayers = Set(Self.dependencies(of: module).compactMap(Self.layer))
        #expect(usedLayers.subtracting(lowerLayers).subtracting([layer]) == [])
    }

    @Test func `queries see storage only through LogScan`() {
        let queries = Self.modules.keys.filter { Self.layer(of: $0) == "Queries" }
        let used = Set(queries.flatMap(Self.dependencies))
        #expect(used.filter { Self.layer(of: $0) == "Storage" } == ["LogScan"])
    }

    @Test func `every directory of Swift sources is a module of the manifest`() {
        let directories = Set(Repository.files(below: "Sources", endingIn: ".swift").map { String($0.split(separator: "/")[2]) })
        #expect(directories.symmetricDifference(Self.modules.keys) == ["BuildInfo", "Programs"])
    }

    @Test(arguments: modules.keys.sorted())
    func `a module imports exactly what the manifest lists`(module: String) throws {
        let layer = try #require(Self.layer(of: module))
        let files = Repository.files(below: "Sources/\(layer)/\(module)", endingIn: ".swift")
        let imports = Set(files.flatMap { SwiftText.imports(Repository.text($0) ?? "") })
        let listed = imports.subtracting(Self.system).filter { Self.toolchainUsers[$0]?.contains(module) != true }
        #expect(listed == Self.modules[module])
    }

    @Test(arguments: [
        ("logq", ["CSQLite", "LogStorage", "NIOCore"]),
        ("logship", ["CSQLite", "LogEngine", "LogScan", "NIOCore"]),
        ("LogAnalysis", ["LokiAPI"]),
        ("LogEngine", ["ChangeStatistics", "LokiAPI"]),
        ("LogColumns", ["LogCatalog", "ObjectStores"]),
        ("LogWAL", ["LogColumns", "LogScan"]),
        ("StoreTools", ["LokiAPI", "Logging", "NIOCore"]),
        ("HTTPServer", ["LogScan", "LogQL", "ServerConfig"]),
        ("Ruler", ["LogSnapshots", "NIOCore"]),
    ])
    func `a module does not depend on these, even indirectly`(module: String, others: [String]) {
        #expect(!Self.dependencies(of: module).isEmpty)
        #expect(Self.dependencies(of: module).intersection(others) == [])
    }

    /// A snapshot of a store can only be taken in a file that imports LogSnapshots. StoreTools reads stores for commands, not for requests.
    @Test(arguments: [
        ("LogSnapshots", ["TenantData", "StoreTools"]),
        ("NIOCore", ["HTTPServer", "SigynServer"]),
        ("CSQLite", ["LogCatalog"]),
        ("Migrations", ["LogCatalog", "SharedCatalog", "StoreTools", "Rules", "SigynServer"]),
        ("ArgumentParser", ["sigyn", "logq", "logship"]),
    ])
    func `only these modules import a module`(module: String, users: [String]) {
        #expect(Set(Self.modules.filter { $0.value.contains(module) }.keys) == Set(users))
    }

    @Test func `SigynLogging has no unsafe flags, which a versioned dependency must not have`() throws {
        #expect(try #require(Repository.text("Package.swift")).contains(#"module("SigynLogging", .warm,"#))
    }

    @Test(arguments: [
        ("import Glibc", ["Glibc"]), ("@testable import LogQL\nimport Testing", ["LogQL", "Testing"]),
        ("public import LogModel", ["LogModel"]),
        ("import struct LogModel.Labels", ["LogModel"]), ("    import Foundation", ["Foundation"]),
        ("@preconcurrency import NIOCore", ["NIOCore"]),
        ("// import Foundation", []), ("let important = 1", []),
    ])
    func `imports are read in every form`(text: String, modules: [String]) {
        #expect(SwiftText.imports(text) == modules)
    }
}
