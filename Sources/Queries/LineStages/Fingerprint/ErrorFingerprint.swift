import LineReading
import LogModel

/// `| fingerprint`: identifies the error in a line by its exception's type and frames, or else by
/// its message's pattern.
///
/// Silences and links contain fingerprints, so a group that was right must keep its value
/// (docs/reference/fingerprints.md).
/// The buffers are reused from line to line.
public struct ErrorFingerprint: Sendable {
    /// The structured metadata that describes an error beside the line, as OpenTelemetry names it.
    public enum Attribute: String, CaseIterable, Sendable {
        case type = "exception_type"
        case message = "exception_message"
        case trace = "exception_stacktrace"
        case group = "error_group"
    }

    private struct Identity {
        let fingerprint: UInt64
        let variant: UInt64?
        let title: [UInt8]
    }

    /// Sixteen hexadecimal digits.
    public private(set) var digits: [UInt8] = []
    /// A description in valid UTF-8, which is the same for all lines with this fingerprint.
    public private(set) var title: [UInt8] = []
    /// Sixteen hexadecimal digits that tell the bugs of one fingerprint apart, if asked for.
    public private(set) var variant: [UInt8] = []

    private var variants: ErrorVariant?
    private var group = ErrorGroup()
    private var outcomes = OutcomeReader()
    private var fields = ErrorFields()
    private var wrappedFields = ErrorFields()
    private var colorless: [UInt8] = []
    private var attributes = (heading: [UInt8](), trace: [UInt8](), group: [UInt8]())
    private var hasAttributes = false
    /// Nil while a line is analyzed.
    private var recent: RecentLines<Identity>? = RecentLines(masking: .digits)
    /// The number of lines whose result was known.
    var repeatedCount: Int { recent?.hitCount ?? 0 }

    private static let titleBytesMax = 200

    public init(findsVariant: Bool = false) { variants = findsVariant ? ErrorVariant() : nil }

    /// Notes an attribute for the next line that is read.
    public mutating func add(_ attribute: Attribute, _ value: UnsafeRawBufferPointer) {
        hasAttributes = true
        variants?.add(attribute, value)
        switch attribute {
        case .type, .message:
            attributes.heading += value[...].before("\n")
            attributes.heading.append(0x0A)
        case .trace: attributes.trace += value
        case .group: attributes.group += value
        }
    }

    public mutating func read(_ line: UnsafeRawBufferPointer) {
        let identity = identity(of: line)
        title = identity.title
        Self.write(identity.fingerprint, to: &digits)
        if let refined = identity.variant { Self.write(refined, to: &variant) }
    }

    private mutating func identity(of line: UnsafeRawBufferPointer) -> Identity {
        defer { hasAttributes = false }
        guard !hasAttributes, var known = recent.take() else { return analyze(line) }
        defer { recent = known }
        return known.value(of: line) { analyze(line) }
    }

    private mutating func analyze(_ line: UnsafeRawBufferPointer) -> Identity {
        var stripped: [UInt8] = []
        swap(&stripped, &colorless)
        stripped.removeAll(keepingCapacity: true)
        if line[...].contains(0x1B) && Decolorizer.strip(line, into: &stripped) {
            stripped.withUnsafeBytes { identify($0[...]) }
        } else {
            identify(line[...])
        }
        swap(&stripped, &colorless)
        applyOutcome(of: line)
        applyAttributes()

        let hash = group.key.withUnsafeBytes { KeyedHash.stable($0) }
        let refined = variants?.read(line, group: group, fingerprint: hash)
        var end = min(group.title.count, Self.titleBytesMax)
        while end > 0 && end < group.title.count && group.title[end] & 0xC0 == 0x80 { end -= 1 }
        title.removeAll(keepingCapacity: true)
        group.title.withUnsafeBytes { UTF8Text.appendRepaired($0[..<end].buffer, to: &title) }
        return Identity(fingerprint: hash, variant: refined, title: title)
    }

    private static func write(_ hash: UInt64, to digits: inout [UInt8]) {
        digits.removeAll(keepingCapacity: true)
        digits.append(atMost: 16) { [alphabet = Hex.lower] out in
            for place in 0..<16 { out[place] = alphabet[Int(hash >> (60 - 4 * place) & 15)] }
            return 16
        }
    }

    private mutating func identify(_ line: LineText) {
        let structure = LineStructure(line.buffer)
        guard structure.format != .text else { return identify(text: line, structure) }
        fields.read(line)
        // Docker and log forwarders wrap the application's line in a field.
        let isWrapped =
            fields.details.isEmpty
            && fields.message.withUnsafeBytes { LineStructure($0).format != .text }
        guard isWrapped && fields.group.isEmpty else { return group.read(fields, of: structure) }
        fields.message.withUnsafeBytes { inner in
            wrappedFields.read(inner[...])
            group.read(wrappedFields, of: LineStructure(inner))
        }
    }

    private mutating func identify(text: LineText, _ structure: LineStructure) {
        if let name = ErrorFields.group(inText: text) { return group.set(name: name) }
        group.read(text: text)
        // Lambda and zap write the exception as JSON behind the message.
        guard !group.hasFrames, let object = structure.object else { return }
        fields.read(structure.line[object])
        let isOnlyRequest =
            fields.details.isEmpty && Request.hasGenericHeader(structure)
            && structure.request?.level(in: structure.line) != nil
        if isOnlyRequest || !fields.group.isEmpty { return group.read(fields, of: structure) }
        fields.traces.withUnsafeBytes { group.add(trace: $0[...], heading: nil) }
    }

    /// Gives the failures that state no reason one group for each status, whatever their format.
    private mutating func applyOutcome(of line: UnsafeRawBufferPointer) {
        if group.isStatus || group.isNamed { return }
        if group.hasFrames && !BareFailure.hasPlaceholderError(line) { return }
        if let task = CeleryLine.taskOverTimeLimit(in: line[...]) {
            return group.add(job: task)
        }
        guard FailureCues.mayFail(line: line), let outcome = outcomes.read(line),
            outcome.result == .failed, outcomes.isBare
        else { return }
        // An access log in text has a status group already, unless a message comes with it.
        if outcome.kind != .job && !LineStructure(line).mayHaveFields { return }
        group.set(bareFailure: BareFailure.title(of: outcome.kind, status: outcomes.status))
    }

    private mutating func applyAttributes() {
        if !attributes.group.isEmpty {
            attributes.group.withUnsafeBytes { group.set(name: $0[...]) }
        } else if !attributes.heading.isEmpty || !attributes.trace.isEmpty {
            attributes.heading.withUnsafeBytes { heading in
                attributes.trace.withUnsafeBytes {
                    group.add(trace: $0[...], heading: heading[...])
                }
            }
        } else {
            return
        }
        attributes.heading.removeAll(keepingCapacity: true)
        attributes.trace.removeAll(keepingCapacity: true)
        attributes.group.removeAll(keepingCapacity: true)
    }
}
