// swift-tools-version:6.2
import PackageDescription

/// The house settings: Swift 6 mode everywhere, and imports that say what they leak.
let house: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
]

// Reads bottom to top like the drawing in ARCHITECTURE.md: an import may point down, never up.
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
    targets: [
        // Programs: commands only.
        .executableTarget(
            name: "sigyn",
            dependencies: [
                "BuildInfo", "Delivery", "LogCatalog", "LogEngine", "LogModel", "LogQL", "LogStorage", "LokiAPI", "Rules", "SigynServer",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
                .product(name: "Logging", package: "swift-log"),
            ],
            swiftSettings: house),
        .executableTarget(
            name: "logq",
            dependencies: [
                "BuildInfo", "Delivery", "LogEngine", "LogModel", "LogQL", "LokiAPI", "Rules",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ],
            swiftSettings: house),
        .executableTarget(
            name: "logship",
            dependencies: [
                "BuildInfo", "LogModel", "LogParsing", "LogShipping", .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ],
            swiftSettings: house),
        // Sources, stages, delivery: the agent.
        .target(
            name: "LogShipping",
            dependencies: [
                "AWS", "CShims", "Delivery", "GoTemplate", "HTTPTransport", "LogModel", "LogParsing", "LogQL", "LokiAPI", "ObjectStores",
                "YAMLInput",
                .product(name: "Yams", package: "Yams"),
            ],
            swiftSettings: house),
        // A swift-log handler for apps; stands alone, so that an app brings nothing of the server.
        .target(
            name: "SigynLogging",
            dependencies: [
                .product(name: "Logging", package: "swift-log"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
            ],
            exclude: ["README.md"], swiftSettings: house),
        // A catalog outside the data directory: numbered entries in a table or a bucket.
        .target(
            name: "SharedCatalog", dependencies: ["AWS", "CShims", "LogCatalog", "LogModel", "ObjectStores"], swiftSettings: house),
        // HTTP routes, configuration, assembly (NIO only here).
        .target(
            name: "SigynServer",
            dependencies: [
                "AWS", "BuildInfo", "CShims", "Delivery", "HTTPTransport", "LogCatalog", "LogEngine", "LogModel", "LogQL", "LogStorage",
                "LokiAPI", "ObjectStores", "Rules", "SharedCatalog", "WebPage", "YAMLInput",
                .product(name: "HTTPTypes", package: "swift-http-types"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOWebSocket", package: "swift-nio"),
                .product(name: "Yams", package: "Yams"),
            ],
            swiftSettings: house),
        // Rule groups, the life of an alert, templates, what receivers get: pure.
        .target(
            name: "Rules",
            dependencies: [
                "GoTemplate", "LogEngine", "LogModel", "LogQL", "LogStorage", "LokiAPI", "YAMLInput",
                .product(name: "Yams", package: "Yams"),
            ],
            swiftSettings: house),
        // Parses YAML within limits.
        .target(name: "YAMLInput", dependencies: ["LogModel", .product(name: "Yams", package: "Yams")], swiftSettings: house),
        // The page for browsers: files, put into the program by #embed.
        .target(name: "WebPage", exclude: ["page"]),
        // Runs a query over a snapshot: plan, pipeline per batch, aggregation.
        .target(
            name: "LogEngine", dependencies: ["CShims", "GoTemplate", "LogModel", "LogQL", "LogStorage"],
            exclude: ["Parse/README.md"], swiftSettings: house),
        // Loki's HTTP bodies both ways, and the client that logq and the demo use.
        .target(name: "LokiAPI", dependencies: ["CShims", "Delivery", "HTTPTransport", "LogModel"], swiftSettings: house),
        // Lines of other programs' logs, to records; pure.
        .target(name: "LogParsing", dependencies: ["CShims", "LogModel"], swiftSettings: house),
        // Go's text/template, for LogQL, alerts and logship's stages.
        .target(name: "GoTemplate", dependencies: ["LogModel"], exclude: ["README.md"], swiftSettings: house),
        // LogQL text to tree and back; pure.
        .target(name: "LogQL", dependencies: ["CShims", "LogModel"], swiftSettings: house),
        // Makes lines durable, packs them, finds them again.
        .target(
            name: "LogStorage", dependencies: ["CShims", "LogCatalog", "LogModel", "ObjectStores"], exclude: ["Columns/README.md"],
            swiftSettings: house),
        // Which segments exist, in one atomic place.
        .target(name: "LogCatalog", dependencies: ["CShims", "CSQLite", "LogModel"], swiftSettings: house),
        // Named bytes: disk, memory, S3; and the disk layer below the write-ahead log.
        .target(name: "ObjectStores", dependencies: ["AWS", "CShims", "Delivery", "HTTPTransport", "LogModel"], swiftSettings: house),
        // Signature V4, credentials, and thin clients of S3 and SQS.
        .target(name: "AWS", dependencies: ["CShims", "Delivery", "HTTPTransport", "LogModel"], swiftSettings: house),
        // The queue for a receiver, in memory or on disk, and the retry policy.
        .target(name: "Delivery", dependencies: ["LogModel"], swiftSettings: house),
        // One blocking HTTP exchange over libcurl, and a bounded pool of connections.
        .target(name: "HTTPTransport", dependencies: ["CShims", "LogModel"], swiftSettings: house),
        // The words every layer shares.
        .target(name: "LogModel", dependencies: ["CShims"], swiftSettings: house),
        // The version and commit of the programs.
        .target(name: "BuildInfo", swiftSettings: house, plugins: ["CommitPlugin"]),
        .plugin(name: "CommitPlugin", capability: .buildTool()),
        // SQLite, apart from CShims so that logship does not link it.
        .target(name: "CSQLite", linkerSettings: [.linkedLibrary("sqlite3")]),
        // C we must call: compression, RE2, curl, libcrypt and OpenSSL, byte search.
        .target(
            name: "CShims",
            cSettings: [.define("_GNU_SOURCE")],
            linkerSettings: ["zstd", "lz4", "snappy", "z", "bz2", "lzma", "re2", "curl", "crypt", "crypto", "ssl"].map {
                .linkedLibrary($0)
            }),

        // Tests: one target per library, mirroring its folders.
        .target(
            name: "TestSupport", dependencies: ["AWS", "Delivery", "LogModel", "ObjectStores"], path: "Tests/TestSupport",
            swiftSettings: house),
        .testTarget(name: "LogModelTests", dependencies: ["CShims", "LogModel", "TestSupport"], swiftSettings: house),
        .testTarget(name: "DeliveryTests", dependencies: ["Delivery", "LogModel", "TestSupport"], swiftSettings: house),
        .testTarget(name: "GoTemplateTests", dependencies: ["GoTemplate", "LogModel", "TestSupport"], swiftSettings: house),
        .testTarget(name: "LogQLTests", dependencies: ["LogModel", "LogQL", "TestSupport"], swiftSettings: house),
        .testTarget(name: "ObjectStoresTests", dependencies: ["AWS", "LogModel", "ObjectStores", "TestSupport"], swiftSettings: house),
        .testTarget(
            name: "LogCatalogTests", dependencies: ["LogCatalog", "ObjectStores", "TestSupport"], exclude: ["Fixtures"],
            swiftSettings: house),
        .testTarget(
            name: "LogStorageTests", dependencies: ["CShims", "LogCatalog", "LogModel", "LogStorage", "ObjectStores", "TestSupport"],
            exclude: ["Fixtures"], swiftSettings: house),
        .testTarget(
            name: "LogEngineTests",
            dependencies: ["GoTemplate", "LogEngine", "LogModel", "LogQL", "LogStorage", "ObjectStores", "TestSupport"],
            exclude: ["Scripts"],
            swiftSettings: house),
        .testTarget(
            name: "SharedCatalogTests", dependencies: ["AWS", "LogCatalog", "LogModel", "ObjectStores", "SharedCatalog", "TestSupport"],
            swiftSettings: house),
        .testTarget(name: "YAMLInputTests", dependencies: ["LogModel", "YAMLInput"], swiftSettings: house),
        .testTarget(
            name: "RulesTests", dependencies: ["LogEngine", "LogModel", "LogQL", "LogStorage", "LokiAPI", "Rules", "TestSupport"],
            swiftSettings: house),
        .testTarget(
            name: "LokiAPITests", dependencies: ["CShims", "Delivery", "LogModel", "LokiAPI", "TestSupport"], exclude: ["Fixtures"],
            swiftSettings: house),
        .testTarget(name: "LogParsingTests", dependencies: ["CShims", "LogModel", "LogParsing", "TestSupport"], swiftSettings: house),
        .testTarget(
            name: "LogShippingTests",
            dependencies: ["AWS", "Delivery", "HTTPTransport", "LogModel", "LogParsing", "LogShipping", "ObjectStores", "TestSupport"],
            exclude: ["Fixtures"], swiftSettings: house),
        .testTarget(name: "AWSTests", dependencies: ["AWS", "Delivery", "HTTPTransport", "LogModel", "TestSupport"], swiftSettings: house),
        .testTarget(
            name: "SigynServerTests",
            dependencies: [
                "CShims", "Delivery", "LogModel", "LogStorage", "LokiAPI", "SigynServer", "TestSupport", "YAMLInput",
                .product(name: "NIOEmbedded", package: "swift-nio"),
            ],
            swiftSettings: house),
        .testTarget(
            name: "EndToEndTests", dependencies: ["LogModel", "LokiAPI", "TestSupport"], exclude: ["Fixtures"], swiftSettings: house),
        .testTarget(
            name: "SigynLoggingTests",
            dependencies: [
                "SigynLogging", "TestSupport",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
            ],
            swiftSettings: house),
        .testTarget(
            name: "SimulationTests",
            dependencies: [
                "Delivery", "HTTPTransport", "LogCatalog", "LogEngine", "LogModel", "LogQL", "LogStorage", "LokiAPI", "ObjectStores",
                "Rules",
                "SharedCatalog", "SigynServer", "TestSupport",
                .product(name: "Logging", package: "swift-log"),
            ],
            swiftSettings: house),
        .target(
            name: "FuzzTargets",
            dependencies: [
                "AWS", "CShims", "GoTemplate", "LogCatalog", "LogEngine", "LogModel", "LogParsing", "LogQL", "LogStorage", "LokiAPI",
                "Rules", "TestSupport",
            ],
            path: "Tests/FuzzTargets", swiftSettings: house),
        .testTarget(name: "FuzzTests", dependencies: ["FuzzTargets", "LogModel", "LogQL", "LokiAPI", "TestSupport"], swiftSettings: house),
        .testTarget(name: "TidyTests", dependencies: ["TestSupport"], swiftSettings: house),
    ],
    cxxLanguageStandard: .cxx17
)
