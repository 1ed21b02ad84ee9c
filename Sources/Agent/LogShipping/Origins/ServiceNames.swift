import LineReading
import LogModel
import LogParsing

/// Sets `service_name` to the program that wrote a line. Otherwise the server would take `job`,
/// which is the same for all programs of a source.
struct ServiceNames {
    private var names = BoundedNames()
    /// By path. Naming a container reads a file.
    private var containers: [String: String] = [:]
    /// Consecutive records nearly always have the same origin. It is not optional, since unwrapping
    /// would copy it for each line.
    private var last = (labels: Fields(), origin: Fields(), program: String?.none, result: Fields())

    private static let containersMax = 1000

    /// Leaves labels unchanged that name a service already.
    mutating func addName(to record: inout Record) {
        if record.isOfAWS { return }
        if last.program == record.program, last.labels == record.labels,
            last.origin == record.origin
        {
            record.labels = last.result
            return
        }
        let labels = record.labels
        if let name = name(of: record), names.admits(name) {
            record.labels.append("service_name", name)
        }
        last = (labels, record.origin, record.program, record.labels)
    }

    /// `/usr/sbin/CRON` is `cron`, and `postfix/smtpd` is `postfix`.
    static func program(ofTag tag: String) -> String? {
        if !tag.isEmpty, tag.utf8.allSatisfy({ $0.isLowercase || $0.isOne(of: "-_.0123456789") }) {
            return tag
        }
        let parts = tag.split { "/()".contains($0) }
        return (tag.hasPrefix("/") ? parts.last : parts.first)?.lowercased()
    }

    private mutating func program(ofFile path: String) -> String? {
        if let known = containers[path] { return known }
        guard let name = DockerDirectory.service(ofLog: path) else {
            return FileProgram.name(ofPath: path)
        }
        if containers.count >= Self.containersMax { containers.removeAll() }
        containers[path] = name
        return name
    }

    private mutating func name(of record: Record) -> String? {
        switch LogGroupService.namingLabels.first(where: { record.labels.index(of: $0) != nil }) {
        case nil:
            let path = record.labels["filename"] ?? record.origin["filename"]
            return record.program ?? path.flatMap { program(ofFile: $0) }
        // Each replica has a container name of its own.
        case "container": return record.labels["compose_service"]
        case "app" where record.isFromSyslog:
            return record.labels["app"].flatMap(Self.program(ofTag:))
        default: return nil
        }
    }
}
