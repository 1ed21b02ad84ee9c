import LogModel
import LokiAPI
import ObjectStores
import ServerSupport

/// The configuration together with where each value comes from.
///
/// The later of these wins: default, YAML file, environment variable, flag.
public struct LoadedConfig: Sendable {
    public private(set) var config = Config()
    /// Place by key; a key that is not there has its default.
    public private(set) var origins: [String: String] = [:]
    /// The keys whose defaults were lowered to fit `memory.max`.
    private(set) var scaled = Set<String>()
    public private(set) var resources = Resources.current

    /// What is in effect without file, environment and flags.
    public static let defaults = LoadedConfig()

    public static let packagedFile = "/etc/sigyn/sigyn.yaml"

    private init() {}

    /// - Parameters:
    ///   - file: text and name of the YAML file, if one was given.
    ///   - environment: all variables of the process; those that are no settings are left alone.
    ///   - flags: key, value and flag of what the command line sets, such as `("server.listen", ":80", "--listen")`.
    /// - Throws: ``ConfigError`` for the first thing that is wrong.
    public init(
        file: (text: String, name: String)?, environment: [String: String] = [:], flags: [(key: String, value: String, flag: String)] = [],
        resources: Resources = .current
    ) throws(ConfigError) {
        self.resources = resources
        if let file {
            for entry in try ConfigFile(yaml: file.text, name: file.name).entries { try set(entry.setting, entry.value, entry.place) }
            config.auth.isPackaged = file.name.hasSuffix(Self.packagedFile)
        }
        for setting in SettingsTable.all {
            if let value = environment[setting.environmentVariable] {
                try set(setting.key, value, "environment variable \(setting.environmentVariable)")
            }
        }
        try refuseUnknown(environment)
        for flag in flags { try set(flag.key, flag.value, flag.flag) }
        try checkTLS()
        try fitMemory()
        try checkS3()
        if let problem = config.catalogProblem { throw ConfigError(origins["catalog.store"] ?? "catalog.store", problem) }
    }

    /// Takes the settings that can change while the server runs, and returns the keys of the others that differ.
    public mutating func reload(from next: LoadedConfig) -> [String] {
        config.server.logLevel = next.config.server.logLevel
        config.retention.period = next.config.retention.period
        config.limits.push.takeMaxAge(from: next.config.limits.push)
        var remaining: [String] = []
        for setting in SettingsTable.all {
            if setting.yaml(in: config) == setting.yaml(in: next.config) && setting.isUnset(in: config) == setting.isUnset(in: next.config)
            {
                origins[setting.key] = next.origins[setting.key]
            } else {
                remaining.append(setting.key)
            }
        }
        return remaining
    }

    public var memoryPlan: MemoryPlan { MemoryPlan(config, cores: resources.cores) }

    /// Set if the operator's limits add up to more memory than there is. They are maximums, so the server starts all the same.
    public var memoryWarning: String? {
        let plan = memoryPlan
        guard config.memory.max > 0, max(plan.bytes, config.memory.max) > resources.memoryBytes else { return nil }
        let source = resources.isMemoryFromCgroup ? "the cgroup allows" : "the machine has"
        return "\(source) \(MemoryPlan.text(resources.memoryBytes)) of memory, but "
            + (config.memory.isAuto
                ? "the limits add up to \(MemoryPlan.text(plan.bytes)): \(plan.description)"
                : "memory.max is \(MemoryPlan.text(config.memory.max))")
    }

    private mutating func fitMemory() throws(ConfigError) {
        // The rest is for the kernel's buffers, and a margin for what is not counted.
        if config.memory.isAuto { config.memory.max = resources.memoryBytes / 100 * 85 }
        scaled = ScaledDefaults.apply(to: &config, explicit: Set(origins.keys), cores: resources.cores)
        let plan = memoryPlan
        guard config.memory.max > 0, plan.bytes > config.memory.max else { return }
        if config.memory.isAuto {
            config.memory.max = min(plan.bytes, resources.memoryBytes)
            return
        }
        throw ConfigError(
            origins["memory.max"] ?? "memory.max",
            "memory.max is \(MemoryPlan.text(config.memory.max)), and the limits add up to \(MemoryPlan.text(plan.bytes)): \(plan.description); lower one, or raise memory.max"
        )
    }

    private func checkS3() throws(ConfigError) {
        if config.storage.store.isEmpty { return }
        do throws(ObjectStoreError) { _ = try S3Location(parsing: config.storage.store) } catch {
            throw ConfigError(origins["storage.store"] ?? "storage.store", error.message)
        }
        if !config.s3.kmsKeyID.isEmpty && config.s3.encryption == "AES256" {
            throw ConfigError(origins["s3.kms_key_id"] ?? "s3.kms_key_id", "s3.kms_key_id needs s3.encryption: aws:kms, not AES256")
        }
        if config.s3.orphanGrace <= config.limits.queryTimeout {
            throw ConfigError(
                origins["s3.orphan_grace"] ?? "s3.orphan_grace",
                "s3.orphan_grace must be longer than limits.query_timeout, because a running query may still read merged segments")
        }
    }

    private func checkTLS() throws(ConfigError) {
        func refuse(_ key: String, _ problem: String) -> ConfigError { ConfigError(origins[key] ?? key, problem) }
        let tls = config.tls
        if tls.certificateFile.isEmpty != tls.keyFile.isEmpty {
            throw refuse(
                tls.keyFile.isEmpty ? "tls.certificate_file" : "tls.key_file", "tls.certificate_file and tls.key_file must be set together")
        }
        if !tls.clientCAFile.isEmpty && !tls.isOn { throw refuse("tls.client_ca_file", "tls.client_ca_file needs tls.certificate_file") }
    }

    private mutating func set(_ key: String, _ value: String, _ place: String) throws(ConfigError) {
        guard let setting = SettingsTable.byKey[key] else {
            throw ConfigError(place, "unknown key `\(key)`" + ConfigFile.suggestion(key))
        }
        if let problem = setting.set(value, in: &config) { throw ConfigError(place, problem) }
        origins[key] = place
    }

    /// A misspelt variable must not pass in silence; variables outside our sections belong to somebody else.
    private func refuseUnknown(_ environment: [String: String]) throws(ConfigError) {
        let known = Set(SettingsTable.all.map(\.environmentVariable))
        let sections = Set(SettingsTable.all.compactMap { $0.key.contains(".") ? $0.environmentVariable.split(separator: "_")[1] : nil })
        for name in environment.keys.sorted() where name.hasPrefix("SIGYN_") && !known.contains(name) {
            // Kubernetes sets these for each Service, such as one named sigyn-cluster.
            if name.contains(/_SERVICE_(HOST|PORT)|_PORT_[0-9]+_(TCP|UDP|SCTP)/)
                || environment[name]?.contains(/^(tcp|udp|sctp):\/\//) == true
            {
                continue
            }
            let words = name.split(separator: "_")
            guard words.count > 2, sections.contains(words[1]) else { continue }
            let key = words[1].lowercased() + "." + words[2...].map { $0.lowercased() }.joined(separator: "_")
            throw ConfigError("environment variable \(name)", "unknown key `\(key)`" + ConfigFile.suggestion(key))
        }
    }
}
