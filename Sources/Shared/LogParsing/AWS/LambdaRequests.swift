import LineReading
import LogModel

/// A line with which Lambda begins or ends a request, or starts a function.
public enum LambdaBoundary: Equatable, Sendable {
    case start([UInt8])
    case end([UInt8])
    case initialization

    private static let identifierBytes = 36
    /// The platform's JSON has its type after its time.
    private static let typeEnd = 80

    public init?(_ line: UnsafeRawBufferPointer) {
        func identifier(at start: Int?) -> [UInt8]? {
            start.map {
                line[...].dropFirst($0).drop { $0.isOne(of: ": \"") }.prefix(Self.identifierBytes)
            }
            .flatMap { $0.count == Self.identifierBytes ? Array($0) : nil }
        }
        let isStart: Bool
        var start: Int?
        if line.has("START RequestId: ") || line.has("END RequestId: ")
            || line.has("REPORT RequestId: ")
        {
            isStart = line.has("S")
            start = line.end(of: "RequestId")
        } else if line.has("INIT_START ") || line.has("RESTORE_START ") {
            self = .initialization
            return
        } else if line.has("{"), let type = line.end(of: #""platform."#, before: Self.typeEnd) {
            if line.has("initStart", at: type) || line.has("restoreStart", at: type) {
                self = .initialization
                return
            }
            isStart = line.has("start\"", at: type)
            guard isStart || line.has("report\"", at: type) || line.has("runtimeDone\"", at: type)
            else { return nil }
            start = line.end(of: #""requestId""#)
        } else {
            return nil
        }
        guard let identifier = identifier(at: start) else { return nil }
        self = isStart ? .start(identifier) : .end(identifier)
    }
}

/// Gives the lines that a function has printed the ID of their request. A log stream handles one
/// request at a time, so it is that of the `START` before them.
///
/// Its result depends on earlier lines, so a line that is read again must be read with them.
public struct LambdaRequests: Sendable {
    /// What the lines of one batch tell about one of them.
    public enum Request: Equatable, Sendable {
        case known([UInt8])
        /// The line was written between requests.
        case outside
        /// No boundary of its stream is in the batch.
        case unknown
    }

    /// The requests that one writer has begun and not ended.
    private struct OpenRequests {
        private var identifiers: [[UInt8]] = []

        private static let countMax = 100

        /// Nil if there are several, as in a download without the column of log streams.
        var only: [UInt8]? { identifiers.count == 1 ? identifiers[0] : nil }

        mutating func take(_ boundary: LambdaBoundary) {
            switch boundary {
            case .start(let identifier):
                identifiers = (identifiers.filter { $0 != identifier } + [identifier]).suffix(
                    Self.countMax)
            case .end(let identifier): identifiers.removeAll { $0 == identifier }
            case .initialization: break
            }
        }
    }

    /// By writer.
    private var open: [Int: OpenRequests] = [:]

    private static let writersMax = 10_000

    public init() {}

    /// Follows the lines of a whole file.
    public mutating func add(to record: inout Record) {
        if let boundary = record.line.withUnsafeBytes(LambdaBoundary.init) {
            if open.count >= Self.writersMax { open.removeAll() }
            open[record.sender, default: OpenRequests()].take(boundary)
        } else if !open.isEmpty, let identifier = open[record.sender]?.only {
            Self.add(identifier, to: &record)
        }
    }

    /// Follows lines of a plain file that are not read otherwise.
    public mutating func skip(_ text: UnsafeRawBufferPointer) {
        var rest = text[...]
        while let line = rest.popLine() {
            if let boundary = LambdaBoundary(line.buffer) {
                open[0, default: OpenRequests()].take(boundary)
            }
        }
    }

    /// A line keeps the ID that it states, and an application's own field of that name.
    public static func add(_ identifier: [UInt8], to record: inout Record) {
        var metadata = exchange(&record.metadata, with: Fields())
        record.line.withUnsafeBytes { line in
            LambdaFields.add(of: line, to: &metadata)
            guard metadata.index(of: "request_id") == nil, !LambdaFields.hasOwnField(line) else {
                return
            }
            metadata.append("request_id", identifier)
        }
        record.metadata = metadata
    }

    /// Returns the request of each line in a batch, which may begin and end within requests.
    public static func requests(of lines: [(stream: String, boundary: LambdaBoundary?)])
        -> [Request]
    {
        var requests = [Request](repeating: .unknown, count: lines.count)
        var current: [String: OpenRequests] = [:]
        /// By stream, the lines before its first boundary.
        var leading: [String: [Int]] = [:]
        for (index, (stream, boundary)) in lines.enumerated() {
            guard let boundary else {
                if let open = current[stream] {
                    requests[index] = open.only.map(Request.known) ?? .outside
                } else {
                    leading[stream, default: []].append(index)
                }
                continue
            }
            var before = Request.outside
            if case .end(let identifier) = boundary { before = .known(identifier) }
            for earlier in leading.removeValue(forKey: stream) ?? [] { requests[earlier] = before }
            current[stream, default: OpenRequests()].take(boundary)
            requests[index] = .outside
        }
        return requests
    }
}
