import LogModel
import LokiAPI

/// Unix nanoseconds, written as a string because JavaScript's numbers cannot hold them.
public struct WireTime: Codable, Sendable {
    public let nanoseconds: Timestamp
    private let text: String

    public init(_ time: Timestamp) {
        nanoseconds = time
        text = "\(time)"
    }

    /// A time that clients pass back as `start` or `end`, where few digits would mean seconds.
    public init(parameter time: Timestamp) {
        nanoseconds = time
        text = TimeText.parameter(for: time)
    }

    public init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        guard let time = Timestamp(try container.decode(String.self)) else {
            throw DecodingError.dataCorruptedError(
                in: container, debugDescription: "expected Unix nanoseconds")
        }
        self.init(time)
    }

    public func encode(to encoder: any Encoder) throws { try text.encode(to: encoder) }
}
