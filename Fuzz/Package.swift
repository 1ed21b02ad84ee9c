// swift-tools-version:6.2
import PackageDescription

// A package of its own: everything in it is built with libFuzzer's instrumentation (scripts/test/fuzz). It reads the project's sources through
// links and lists them again, because a dependency on the project would bring all that the server depends on.

/// As in the project's own Package.swift.
let house: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
]

func library(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .target(name: name, dependencies: dependencies, path: "Libraries/\(name)", exclude: exclude, swiftSettings: house)
}

let package = Package(
    name: "fuzz",
    platforms: [.macOS(.v15)],
    dependencies: [.package(url: "https://github.com/jpsim/Yams", from: "6.2.2")],
    targets: [
        .executableTarget(name: "fuzz", dependencies: ["FuzzTargets"], swiftSettings: house + [.unsafeFlags(["-parse-as-library"])]),
        .target(
            name: "FuzzTargets",
            dependencies: [
                "AWS", "CShims", "GoTemplate", "LineStages", "LogCatalog", "LogEngine", "LogModel", "LogParsing", "LogQL", "LogStorage",
                "LokiAPI", "Rules", "TestSupport",
            ],
            path: "FuzzTargets", swiftSettings: house),
        // Links to the files of Tests/TestSupport that targets use; the whole module needs Swift Testing.
        .target(name: "TestSupport", swiftSettings: house),
        library(
            "Rules",
            ["GoTemplate", "LogEngine", "LogModel", "LogQL", "LogStorage", "LokiAPI", "YAMLInput", .product(name: "Yams", package: "Yams")]),
        library("YAMLInput", ["LogModel", .product(name: "Yams", package: "Yams")]),
        library(
            "LogEngine", ["CShims", "GoTemplate", "LineStages", "LogModel", "LogQL", "LogStorage"], exclude: ["Parse/README.md"]),
        library("LokiAPI", ["CShims", "HTTPTransport", "LogModel"]),
        library("GoTemplate", ["LogModel"], exclude: ["README.md"]),
        library("LineStages", ["CShims", "LogModel", "LogQL"]),
        library("LogQL", ["CShims", "LogModel"]),
        library("LogStorage", ["CShims", "LogCatalog", "LogModel", "ObjectStores"], exclude: ["Columns/README.md"]),
        library("LogCatalog", ["CShims", "CSQLite", "LogModel"]),
        library("ObjectStores", ["AWS", "CShims", "HTTPTransport", "LogModel"]),
        library("AWS", ["CShims", "HTTPTransport", "LogModel"]),
        library("HTTPTransport", ["CShims", "LogModel"]),
        library("LogParsing", ["CShims", "LogModel"]),
        library("LogModel", ["CShims"]),
        .target(name: "CSQLite", path: "Libraries/CSQLite", linkerSettings: [.linkedLibrary("sqlite3")]),
        .target(
            name: "CShims", path: "Libraries/CShims", exclude: ["README.md"],
            cSettings: [.define("_GNU_SOURCE")],
            linkerSettings: ["zstd", "lz4", "snappy", "z", "bz2", "lzma", "re2", "curl", "crypt", "crypto", "ssl"].map {
                .linkedLibrary($0)
            }),
    ],
    cxxLanguageStandard: .cxx17
)
