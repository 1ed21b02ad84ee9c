import LogModel
import LokiAPI
import Testing

/// The body of a push goes along to the log only as long as it holds just the rows that are stored, in their order.
@Suite struct PackedLinesTests {
    @Test(arguments: [
        ([#"{a="1"}"#, #"{a="2"}"#], "short", true), ([#"{a="1"}"#, #"{a="1"}"#], "", false),
        // Put in another order, refused, cut.
        ([#"{a="1"}"#, #"{a="2"}"#, #"{a="1"}"#], "short", false), ([#"{a="1"}"#, #"{a="2",a="3"}"#], "short", false),
        ([#"{a="1"}"#], "longer than the limit", false),
    ])
    func `a push that changes leaves its body behind`(streams: [String], line: String, isKept: Bool) throws {
        let entry = PushSamples.entry(seconds: PushSamples.now / Timestamp.nanosecondsPerSecond, nanoseconds: 0, line: Array(line.utf8))
        var push = try PushSamples.protobuf(streams.flatMap { PushSamples.stream($0, entry) }).get()
        var limits = PushLimits()
        (limits.maxLineSize, limits.maxLineSizeTruncate) = (16, true)
        _ = PushValidator(limits).validate(&push, now: PushSamples.now)
        #expect(!push.entries.isEmpty && (push.entries.packed != nil) == isKept)
        push.entries.removeAll { $0.labels["a"] == "1" }
        #expect(push.entries.packed == nil)
    }
}
