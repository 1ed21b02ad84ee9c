import LogModel
import Testing

@testable import Rules

/// The expectations are those of Alertmanager's `POST /api/v2/silences`.
@Suite struct SilenceEditTests {
    private static let hour = 3600 * Timestamp.nanosecondsPerSecond

    private static func json(id: String = "old", shop: String = "north", start: String?, end: String) -> [UInt8] {
        let startsAt = start.map { #""startsAt": "1970-01-01T\#($0)Z","# } ?? ""
        let matchers = #"[{"name": "shop", "value": "\#(shop)", "isRegex": false}]"#
        return Array(#"{"id": "\#(id)", "matchers": \#(matchers), \#(startsAt) "endsAt": "1970-01-01T\#(end)Z", "comment": "x"}"#.utf8)
    }

    /// Edits a silence from 02:00 to 04:00, and returns the ID, start and end of what is stored, in hours.
    private func edit(at hours: Int64, _ json: [UInt8]) throws -> [String] {
        let old = try Silence(id: "old", json: Self.json(start: "02:00:00.5", end: "04:00:00"), now: 0)
        let request = try Silence.Request(json: json, newID: "new", now: hours * Self.hour)
        #expect(request.editedID == "old")
        return request.editing(old, at: hours * Self.hour).map { "\($0.id) \($0.startsAt / Self.hour)-\($0.endsAt / Self.hour)" }
    }

    @Test func `an edit that leaves the past unchanged keeps the ID`() throws {
        #expect(try edit(at: 3, Self.json(start: "02:00:00", end: "09:00:00")) == ["old 2-9"])
        #expect(try edit(at: 3, Self.json(start: nil, end: "09:00:00")) == ["old 2-9"])
        #expect(try edit(at: 1, Self.json(start: "05:00:00", end: "09:00:00")) == ["old 5-9"])
    }

    @Test func `any other edit expires the silence and begins a new one`() throws {
        #expect(try edit(at: 3, Self.json(shop: "south", start: "02:00:00", end: "09:00:00")) == ["old 2-3", "new 3-9"])
        #expect(try edit(at: 3, Self.json(start: "05:00:00", end: "09:00:00")) == ["old 2-3", "new 5-9"])
        #expect(try edit(at: 1, Self.json(start: "00:00:00", end: "09:00:00")) == ["old 1-1", "new 1-9"])
        #expect(try edit(at: 6, Self.json(start: "02:00:00", end: "09:00:00")) == ["old 2-4", "new 6-9"])
    }

    @Test func `an empty ID adds a silence, and an end in the past or an ID of another type is invalid`() throws {
        #expect(try Silence.Request(json: Self.json(id: "", start: nil, end: "09:00:00"), newID: "new", now: 0).editedID == nil)
        #expect(throws: Silence.Invalid.self) { try edit(at: 3, Self.json(start: "02:00:00", end: "02:30:00")) }
        let numeric = Array(#"{"id": 7, "matchers": "{a=\"b\"}", "duration": "1h", "comment": "x"}"#.utf8)
        #expect(throws: Silence.Invalid.self) { try Silence.Request(json: numeric, newID: "new", now: 0) }
    }
}
