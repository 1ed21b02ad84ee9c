import Rules
import Testing

@Suite struct SilenceGroupingTests {
    private static func json(_ label: String) -> String {
        #"{"v":1,"matchers":[{"name":"\#(label)","value":"ab"}],"endsAt":"2030-01-01T00:00:00Z","comment":"muted"}"#
    }

    @Test func `a mute of an earlier release is marked until it is set again`() throws {
        let earlier = try Silence(id: "a", stored: Self.json("error_fingerprint"))
        #expect(earlier.hasEarlierGrouping)
        #expect(try Silence(id: "a", stored: earlier.stored).hasEarlierGrouping)
        #expect(try !Silence(id: "a", stored: Self.json("alertname")).hasEarlierGrouping)

        let request = try Silence.Request(json: Array(earlier.stored.utf8), newID: "b", now: 0)
        let edited = try #require(request.editing(earlier, at: 1).last)
        #expect(try !Silence(id: "a", stored: edited.stored).hasEarlierGrouping)
    }
}
