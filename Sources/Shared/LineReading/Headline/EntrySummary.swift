/// What ``EntryReader`` has read of an entry, as strings.
public struct EntrySummary: Sendable, Equatable {
    public struct Exception: Sendable, Equatable {
        /// With its package.
        public var type: String
        public var message: String
        /// `Type: message`, without the package.
        public var text: String

        init?(_ exception: ExceptionText) {
            if exception.isEmpty { return nil }
            var line: [UInt8] = []
            exception.append(to: &line)
            type = String(decoding: exception.type, as: UTF8.self)
            message = String(decoding: exception.message, as: UTF8.self)
            text = String(decoding: line, as: UTF8.self)
        }
    }

    /// The members are those of ``FramePlace``.
    public struct Frame: Sendable, Equatable {
        public var path: String
        public var line: Int?
        public var function: String
        public var source: String
        public var isApplication: Bool

        /// `orders/views.py:12`, or the function if the trace names no file.
        public var place: String {
            if path.isEmpty {
                return function.split(separator: ".").suffix(2).joined(separator: ".")
            }
            let file = path.split { $0 == "/" || $0 == "\\" }.filter { $0 != "." }.suffix(2).joined(
                separator: "/")
            return line.map { "\(file):\($0)" } ?? file
        }

        init?(_ frame: FramePlace) {
            if frame.isEmpty { return nil }
            path = String(decoding: frame.path, as: UTF8.self)
            line = frame.line
            function = String(decoding: frame.function, as: UTF8.self)
            source = String(decoding: frame.source, as: UTF8.self)
            isApplication = frame.isApplication
        }
    }

    public var headline: String
    public var message: String
    public var exception: Exception?
    public var outer: Exception?
    public var cause: Exception?
    public var frame: Frame?

    /// The headline with the application's place: `KeyError: 'blue' (orders/views.py:12)`.
    public var text: String { headline + placeSuffix }

    var placeSuffix: String {
        guard let frame, frame.isApplication else { return "" }
        return " (\(frame.place))"
    }

    public init(_ line: String, metadata: [String: String] = [:]) {
        var reader = EntryReader()
        reader.read(line, metadata: metadata)
        self.init(reader)
    }

    public init(_ reader: EntryReader) {
        headline = String(decoding: reader.headline, as: UTF8.self)
        message = String(decoding: reader.message, as: UTF8.self)
        exception = Exception(reader.exception)
        outer = Exception(reader.outer)
        cause = Exception(reader.cause)
        frame = Frame(reader.frame)
    }
}
