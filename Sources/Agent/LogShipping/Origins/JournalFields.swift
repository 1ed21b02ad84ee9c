import LogParsing

/// Turns the fields of a journal entry into a record's labels, metadata and origin.
struct JournalFields {
    private static let severities = [
        "emerg", "alert", "crit", "err", "warning", "notice", "info", "debug",
    ]

    private var origin = JournalOrigin()

    mutating func take(_ field: String, _ value: UnsafeRawBufferPointer, into record: inout Record)
    {
        origin.take(field, value)
        switch field {
        case "_SYSTEMD_UNIT"
        where value.starts(with: "session-".utf8) && value.suffix(6).elementsEqual(".scope".utf8):
            // Each login has a unit of its own.
            record.labels.set("unit", "session.scope")
            record.metadata.set("session", value)
        case "_SYSTEMD_UNIT": record.labels.set("unit", value)
        case "PRIORITY":
            if let number = Self.priority(value) {
                record.labels.set("severity", Self.severities[number])
            }
        case "_BOOT_ID": record.metadata.set("boot", value)
        case "_HOSTNAME": record.metadata.set("host", value)
        case "_PID": record.metadata.set("proc", value)
        case "SYSLOG_IDENTIFIER": record.metadata.set("identifier", value)
        default: break
        }
    }

    /// Sets what depends on all fields.
    func finish(_ record: inout Record) {
        if origin.isPriorityUnstated { record.labels.remove("severity") }
        record.hasDefaultPriority = origin.hasDefaultPriority
        record.program = origin.program
        var hasher = Hasher()
        for name in ["host", "proc"] { hasher.combine(record.metadata.valueBytes(of: name)) }
        // Docker writes the lines of all containers from one process.
        hasher.combine(record.program)
        record.sender = hasher.finalize()
    }

    static func priority(_ value: UnsafeRawBufferPointer) -> Int? {
        value.first.map { Int($0) - 0x30 }.flatMap { severities.indices.contains($0) ? $0 : nil }
    }
}
