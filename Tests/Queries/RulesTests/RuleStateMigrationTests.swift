import LogModel
import Migrations
import Testing

@testable import Rules

@Suite struct RuleStateMigrationTests {
    @Test func `a waiting notice of 0.6.0 keeps its line`() throws {
        let notice = """
            {"labels":{"alertname":"A"},"annotations":{},"value":"1","starts":1,"ends":2,"link":"",
            "line":"disk full"}
            """
        let text = """
            {"v":1,"time":1,"outbox":{"errors":{},"pending":[
            {"to":["chat"],"validity":0,"omitted":0,"alerts":[\(notice)],"context":[]}]}}
            """
        let outbox = try GroupSnapshot(restoring: text, into: GroupRun(removed: "g")).outbox
        #expect(outbox.pending.flatMap(\.notices).map(\.summary) == ["disk full"])
    }

    @Test(arguments: [(#"[[[["team","=","web"]]]]"#, 1), ("[]", 2)])
    func `only a restricted silence loses the matcher of 0.8.0`(grant: String, count: Int) throws {
        let matchers = #"[{"name":"a","value":"b"},{"name":"__restricted__","value":"true"}]"#
        let json = try JSONValue(parsing: #"{"grant":\#(grant),"matchers":\#(matchers)}"#)
        #expect(RuleStateMigration.silence(json)["matchers"]?.array?.count == count)
    }
}
