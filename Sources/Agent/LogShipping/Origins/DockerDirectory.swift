import Glibc
import LogModel

/// Names the container of a log in Docker's directory, `containers/ID/ID-json.log`.
enum DockerDirectory {
    private static let identifierDigits = 64
    private static let shortDigits = 12
    private static let configurationBytesMax = 4 << 20

    /// Returns nil for any other path, and the short ID if `config.v2.json` cannot be read.
    static func service(ofLog path: String) -> String? {
        let file = path.split(separator: "/").last ?? ""
        let identifier = file.prefix(while: \.isHexDigit)
        guard identifier.count == identifierDigits,
            file[identifier.endIndex...].hasPrefix("-json.log")
        else { return nil }
        let configuration = configuration(at: path[..<file.startIndex] + "config.v2.json")
        let labels = configuration?["Config"]?["Labels"]
        let names = [
            "com.docker.compose.service", "com.amazonaws.ecs.container-name",
            "com.docker.swarm.service.name",
        ]
        return names.lazy.compactMap { labels?[$0]?.string }.first
            ?? configuration?["Name"]?.string.map { String($0.drop { $0 == "/" }) }
            ?? String(identifier.prefix(shortDigits))
    }

    private static func configuration(at path: Substring) -> JSONValue? {
        let descriptor = open(String(path), O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var info = stat()
        guard fstat(descriptor, &info) == 0, info.st_size <= configurationBytesMax else {
            return nil
        }
        do {
            return try JSONValue(parsing: FileView.read(descriptor, Int(info.st_size), at: 0))
        } catch { return nil }
    }
}
