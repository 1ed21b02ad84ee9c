import FoundationEssentials
import Glibc
import LogModel
import ServerConfig
import ServerSupport

/// A configuration file with changes that are not saved yet.
struct ConfigDraft {
    private let file: HostFile
    private var editor: ConfigEditor
    private(set) var loaded: LoadedConfig

    init(_ file: HostFile) throws {
        self.file = file
        editor = ConfigEditor(file.exists ? try file.read() : "", name: file.path)
        loaded = try Self.load(editor.text, name: file.path)
    }

    var config: Config { loaded.config }

    /// Settings that are valid only together must be set in one call.
    mutating func set(_ values: KeyValuePairs<String, String>) throws {
        for (key, value) in values { try editor.set(key, to: value) }
        do throws(ConfigError) { loaded = try Self.load(editor.text, name: file.path) } catch {
            throw CommandFailure(sentence: error.problem, isUsage: true)
        }
        for (key, _) in values {
            guard let origin = loaded.origins[key], !origin.hasPrefix(file.path) else { continue }
            throw CommandFailure(sentence: "cannot change \(key): the \(origin) overrides it")
        }
    }

    func isSet(_ key: String) -> Bool { loaded.origins[key] != nil }

    /// Runs the checks of a start, in a process that becomes the server's user.
    func check(for user: SystemUser) throws {
        let copy = HostFile(file.path + ".draft-\(getpid())")
        try copy.write(editor.text, mode: 0o640, group: user.group)
        defer { unlink(copy.path) }
        guard try ChildProcess([ChildProcess.ownProgram, "check", "--config", copy.path]).finish()
        else {
            throw CommandFailure(
                sentence: "the server would not start, so \(file.path) is unchanged")
        }
    }

    func save(for user: SystemUser) throws {
        try file.write(editor.text, mode: 0o640, group: user.group)
    }

    private static func load(_ text: String, name: String) throws(ConfigError) -> LoadedConfig {
        try LoadedConfig(file: (text, name), environment: ProcessInfo.processInfo.environment)
    }
}
