/// The fields of a journal entry that tell which program it belongs to, and who chose its priority.
struct JournalOrigin {
    private var unit: String?
    private var userUnit: String?
    /// The unit that a message of systemd is about.
    private var subject: String?
    private var container: String?
    private var identifier: String?
    private var command: String?
    private var transport: String?
    private var priority: String?
    private var facility: String?

    /// Units that run other programs.
    private static let launchers: Set<String> = ["user", "cron", "crond", "anacron", "atd"]
    /// The other types are named after devices, directories and sessions.
    private static let programTypes = [".service", ".socket", ".timer", ".path"]

    mutating func take(_ field: String, _ value: UnsafeRawBufferPointer) {
        var text: String { String(decoding: value, as: UTF8.self) }
        switch field {
        case "_SYSTEMD_UNIT": unit = text
        case "_SYSTEMD_USER_UNIT": userUnit = text
        case "UNIT", "COREDUMP_UNIT", "OBJECT_SYSTEMD_UNIT": subject = subject ?? text
        case "USER_UNIT", "COREDUMP_USER_UNIT": subject = text
        case "CONTAINER_NAME": container = text
        case "SYSLOG_IDENTIFIER": identifier = text
        case "_COMM": command = text
        case "_TRANSPORT": transport = text
        case "PRIORITY": priority = text
        case "SYSLOG_FACILITY": facility = text
        default: break
        }
    }

    /// systemd gives `info` to all output of a service. Docker and Podman give `err` to stderr.
    var isPriorityUnstated: Bool {
        if container != nil { return priority == "6" || priority == "3" }
        return transport == "stdout" && priority == "6"
    }

    /// `user.notice` is the default of `logger`.
    var hasDefaultPriority: Bool { facility == "1" && priority == "5" }

    var program: String? {
        if transport == "kernel" || transport == "audit" { return transport }
        if let container { return container }
        let tag = (identifier ?? command).flatMap(ServiceNames.program(ofTag:))
        // An application may use the field `UNIT` for something else.
        let isFromSystemd =
            unit == "init.scope" || (command ?? identifier)?.hasPrefix("systemd") == true
        // A process that systemd has forked is named `(name)` until it executes its program.
        let isStarting = (command ?? identifier)?.hasPrefix("(") == true
        let about = isFromSystemd || isStarting ? subject : nil
        guard let name = (about ?? userUnit ?? unit).flatMap(Self.program(ofUnit:)) else {
            return tag
        }
        if about != nil && name != "user" { return name }
        return Self.launchers.contains(name) ? tag ?? name : name
    }

    /// `postgresql@15-main.service` is `postgresql`. Nil for a unit that is no program.
    private static func program(ofUnit unit: String) -> String? {
        guard let type = programTypes.first(where: unit.hasSuffix) else { return nil }
        let name = String(unit.dropLast(type.count).prefix { $0 != "@" })
        // The transient units of systemd-run, and of Podman's health checks.
        if name.hasPrefix("run-") && name.contains(where: \.isNumber) { return nil }
        if name.prefix(while: \.isHexDigit).count >= 32 { return nil }
        // As its log directory is named.
        return name == "redis-server" ? "redis" : name
    }
}
