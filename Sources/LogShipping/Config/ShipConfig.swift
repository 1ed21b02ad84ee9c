import LogModel

/// The agent's YAML file.
public struct ShipConfig: Sendable {
    /// Where positions and buffers lie.
    public var stateFolder = "./logship-state"
    /// `host:port` for /metrics and /ready; nil: none.
    public var listen: String?
    /// Of every line.
    var labels: [Label] = []
    public var targets: [TargetOptions] = []
    public var sources: [SourceOptions] = []
    public var batch = BatchLimits()
    /// Longer lines are cut; Loki's own limit is 256 KiB.
    public var lineBytesMax = 256 << 10
    /// What is waited for delivery when the agent stops.
    public var shutdownSeconds = 30.0

    public init() {}

    static let settings: [Setting<ShipConfig>] =
        general + [
            Setting("targets", as: "list", "Where lines go: all of them to each.") { (section, config) throws(ConfigError) in
                var names: Set<String> = []
                for (index, target) in try section.sections("targets").enumerated() {
                    let options = try TargetOptions(target, index, stateFolder: config.stateFolder)
                    guard names.insert(options.name).inserted else {
                        throw target.error("name", "is taken by another target: \(options.name)")
                    }
                    config.targets.append(options)
                }
                if config.targets.isEmpty {
                    throw section.error("targets", "is missing: where lines go, e.g. `- url: http://127.0.0.1:3100`")
                }
            },
            Setting("sources", as: "list", "Where lines come from.") { (section, config) throws(ConfigError) in
                var names: Set<String> = []
                for (index, source) in try section.sections("sources").enumerated() {
                    let options = try SourceOptions(source, index, labels: config.labels)
                    guard names.insert(options.name).inserted else {
                        throw source.error("name", "is taken by another source: \(options.name)")
                    }
                    config.sources.append(options)
                }
            },
        ]

    static let general: [Setting<ShipConfig>] = [
        Setting("state_dir", .text, \.stateFolder, "Folder with positions, and with batches that wait."),
        Setting(
            "line_bytes_max", .size, \.lineBytesMax,
            "Longer lines are cut, with the metadata `truncated=\"true\"`. Stages see the first 16 MiB."),
        Setting("shutdown_timeout", .seconds, \.shutdownSeconds, "What is waited for delivery after SIGTERM."),
        Setting(
            "server", [Setting("listen", .text, \.listen, "`host:port` of `/metrics` and `/ready`; without it there are none.")], \.self),
        Setting("batch", BatchLimits.settings, \.batch),
        Setting("labels", as: "names and texts", "Labels of every line.") { (section, config) throws(ConfigError) in
            config.labels = try section.labels("labels")
        },
    ]
}

extension BatchLimits {
    static let settings: [Setting<BatchLimits>] = [
        Setting("bytes", .size, \.bytes, "A batch is sent when it has so many bytes before compression,"),
        Setting("age", .nanoseconds, \.ageNanoseconds, "or when its first line is so old."),
    ]
}
