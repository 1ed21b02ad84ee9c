// swift-tools-version:6.2
import Foundation
import PackageDescription

// A package of its own: everything in it is built with libFuzzer's instrumentation (scripts/test/fuzz). It reads the project's sources through
// links, because a dependency on the project would bring all that the server depends on. Dependencies are derived from the imports.

/// As in the project's own Package.swift.
let house: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
]

let cTargets: [Target] = [
    .target(name: "CNghttp2", path: "Libraries/Server/CNghttp2", linkerSettings: [.linkedLibrary("nghttp2")]),
    .target(name: "CSQLite", path: "Libraries/Storage/CSQLite", linkerSettings: [.linkedLibrary("sqlite3")]),
    .target(
        name: "CShims", path: "Libraries/Shared/CShims", exclude: ["README.md"],
        cSettings: [.define("_GNU_SOURCE")],
        linkerSettings: ["zstd", "lz4", "snappy", "z", "bz2", "lzma", "re2", "curl", "crypt", "crypto", "ssl"].map { .linkedLibrary($0) }),
]

/// Returns the directory of one of our modules. TestSupport has links to the files that targets use; the whole module needs Swift Testing.
func path(of module: String) -> String? {
    let libraries = ["Agent", "Server", "Queries", "Storage", "Shared"].map { "Libraries/\($0)/\(module)" }
    return ([module, "Sources/\(module)"] + libraries).first {
        FileManager.default.fileExists(atPath: "\(Context.packageDirectory)/\($0)")
    }
}

/// Returns the targets of a Swift module and of all that it imports.
@MainActor func targets(from root: String) throws -> [Target] {
    var found: [String: Target] = Dictionary(uniqueKeysWithValues: cTargets.map { ($0.name, $0) })
    var pending = [root]
    while let name = pending.popLast() {
        guard found[name] == nil, let relativePath = path(of: name) else { continue }
        let directory = "\(Context.packageDirectory)/\(relativePath)/"
        let files = try FileManager.default.subpathsOfDirectory(atPath: directory)
        let sources = try files.filter { $0.hasSuffix(".swift") }.map { try String(contentsOfFile: directory + $0, encoding: .utf8) }
        let lines = sources.flatMap { $0.split(separator: "\n") }
        let imports = Set(lines.filter { $0.hasPrefix("import ") }.map { String($0.dropFirst("import ".count)) })
        let own = imports.filter { path(of: $0) != nil }.sorted()
        let others: [Target.Dependency] = imports.contains("Yams") ? [.product(name: "Yams", package: "Yams")] : []
        found[name] = .target(
            name: name, dependencies: own.map { .byName(name: $0) } + others, path: relativePath,
            exclude: files.filter { $0.hasSuffix(".md") }, swiftSettings: house)
        pending += own
    }
    return found.values.sorted { $0.name < $1.name }
}

let package = Package(
    name: "fuzz",
    platforms: [.macOS(.v15)],
    dependencies: [.package(url: "https://github.com/jpsim/Yams", from: "6.2.2")],
    targets: try targets(from: "FuzzTargets") + [
        .executableTarget(name: "fuzz", dependencies: ["FuzzTargets"], swiftSettings: house + [.unsafeFlags(["-parse-as-library"])])
    ],
    cxxLanguageStandard: .cxx17
)
