import LogModel

/// Reads the headline of any entry: its message without the header, or `Type: message` if it has a stack trace.
///
/// Every text is one line of valid UTF-8 with at most 500 bytes. The buffers are reused from entry to entry.
public struct EntryReader: Sendable {
    /// The structured metadata that describes an exception beside the line, as OpenTelemetry names it.
    public enum Attribute: String, CaseIterable, Sendable {
        case type = "exception_type"
        case message = "exception_message"
        case trace = "exception_stacktrace"
    }

    /// Empty only for a blank entry.
    public private(set) var headline: [UInt8] = []
    /// What the logger said, without the header.
    public var message: [UInt8] { content.message }
    /// The exception of the headline: the root cause, but in Python the last one raised.
    public var exception: ExceptionText { content.exception }
    /// The outermost exception of a chain, if it is another one.
    public var outer: ExceptionText { content.outer }
    /// The root cause, if it is another one.
    public var cause: ExceptionText { content.cause }
    /// The innermost frame of the application, or else of a library.
    public var frame: FramePlace { content.frame }
    /// Whether the headline is a request of an access log: `GET /cart 502`.
    public var isRequest: Bool { content.isRequest && exception.isEmpty }

    private(set) var content = EntryContent()
    /// An entry may be wrapped by Docker, and again by a forwarder.
    private var layers = [EntryLayer](repeating: EntryLayer(), count: 4)
    private var attributes = (type: [UInt8](), message: [UInt8](), trace: [UInt8]())

    public init() {}

    /// Notes an attribute for the next entry that is read.
    public mutating func add(_ attribute: Attribute, _ value: UnsafeRawBufferPointer) {
        switch attribute {
        case .type: attributes.type += value
        case .message: attributes.message += value
        case .trace: attributes.trace += value
        }
    }

    public mutating func read(_ line: UnsafeRawBufferPointer) {
        content.reset()
        layers.withUnsafeMutableBufferPointer {
            EntryLayer.read(line, layers: $0[...], into: &content)
        }
        content.add(trace: attributes.trace)
        content.add(type: attributes.type, message: attributes.message)
        attributes.type.removeAll(keepingCapacity: true)
        attributes.message.removeAll(keepingCapacity: true)
        attributes.trace.removeAll(keepingCapacity: true)
        headline.removeAll(keepingCapacity: true)
        content.finish(headline: &headline)
    }

    mutating func read(_ line: String, metadata: [String: String]) {
        for attribute in Attribute.allCases {
            var value = metadata[attribute.rawValue]
            value?.withUTF8 { add(attribute, UnsafeRawBufferPointer($0)) }
        }
        var line = line
        line.withUTF8 { read(UnsafeRawBufferPointer($0)) }
    }
}
