import LogParsing

/// Repeats a source's `redact` stages after the detection that follows them.
///
/// Detection joins lines and decodes rsyslog's escapes, which may reveal a secret, such as the
/// short last line of a private key. Redaction leaves its own masks as they are.
struct RepeatedRedaction: Stage {
    private var redactions: Pipeline

    /// Returns nil if no stage redacts.
    init?(of configured: Pipeline) {
        redactions = configured.repeatedRedactions
        if redactions.isEmpty { return nil }
    }

    mutating func run(_ record: inout Record, _ context: StageContext) -> Verdict {
        let mayBeDecoded = record.senderHost != nil && !record.isFromSyslog
        guard mayBeDecoded || record.line.contains(0x0A), !context.predatesDefaults(record) else {
            return .keep
        }
        return redactions.run(&record, context)
    }
}
