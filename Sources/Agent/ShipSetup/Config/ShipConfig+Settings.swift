import LogModel
import LogShipping

extension ShipConfig {
    static let settings: [Setting<ShipConfig>] =
        general + [
            Setting("targets", as: "list", "The [servers to push to](#targets).") { (section, config) throws(ConfigError) in
                var names: Set<String> = []
                for (index, target) in try section.sections("targets").enumerated() {
                    let options = try TargetOptions(target, index, stateFolder: config.stateFolder)
                    guard names.insert(options.name).inserted else {
                        throw target.error("name", "is already used by another target: \(options.name)")
                    }
                    config.targets.append(options)
                }
                if config.targets.isEmpty {
                    throw section.error("targets", "is missing: list the servers to push to, e.g. `- url: http://127.0.0.1:3100`")
                }
            },
            Setting("sources", as: "list", "The [inputs](#sources).") { (section, config) throws(ConfigError) in
                var names: Set<String> = []
                for (index, source) in try section.sections("sources").enumerated() {
                    let options = try SourceOptions(source, index, labels: config.labels)
                    guard names.insert(options.name).inserted else {
                        throw source.error("name", "is already used by another source: \(options.name)")
                    }
                    config.sources.append(options)
                }
            },
        ]

    static let general: [Setting<ShipConfig>] = [
        Setting("state_dir", .text, \.stateFolder, "Directory for read positions and disk buffers."),
        Setting(
            "line_bytes_max", .size, \.lineBytesMax,
            "Maximum line size. Longer lines are truncated and get the metadata `truncated=\"true\"`. JSON and logfmt lines keep their fields. Stages see the first 16 MiB."
        ),
        Setting("shutdown_timeout", .seconds, \.shutdownSeconds, "Timeout for delivering pending batches after SIGTERM."),
        Setting(
            "ephemeral", .flag, \.isEphemeral,
            "The host may be removed without a shutdown, so its [silence](../how-to/failing-sources.md#agents) alone is no alert."),
        Setting(
            "server",
            [Setting("listen", .listenAddress, \.listen, "Listen address for `/metrics` and `/ready`; unset disables them.")], \.self),
        Setting(
            "service_names", as: "programs, labels, auto",
            "`programs` and `auto` make [each program a service](sources.md#services). With `labels`, the server chooses a label such as `job`.",
            standard: "programs"
        ) { (section, config) throws(ConfigError) in
            guard let name = try section.string("service_names") else { return }
            config.serviceNaming = ServiceNaming(rawValue: name)
            if config.serviceNaming == nil { throw section.error("service_names", "must be programs, labels or auto, not `\(name)`") }
        },
        Setting("batch", BatchLimits.settings, \.batch),
        Setting("labels", as: "map of strings", "Labels added to every line.") { (section, config) throws(ConfigError) in
            config.labels = try section.labels("labels")
        },
    ]
}

extension BatchLimits {
    static let settings: [Setting<BatchLimits>] = [
        Setting("bytes", .size, \.bytes, "Maximum batch size before compression."),
        Setting("age", .nanoseconds, \.ageNanoseconds, "Maximum time that a line waits for its batch to fill."),
    ]
}
