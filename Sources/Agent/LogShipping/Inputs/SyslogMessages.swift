import LogModel
import LogParsing

/// Makes records of syslog messages, with the labels and rules of a `syslog` source.
struct SyslogMessages {
    private let options: SyslogOptions
    private var parser: SyslogParser
    private let baseLabels: Fields
    private let hasInternalLabels: Bool
    /// Names of senders, if a rule needs them.
    private var hostNames: RecentlyUsed<String, String>?
    /// Values of the label `app`; further ones are metadata.
    private var programs = BoundedNames()

    private static let hostNameLabel = "__syslog_connection_hostname"

    init(_ options: SyslogOptions, flow: SourceFlow) {
        self.options = options
        baseLabels = flow.baseLabels
        hasInternalLabels = flow.hasStages || !options.relabeling.rules.isEmpty
        parser = SyslogParser(zoneSeconds: options.zoneSeconds, usesMessageTime: options.usesMessageTime, extracts: hasInternalLabels)
        // A converted Promtail configuration ships the same lines as Promtail.
        parser.decodesEscapes = options.relabeling.hasBuiltinLabels
        if options.relabeling.uses(Self.hostNameLabel) { hostNames = RecentlyUsed(bytesMax: 1 << 20) }
    }

    /// - Parameters:
    ///   - sender: an IP address; empty if it is not known.
    ///   - record: empty, with the time of receipt.
    mutating func parse(_ message: UnsafeRawBufferPointer, from sender: String, into record: inout Record) -> LineOutcome {
        let outcome = parser.parse(message, into: &record, now: record.time)
        if record.labels.index(of: "app") == nil { record.readBareTag() }
        var hasher = Hasher()
        for value in [sender, record.metadata["host"], record.labels["app"] ?? record.program, record.metadata["proc"]] {
            hasher.combine(value)
        }
        record.sender = hasher.finalize()
        if options.keepsWholeMessage { record.line = Array(message.dropLast(message.reversed().prefix { $0 == 0x0A }.count)) }
        if hasInternalLabels { addInternalLabels(sender, to: &record) }
        if options.relabeling.hasBuiltinLabels {
            limitPrograms(&record)
            if record.senderHost == nil && !sender.isEmpty { record.senderHost = sender }
        } else {
            record.labels = baseLabels
            record.metadata.removeAll()
        }
        if !sender.isEmpty { record.metadata.set("sender", sender) }
        return options.relabeling.apply(to: &record) ? outcome : .dropped(reason: DropReason.relabel.rawValue)
    }

    private mutating func addInternalLabels(_ sender: String, to record: inout Record) {
        record.extracted.set("__syslog_connection_ip_address", sender)
        if hostNames != nil && !sender.isEmpty {
            let name = hostNames?.value(sender) ?? Sockets.name(of: sender)
            hostNames?.keep(name, for: sender, bytes: 100 + name.utf8.count)
            record.extracted.set(Self.hostNameLabel, name)
        }
        if options.labelsStructuredData { return }
        for name in (0..<record.extracted.count).map(record.extracted.name) where name.hasPrefix("__syslog_message_sd_") {
            record.extracted.remove(name)
        }
    }

    private mutating func limitPrograms(_ record: inout Record) {
        guard let program = record.labels["app"], !programs.admits(program) else { return }
        record.labels.remove("app")
        record.metadata.set("app", program)
    }
}
