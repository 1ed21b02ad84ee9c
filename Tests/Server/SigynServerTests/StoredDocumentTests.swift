import Documents
import LogCatalog
import LogModel
import LogRetention
import ServerConfig
import Testing

@testable import Ruler
@testable import SigynServer
@testable import TenantData

/// Each text has the members that 0.8.0 writes and reads. Only their order may change.
@Suite struct StoredDocumentTests {
    private func sorted(_ json: JSONValue) -> JSONValue {
        if let elements = json.array { return .array(elements.map(sorted)) }
        guard let members = json.object?.filter({ $0.name != "crc" }) else { return json }
        return .members(members.sorted { $0.name < $1.name }.map { ($0.name, sorted($0.value)) })
    }

    private func expectSame(_ text: String, _ recode: (String) throws -> String?) throws {
        let recoded = try recode(text) ?? "null"
        let again = try recode(recoded)
        let (before, after) = (try JSONValue(parsing: text), try JSONValue(parsing: recoded))
        #expect(sorted(after) == sorted(before))
        #expect(again == recoded)
    }

    @Test func `documents keep their members`() throws {
        let time = 1_797_572_231_441_878_631
        try expectSame(
            #"{"purpose":"login","sha256":"a","user":"b","binding":"","expires":\#(time)}"#
        ) { try Session(id: "", stored: $0).stored }
        try expectSame(#"{"name":"a","known":\#(time),"used":0,"rejected":0}"#) {
            try SecretUse(id: "", stored: $0).stored
        }
        try expectSame(#"{"HighRate_5m":["ann",""],"é\u0000/":["","bob"]}"#) {
            try GroupAuthors(id: "", stored: $0).stored
        }
        try expectSame(#"{"v":1,"day":20000,"bytes":0}"#) {
            try IngestedBytes(id: "", stored: $0).stored
        }
        try expectSame(#"{"v":1,"selectors":[{"time":1},{"time":2,"match":[["a","=~","b"]]}]}"#) {
            try QueriedDocument(id: "", stored: $0).stored
        }
    }

    @Test func `the retention history keeps its members and the names of tenants`() throws {
        let text = """
            {"time":1797572231441878631,"jump":[1,-2],"policies":[
            {"nodes":[1,18446744073709551615],"grace":0,"size_max":0,"default":{"period":0},
             "tenants":{}},
            {"ended":5,"grace":2,"size_max":3,"default":{"period":4},
             "tenants":{"teamA_b":{"period":9,"streams":[
                {"match":[["app","!=","a"]],"priority":-1,"period":0}]}},
             "tenant_size_max":{"":7,"teamA_b":8},"age_rules":{"":["z","a"],"teamA_b":[]}}]}
            """
        try expectSame(text) { RetentionHistory(text: $0)?.text }
        #expect(RetentionHistory(text: RetentionHistory.unknownText) == nil)
    }

    @Test func `a checksummed record ignores unknown members, but no later version`() throws {
        func settings(_ members: String) throws -> VolumeSettings {
            let rule = #"{"settings":{"name":["a"]},"enabled":false,"author":"b","updated":1}"#
            let json = try JSONValue(parsing: #"{\#(members),"rules":[\#(rule)]}"#)
            let text = String(decoding: ChecksummedJSON.encode(json), as: UTF8.self)
            return try VolumeSettings(id: "", stored: text)
        }
        let stored = try settings(#""v":1,"retention":0"#).stored
        try expectSame(stored) { try VolumeSettings(id: "", stored: $0).stored }
        #expect(stored.hasPrefix(#"{"v":1,"retention":0,"rules":[{"author":"b","enabled":false,"#))
        #expect(try settings(#""v":1,"retention":null,"later":[1.5]"#).retentionPeriod == nil)
        #expect(throws: FormatError.self) { try settings(#""v":2"#) }
        #expect(throws: FormatError.self) {
            try VolumeSettings(id: "", stored: stored.replacing("false", with: "true"))
        }
    }
}
