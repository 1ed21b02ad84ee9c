// swift-tools-version:6.2
import PackageDescription

/// The house settings: Swift 6 mode everywhere, and imports that say what they leak.
let house: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
]

/// Decides which builds optimize a module. Optimization takes most of the build time (decision 0006).
enum Heat {
    /// Works on every line: optimized in the release and in the development build.
    case hot
    /// Works once per request or object, or is not part of the server: optimized in the release build.
    case warm
    /// Works at startup, in a command or on a schedule, and leaves the work on lines to other modules: never optimized.
    case cold

    /// LLVM repeats much of the work of these passes, so the development build saves their time.
    private static let repeatedPasses = [
        "loop-invariant-code-motion", "redundant-load-elimination", "early-redundant-load-elimination",
        "dead-store-elimination", "bcopts",
    ]

    private static let optimization =
        Context.environment["SIGYN_BUILD"] == "dev"
        ? ["-Osize", "-Xllvm", "-sil-disable-pass=" + repeatedPasses.joined(separator: ",")] : ["-O"]

    var settings: [SwiftSetting] {
        switch self {
        // The development build passes -Onone for all modules; a frontend flag takes precedence over it.
        case .hot: [.unsafeFlags(Self.optimization.flatMap { ["-Xfrontend", $0] }, .when(configuration: .release))]
        case .warm: []
        case .cold: [.unsafeFlags(["-Onone"], .when(configuration: .release))]
        }
    }
}

/// The packages of other people's modules.
let packages = [
    "ArgumentParser": "swift-argument-parser", "HTTPTypes": "swift-http-types", "Logging": "swift-log", "NIOCore": "swift-nio",
    "NIOEmbedded": "swift-nio", "NIOHTTP1": "swift-nio", "NIOPosix": "swift-nio", "NIOWebSocket": "swift-nio",
    "ServiceLifecycle": "swift-service-lifecycle", "Yams": "Yams",
]

func dependencies(_ modules: [String]) -> [Target.Dependency] {
    modules.map { name in packages[name].map { .product(name: name, package: $0) } ?? .byName(name: name) }
}

func module(_ name: String, _ heat: Heat, uses: [String], exclude: [String] = []) -> Target {
    .target(name: name, dependencies: dependencies(uses), exclude: exclude, swiftSettings: house + heat.settings)
}

func program(_ name: String, _ heat: Heat, uses: [String]) -> Target {
    .executableTarget(name: name, dependencies: dependencies(uses), swiftSettings: house + heat.settings)
}

func tests(_ name: String, uses: [String], exclude: [String] = []) -> Target {
    .testTarget(name: name, dependencies: dependencies(uses), exclude: exclude, swiftSettings: house)
}

func testLibrary(_ name: String, uses: [String]) -> Target {
    .target(name: name, dependencies: dependencies(uses), swiftSettings: house)
}

// ARCHITECTURE.md describes the modules. Each imports only what it lists here, and LayeringTests
// has the rules for these lists.
let folders: KeyValuePairs<String, [Target]> = [
    "Sources/Programs": [
        .target(name: "Programs", dependencies: ["sigyn", "logq", "logship"]),
        program(
            "sigyn", .cold,
            uses: [
                "APIClient", "APIParameters", "ArgumentParser", "BuildInfo", "Delivery", "HTTPServer", "HTTPTransport", "LogCatalog",
                "LogEngine", "LogModel", "LogQL", "LogRetention", "LogSegments", "LokiAPI", "LokiImport", "ObjectStores", "ServerConfig",
                "ServerSupport", "SigynAPI", "SigynServer", "StoreAdmin", "StoreTools", "TenantData", "YAMLInput", "Yams",
            ]),
        program(
            "logq", .cold,
            uses: [
                "APIClient", "APIParameters", "ArgumentParser", "BuildInfo", "Delivery", "LineReading", "LogAnalysis", "LogModel", "LogQL",
                "LogqLines", "LokiAPI", "PlainSearch", "Rules", "SigynAPI",
            ]),
        module(
            "LogqLines", .warm,
            uses: [
                "APIClient", "ErrorResponses", "LogAnalysis", "LogEngine", "LogModel", "LogParsing", "LogQL", "LogScan", "LogShipping",
                "LokiAPI", "PlainSearch", "SigynAPI",
            ]),
        program("logship", .cold, uses: ["ArgumentParser", "BuildInfo", "Delivery", "LogModel", "LogParsing", "LogShipping", "ShipSetup"]),
        module("LokiImport", .warm, uses: ["APIClient", "Delivery", "LogModel", "LokiAPI", "Rules", "ServerSupport"]),
    ],
    "Sources/Agent": [
        module(
            "ShipSetup", .cold,
            uses: ["AWS", "AlloySyntax", "Delivery", "HTTPTransport", "LogModel", "LogParsing", "LogShipping", "YAMLInput", "Yams"]),
        module("AlloySyntax", .cold, uses: ["LogModel"]),
        module(
            "LogShipping", .warm,
            uses: [
                "AWS", "CMaxMind", "CShims", "Delivery", "GoTemplate", "HTTPTransport", "LineReading", "LineRules", "LineStages",
                "LogModel", "LogParsing", "LogQL", "LokiAPI", "ObjectStores", "Settings", "YAMLInput", "Yams",
            ]),
        .target(name: "CMaxMind", cSettings: [.define("_GNU_SOURCE")], linkerSettings: [.linkedLibrary("maxminddb")]),
    ],
    "Sources/Server": [
        module(
            "SigynServer", .warm,
            uses: [
                "APIParameters", "BuildInfo", "CJOSE", "CShims", "Delivery", "Documents", "ErrorResponses", "HTTPServer",
                "HTTPTransport", "HTTPTypes",
                "IngestRules", "LineRules", "LogAnalysis", "LogCatalog", "LogEngine", "LogModel", "LogParsing", "LogQL", "LogRetention",
                "LogScan", "LogStorage", "Logging", "LokiAPI", "Migrations", "NIOCore", "NIOWebSocket", "ObjectStores", "PeerClient",
                "PlainSearch", "Ruler", "Rules", "ServerConfig", "ServerSupport", "SharedCatalog", "SigynAPI", "StoreAdmin", "StoreTools",
                "TenantData", "WebPage", "WorkScheduling",
            ]),
        module(
            "TenantData", .warm,
            uses: [
                "APIParameters", "BuildInfo", "Documents", "IngestRules", "JSONCoding", "LineRules", "LogAnalysis", "LogCatalog",
                "LogEngine", "LogModel", "LogQL", "LogRetention", "LogScan", "LogSnapshots", "LogStorage", "Logging", "LokiAPI", "Rules",
                "ServerConfig", "ServerSupport", "SigynAPI", "WorkScheduling",
            ]),
        module(
            "Ruler", .cold,
            uses: [
                "AWS", "BuildInfo", "Delivery", "Documents", "HTTPTransport", "JSONCoding", "LogCatalog", "LogEngine", "LogModel", "LogQL",
                "Logging", "LokiAPI", "ObjectStores", "Rules", "ServerConfig", "ServerSupport", "SigynAPI", "WorkScheduling",
            ]),
        module("Documents", .cold, uses: ["JSONCoding", "LogCatalog", "LogModel", "LogQL", "Logging", "LokiAPI", "ServerSupport"]),
        module(
            "StoreAdmin", .cold,
            uses: [
                "AWS", "BuildInfo", "JSONCoding", "LogCatalog", "LogModel", "LogRetention", "LogSegments", "LogStorage", "LogWAL",
                "Logging", "ObjectStores", "PeerClient", "ServerConfig", "ServerSupport", "SharedCatalog", "StoreTools",
            ]),
        module(
            "PeerClient", .warm,
            uses: [
                "HTTPServer", "HTTPTransport", "LogCatalog", "LogModel", "LogStorage", "Logging", "ServerSupport",
                "SharedCatalog",
            ]),
        module("WorkScheduling", .warm, uses: ["CShims", "LogEngine", "LogModel", "LokiAPI", "ServerConfig", "ServerSupport"]),
        module(
            "ServerConfig", .cold,
            uses: [
                "AWS", "Delivery", "HTTPTransport", "IngestRules", "LineRules", "LogCatalog", "LogModel", "LogQL", "LogRetention",
                "LogSegments", "LogStorage", "Logging", "LokiAPI", "ObjectStores", "ServerSupport", "Settings", "SharedCatalog",
                "YAMLInput", "Yams",
            ]),
        module(
            "HTTPServer", .warm,
            uses: [
                "CShims", "GRPCWire", "HTTPTypes", "LogModel", "Logging", "LokiAPI", "NIOCore", "NIOHTTP1", "NIOPosix", "NIOWebSocket",
                "ServerSupport",
            ]),
        module("GRPCWire", .warm, uses: ["CNghttp2", "LogModel", "LokiAPI"]),
        module("ServerSupport", .warm, uses: ["CShims", "Delivery", "LogModel", "Logging", "LokiAPI"]),
        // Embeds the web UI's files.
        .target(name: "WebPage", exclude: ["page"]),
        .target(name: "CJOSE", linkerSettings: ["cjose", "crypto"].map { .linkedLibrary($0) }),
        .target(name: "CNghttp2", linkerSettings: [.linkedLibrary("nghttp2")]),
    ],
    "Sources/Queries": [
        module(
            "ErrorResponses", .warm,
            uses: ["LineReading", "LogAnalysis", "LogEngine", "LogModel", "LogQL", "LokiAPI", "PlainSearch", "SigynAPI"]),
        module(
            "IngestRules", .warm, uses: ["LineReading", "LineRules", "LogEngine", "LogModel", "LogQL", "LogScan", "LokiAPI", "SigynAPI"]),
        module(
            "Rules", .warm,
            uses: [
                "GoTemplate", "LineReading", "LineRules", "LineStages", "LogEngine", "LogModel", "LogQL", "LogScan", "LokiAPI",
                "Migrations", "PlainSearch", "YAMLInput", "Yams",
            ]),
        module(
            "LogAnalysis", .hot,
            uses: [
                "ChangeStatistics", "GoTemplate", "LineReading", "LineStages", "LogEngine", "LogModel", "LogQL", "LogScan", "PlainSearch",
            ]),
        module(
            "LogEngine", .hot, uses: ["CShims", "GoTemplate", "LineReading", "LineStages", "LogModel", "LogQL", "LogScan"],
            exclude: ["Parse/README.md"]),
        module("ChangeStatistics", .cold, uses: ["LogModel"]),
        module("LineRules", .warm, uses: ["CRedaction", "LogModel", "Settings"]),
        module("LineStages", .hot, uses: ["CShims", "LineReading", "LogModel", "LogQL"]),
        module("PlainSearch", .cold, uses: ["LogEngine", "LogModel", "LogQL"]),
        module("LogQL", .warm, uses: ["LogModel"]),
        module("GoTemplate", .warm, uses: ["LogModel"], exclude: ["README.md"]),
        .target(name: "CRedaction"),
    ],
    "Sources/Storage": [
        module(
            "StoreTools", .cold,
            uses: [
                "JSONCoding", "LogCatalog", "LogColumns", "LogModel", "LogRetention", "LogScan", "LogSegments", "LogSnapshots",
                "LogStorage", "LogWAL", "Migrations", "ObjectStores",
            ]),
        module(
            "LogSnapshots", .hot,
            uses: [
                "LogCatalog", "LogColumns", "LogHead", "LogModel", "LogRetention", "LogScan", "LogSegments", "LogStorage", "ObjectStores",
            ]),
        module(
            "LogStorage", .warm,
            uses: [
                "CShims", "LogCatalog", "LogColumns", "LogHead", "LogModel", "LogRetention", "LogScan", "LogSegments", "LogWAL",
                "ObjectStores",
            ]),
        module("LogHead", .hot, uses: ["LogModel", "LogScan", "LogSegments", "LogWAL"]),
        module("LogRetention", .warm, uses: ["JSONCoding", "LogCatalog", "LogModel"]),
        module("LogWAL", .hot, uses: ["CShims", "LogCatalog", "LogModel", "ObjectStores"]),
        module("LogSegments", .hot, uses: ["LogCatalog", "LogColumns", "LogModel", "LogScan", "ObjectStores"]),
        module("LogColumns", .hot, uses: ["CShims", "LogModel", "LogScan"], exclude: ["README.md"]),
        module("LogScan", .hot, uses: ["CShims", "LogModel"]),
        module("SharedCatalog", .warm, uses: ["AWS", "CShims", "JSONCoding", "LogCatalog", "LogModel", "Migrations", "ObjectStores"]),
        module("LogCatalog", .warm, uses: ["CSQLite", "CShims", "JSONCoding", "LogModel", "Migrations"]),
        module("ObjectStores", .warm, uses: ["AWS", "CShims", "Delivery", "HTTPTransport", "LogModel"]),
        .target(name: "CSQLite", linkerSettings: [.linkedLibrary("sqlite3")]),
    ],
    "Sources/Shared": [
        module("APIClient", .warm, uses: ["APIParameters", "CShims", "Delivery", "HTTPTransport", "LogModel", "LokiAPI", "SigynAPI"]),
        module("SigynAPI", .cold, uses: ["JSONCoding", "LogModel", "LokiAPI"]),
        module("APIParameters", .warm, uses: ["LogModel", "LokiAPI"]),
        module("LokiAPI", .hot, uses: ["CShims", "LineReading", "LogModel"]),
        module("LogParsing", .warm, uses: ["CShims", "LineReading", "LogModel"]),
        module("LineReading", .hot, uses: ["CShims", "LogModel"]),
        module("AWS", .warm, uses: ["CShims", "Delivery", "HTTPTransport", "LogModel"]),
        module("Delivery", .warm, uses: ["LogModel"]),
        module("HTTPTransport", .warm, uses: ["CShims", "LogModel"]),
        module("Migrations", .warm, uses: ["LogModel"]),
        module("JSONCoding", .cold, uses: []),
        module("Settings", .cold, uses: ["LogModel", "YAMLInput", "Yams"]),
        module("YAMLInput", .cold, uses: ["LogModel", "Yams"]),
        module("LogModel", .hot, uses: ["CShims"]),
        .target(name: "BuildInfo", swiftSettings: house, plugins: ["CommitPlugin"]),
        .target(
            name: "CShims",
            cSettings: [.define("_GNU_SOURCE")],
            linkerSettings: ["zstd", "lz4", "snappy", "z", "bz2", "lzma", "re2", "curl", "crypt", "crypto", "ssl"].map {
                .linkedLibrary($0)
            }),
    ],
    "Sources/Standalone": [
        // Applications depend on it, so it must stay `.warm`, which has no unsafe flags, and use none of our modules.
        module("SigynLogging", .warm, uses: ["Logging", "ServiceLifecycle"], exclude: ["README.md"])
    ],
    "Tests/Programs": [
        tests(
            "EndToEndTests",
            uses: ["APIClient", "LogCatalog", "LogModel", "Logging", "LokiAPI", "ServiceLifecycle", "SigynLogging", "TestSupport"],
            exclude: ["Fixtures"])
    ],
    "Tests/Agent": [
        tests(
            "LogShippingTests",
            uses: [
                "AWS", "AlloySyntax", "Delivery", "HTTPTransport", "LineReading", "LogModel", "LogParsing", "LogShipping", "ObjectStores",
                "ShipSetup", "TestSupport",
            ],
            exclude: ["Fixtures"])
    ],
    "Tests/Server": [
        tests(
            "SigynServerTests",
            uses: [
                "CShims", "Delivery", "Documents", "HTTPServer", "HTTPTransport", "HTTPTypes", "LogCatalog", "LogEngine", "LogModel",
                "LogRetention", "LogScan", "LogSegments", "LogStorage", "LogWAL", "Logging", "LokiAPI", "NIOCore", "NIOEmbedded",
                "ObjectStores",
                "PeerClient", "Ruler", "Rules", "ServerConfig", "ServerSupport", "SigynServer", "TenantData", "TestSupport",
                "WorkScheduling", "YAMLInput",
            ]),
        tests(
            "SimulationTests",
            uses: [
                "Delivery", "Documents", "LogAnalysis", "LogCatalog", "LogColumns", "LogEngine", "LogModel", "LogQL", "LogRetention",
                "LogScan", "LogSegments", "LogSnapshots", "LogStorage", "LogWAL", "Logging", "LokiAPI", "ObjectStores", "PlainSearch",
                "Ruler", "Rules", "ServerConfig", "SharedCatalog", "SigynServer", "StoreTools", "TenantData", "TestSupport",
            ]),
    ],
    "Tests/Queries": [
        tests("GoTemplateTests", uses: ["GoTemplate", "LogModel", "TestSupport"]),
        tests("LineRulesTests", uses: ["LineRules", "LogModel", "TestSupport"]),
        tests(
            "LogEngineTests",
            uses: [
                "GoTemplate", "LineReading", "LineStages", "LogAnalysis", "LogCatalog", "LogColumns", "LogEngine", "LogModel", "LogQL",
                "LogScan", "LogSegments", "LogSnapshots", "LogStorage", "ObjectStores", "TestSupport",
            ],
            exclude: ["Scripts"]),
        tests("LogQLTests", uses: ["LogModel", "LogQL", "TestSupport"]),
        tests(
            "RulesTests",
            uses: ["LineRules", "LogEngine", "LogModel", "LogQL", "LogScan", "LokiAPI", "Migrations", "Rules", "TestSupport"]),
    ],
    "Tests/Storage": [
        tests("LogCatalogTests", uses: ["LogCatalog", "LogModel", "Migrations", "ObjectStores", "TestSupport"], exclude: ["Fixtures"]),
        tests(
            "LogStorageTests",
            uses: [
                "CShims", "LogCatalog", "LogColumns", "LogHead", "LogModel", "LogRetention", "LogScan", "LogSegments", "LogSnapshots",
                "LogStorage", "LogWAL", "ObjectStores", "StoreTools", "TestSupport",
            ],
            exclude: ["Fixtures"]),
        tests("ObjectStoresTests", uses: ["AWS", "Delivery", "LogModel", "ObjectStores", "TestSupport"]),
        tests("SharedCatalogTests", uses: ["AWS", "LogCatalog", "LogModel", "ObjectStores", "SharedCatalog", "TestSupport"]),
    ],
    "Tests/Shared": [
        tests("AWSTests", uses: ["AWS", "Delivery", "HTTPTransport", "LogModel", "TestSupport"]),
        tests("DeliveryTests", uses: ["Delivery", "LogModel", "TestSupport"]),
        tests("LogModelTests", uses: ["CShims", "LogModel", "TestSupport"]),
        tests(
            "LokiAPITests",
            uses: ["APIClient", "APIParameters", "CShims", "Delivery", "LineReading", "LogModel", "LokiAPI", "SigynAPI", "TestSupport"],
            exclude: ["Fixtures"]),
        tests("LogParsingTests", uses: ["FuzzTargets", "LineReading", "LogModel", "LogParsing", "TestSupport"]),
        tests("SettingsTests", uses: ["LogModel", "Settings", "TestSupport", "YAMLInput"]),
        tests("YAMLInputTests", uses: ["LogModel", "YAMLInput", "Yams"]),
    ],
    "Tests/Standalone": [
        tests("SigynLoggingTests", uses: ["Logging", "ServiceLifecycle", "SigynLogging"])
    ],
    "Tests/AllLayers": [
        .target(name: "CTestEnvironment"),
        testLibrary(
            "TestSupport",
            uses: ["AWS", "CTestEnvironment", "Delivery", "LogCatalog", "LogModel", "ObjectStores", "SharedCatalog"]),
        testLibrary(
            "FuzzTargets",
            uses: [
                "APIClient", "APIParameters", "AWS", "AlloySyntax", "CShims", "GRPCWire", "GoTemplate", "LineReading", "LineStages",
                "LogAnalysis", "LogCatalog", "LogColumns", "LogEngine", "LogModel", "LogParsing", "LogQL", "LogScan", "LogSegments",
                "LogSnapshots", "LogStorage", "LokiAPI", "PlainSearch", "Rules", "TestSupport",
            ]),
        tests("FuzzTests", uses: ["FuzzTargets", "LogColumns", "LogModel", "LokiAPI", "TestSupport"]),
        tests("TidyTests", uses: ["TestSupport"]),
    ],
    "Plugins": [
        .plugin(name: "CommitPlugin", capability: .buildTool())
    ],
]

for (folder, targets) in folders {
    for target in targets {
        target.path = "\(folder)/\(target.name)"
    }
}

let package = Package(
    name: "sigyn",
    platforms: [.macOS(.v15)],
    products: [
        .executable(name: "sigyn", targets: ["sigyn"]),
        .executable(name: "logq", targets: ["logq"]),
        .executable(name: "logship", targets: ["logship"]),
        .library(name: "SigynLogging", targets: ["SigynLogging"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-http-types", from: "1.8.0"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
    ],
    targets: folders.flatMap(\.value),
    cxxLanguageStandard: .cxx17
)

// For scripts/test/assertions: keeps only the named test targets and what they use, because SwiftPM
// builds all tests of a package into one bundle.
if let names = Context.environment["SIGYN_TEST_TARGETS"] {
    var pending = names.split(whereSeparator: \.isWhitespace).map(String.init)
    var needed: Set<String> = []
    while let name = pending.popLast() {
        guard needed.insert(name).inserted else { continue }
        let target = package.targets.first { $0.name == name }
        for dependency in target?.dependencies ?? [] {
            if case .byNameItem(let module, _) = dependency { pending.append(module) }
            if case .productItem(let module, _, _, _) = dependency { pending.append(module) }
        }
    }
    let neededPackages = needed.compactMap { packages[$0] }
    package.products = []
    package.targets.removeAll { !needed.contains($0.name) }
    package.dependencies.removeAll { dependency in
        guard case .sourceControl(_, let url, _) = dependency.kind else { return false }
        return !neededPackages.contains { url.hasSuffix("/\($0)") }
    }
    // No module is optimized, whatever its heat.
    for target in package.targets where target.swiftSettings != nil {
        target.swiftSettings = house
    }
}
