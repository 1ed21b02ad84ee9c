import ArgumentParser
import Glibc
import LogShipping
import ShipSetup

/// The option that names the configuration.
struct ConfigFile: ParsableArguments {
    @Option(name: .shortAndLong, help: "Configuration file; LOGSHIP_CONFIG changes the default.")
    var config: String = getenv("LOGSHIP_CONFIG").map { String(cString: $0) } ?? "logship.yaml"

    /// - Throws: a sentence with file and line.
    func read() throws -> ShipConfig {
        guard let bytes = Self.bytes(config) else { throw CommandFailure("cannot read \(config): \(String(cString: strerror(errno)))") }
        var reader = ConfigReader(variable: Self.variable, file: Self.bytes)
        if let slash = config.lastIndex(of: "/") { reader.directory = String(config[...slash]) }
        do { return try reader.read(bytes) } catch { throw CommandFailure("\(config): \(error)") }
    }

    /// `HOSTNAME` is a variable of shells, which most do not export: it is the machine's name, then.
    static func variable(_ name: String) -> String? {
        if let value = getenv(name) { return String(cString: value) }
        guard name == "HOSTNAME" else { return nil }
        var buffer = [CChar](repeating: 0, count: 256)
        guard gethostname(&buffer, 255) == 0 else { return nil }
        return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    static func bytes(_ path: String) -> [UInt8]? {
        guard let handle = fopen(path, "r") else { return nil }
        defer { fclose(handle) }
        var bytes: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 64 << 10)
        while case let count = fread(&part, 1, part.count, handle), count > 0 { bytes += part[..<count] }
        return ferror(handle) == 0 ? bytes : nil
    }
}
