import Glibc
import LogModel
import LogParsing
import LogShipping
import Synchronization

/// What `once` and `test` take from a YAML file, or from flags alone.
struct OnceSetup {
    var config = ShipConfig()
    var source: SourceOptions
    /// The value of `--label filename=PATH`.
    var followedPath: String?

    init(config file: String?, source name: String?, target: String?, labels: [String], format: LineFormat?, isDry: Bool) throws {
        let path = file ?? getenv("LOGSHIP_CONFIG").map { String(cString: $0) }
        if let path {
            var option = ConfigFile()
            option.config = path
            config = try option.read()
        }
        if let target {
            // libcurl defaults to HTTP, but the default path is only added to a complete URL.
            let url = target.contains("://") ? target : "http://" + target
            config.targets = [TargetOptions(name: "main", url: TargetOptions.pushURL(url))]
        }
        if config.targets.isEmpty && !isDry { throw CommandFailure("no target: pass --target http://host:3100 or --config FILE") }
        for index in config.targets.indices { config.targets[index].markAsImport() }
        if let name {
            guard let named = config.sources.first(where: { $0.name == name }) else {
                throw CommandFailure("unknown source \(name); configured sources: \(config.sources.map(\.name).joined(separator: ", "))")
            }
            source = named
        } else {
            source = .backfill()
            let skipped = config.sources.filter(\.hasStages).map(\.name).joined(separator: ", ")
            if !skipped.isEmpty { StandardError.say("no configured stages apply without --source; sources with stages: \(skipped)") }
        }
        for text in labels {
            guard let equals = text.firstIndex(of: "=") else { throw CommandFailure("--label needs name=value, not `\(text)`") }
            let label = Label(String(text[..<equals]), String(text[text.index(after: equals)...]))
            guard LabelName.isValid(label.name) else {
                throw CommandFailure("invalid label name `\(label.name)`: expected letters, digits and _")
            }
            if label.name == "filename" { followedPath = label.value }
            source.labels = Labels(source.labels + [label]).pairs
        }
        if let format { source.setFormat(format) }
    }

    /// Throws if a configured source would have masked one of the files.
    func requireNoMasks(for files: [String]) throws {
        for configured in config.sources {
            guard let file = configured.maskedFiles(among: files).first else { continue }
            throw CommandFailure("cannot ship \(file) without the masks of its source: pass --source \(configured.name)")
        }
    }

    /// Follows the XDG Base Directory Specification: `state_dir` belongs to the agent.
    static var historyDirectory: String? {
        func directory(_ name: String) -> String? { ConfigFile.variable(name).flatMap { $0.hasPrefix("/") ? $0 : nil } }
        return (directory("XDG_STATE_HOME") ?? directory("HOME").map { $0 + "/.local/state" }).map { $0 + "/logship/once" }
    }

    private static let stopping = Atomic(false)
    static var isStopping: Bool { stopping.load(ordering: .relaxed) }

    /// A first signal stops reading, a second one ends at once.
    static func watchSignals() {
        OwnThread.start {
            Signals.wait()
            stopping.store(true, ordering: .relaxed)
            Signals.waitForSecond()
            _exit(130)
        }
    }
}
