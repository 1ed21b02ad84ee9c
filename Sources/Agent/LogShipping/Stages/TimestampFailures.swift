import LogModel

/// Counts the lines whose time a `timestamp` stage cannot read, and logs each kind of failure once.
struct TimestampFailures: Sendable {
    var hasSucceeded = false
    private var missing = 0
    private var invalid = 0
    private var future = 0
    /// The form of the first invalid value. The value itself may be text that a later stage masks.
    private var example: String?
    private var hasLoggedMissing = false
    private var hasLoggedInvalid = false
    private var hasLoggedFuture = false
    private static let exampleBytesMax = 64

    /// Counts a timestamp without a zone that lies in the future.
    mutating func addFuture() { future += 1 }

    /// - Parameter value: nil if the line has none.
    mutating func add(_ value: [UInt8]?) {
        guard let value else {
            missing += 1
            return
        }
        invalid += 1
        if example == nil { example = String(decoding: value.prefix(Self.exampleBytesMax).map(Self.form), as: UTF8.self) }
    }

    private static func form(of byte: UInt8) -> UInt8 {
        if Bytes.isDigit(byte) { return UInt8(ascii: "9") }
        return Bytes.isNameByte(byte) || !(0x20..<0x7F).contains(byte) ? UInt8(ascii: "x") : byte
    }

    mutating func report(valueName: String, _ context: StageContext) {
        for (reason, count) in [("future", future), ("invalid", invalid), ("missing", missing)] {
            context.metrics?.add("logship_timestamp_failures_total", [("reason", reason), ("source", context.source)], count)
        }
        let prefix = "source \(context.source): the timestamp stage cannot"
        if let example, !exchange(&hasLoggedInvalid, with: true) {
            context.say("\(prefix) parse `\(valueName)`: a value of the form `\(example)` does not match its format")
        }
        // Continuation lines normally lack the value.
        if missing > 0 && !hasSucceeded && !exchange(&hasLoggedMissing, with: true) {
            context.say("\(prefix) find `\(valueName)` in any line so far: check the stage that extracts it")
        }
        if future > 0 && !exchange(&hasLoggedFuture, with: true) {
            context.say("\(prefix) use timestamps in the future: set its `location` to the application's zone")
        }
        (missing, invalid, future) = (0, 0, 0)
    }
}
