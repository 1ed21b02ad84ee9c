/// The drawing of ARCHITECTURE.md as data: which modules each target may import. Arrows point down only.
enum Drawing {
    /// Our targets, lowest layer first, each with those it may use.
    static let targets: [(name: String, mayImport: Set<String>)] = [
        ("CShims", []),
        ("CSQLite", []),
        ("BuildInfo", []),
        ("LogModel", ["CShims"]),
        ("YAMLInput", ["LogModel"]),
        ("Delivery", ["LogModel"]),
        ("GoTemplate", ["LogModel"]),
        ("HTTPTransport", ["CShims", "LogModel"]),
        ("AWS", ["Delivery", "CShims", "LogModel", "HTTPTransport"]),
        ("ObjectStores", ["Delivery", "CShims", "LogModel", "HTTPTransport", "AWS"]),
        ("LogParsing", ["CShims", "LogModel"]),
        ("LogQL", ["CShims", "LogModel"]),
        ("LokiAPI", ["Delivery", "CShims", "LogModel", "HTTPTransport"]),
        ("LogCatalog", ["CShims", "CSQLite", "LogModel"]),
        ("LogStorage", ["CShims", "LogModel", "LogCatalog", "ObjectStores"]),
        ("SharedCatalog", ["CShims", "LogModel", "AWS", "ObjectStores", "LogCatalog"]),
        ("LogEngine", ["CShims", "LogModel", "GoTemplate", "LogQL", "LogStorage"]),
        (
            "LogShipping",
            [
                "Delivery", "LogModel", "YAMLInput", "HTTPTransport", "AWS", "CShims", "ObjectStores", "LogParsing", "LogQL", "LokiAPI",
                "GoTemplate",
            ]
        ),
        ("Rules", ["LogModel", "GoTemplate", "YAMLInput", "LogQL", "LokiAPI", "LogStorage", "LogEngine"]),
        ("SigynLogging", []),
        ("WebPage", []),
        (
            "SigynServer",
            [
                "AWS", "CShims", "Delivery", "HTTPTransport", "LogModel", "ObjectStores", "LogQL", "LokiAPI", "LogCatalog", "LogStorage",
                "LogEngine",
                "Rules", "SharedCatalog", "WebPage", "BuildInfo", "YAMLInput",
            ]
        ),
        (
            "sigyn",
            ["Delivery", "BuildInfo", "LogModel", "LogQL", "LokiAPI", "LogCatalog", "LogStorage", "LogEngine", "Rules", "SigynServer"]
        ),
        ("logq", ["Delivery", "BuildInfo", "LogModel", "LogQL", "LogEngine", "LokiAPI", "Rules"]),
        ("logship", ["BuildInfo", "LogModel", "LogParsing", "LogShipping"]),
    ]

    /// Part of the toolchain and of the system; every target may use them.
    static let system: Set<String> = ["Glibc", "Musl", "Darwin", "Synchronization"]

    /// Other people's modules, and the only targets that may use them.
    static let guests: [String: Set<String>] = [
        "ArgumentParser": ["sigyn", "logq", "logship"],
        "HTTPTypes": ["SigynServer"],
        "Logging": ["SigynLogging", "SigynServer", "sigyn"],
        "NIOCore": ["SigynServer"],
        "NIOHTTP1": ["SigynServer"],
        "NIOPosix": ["SigynServer"],
        "NIOWebSocket": ["SigynServer"],
        "ServiceLifecycle": ["SigynLogging"],
        "Yams": ["YAMLInput", "SigynServer", "LogShipping", "Rules"],
        "CYaml": ["YAMLInput"],
        "Foundation": ["SigynLogging", "SigynServer", "sigyn", "logq"],
        "FoundationNetworking": ["SigynLogging"],
        "FoundationEssentials": ["SigynServer", "sigyn", "logq"],
        "Dispatch": ["SigynServer", "sigyn", "logq"],
    ]

    /// What is wrong with `module` being imported in `target`; nil when it is fine.
    static func objection(to module: String, in target: String) -> String? {
        if let known = targets.first(where: { $0.name == target }), known.mayImport.contains(module) || system.contains(module) {
            return nil
        }
        if guests[module]?.contains(target) == true { return nil }
        if targets.contains(where: { $0.name == module }) { return "\(target) imports \(module), which is not below it" }
        if let hosts = guests[module] { return "\(target) imports \(module), which only \(hosts.sorted().joined(separator: ", ")) may" }
        return "\(target) imports \(module), which is not in the drawing (Tests/TidyTests/Drawing.swift)"
    }
}
