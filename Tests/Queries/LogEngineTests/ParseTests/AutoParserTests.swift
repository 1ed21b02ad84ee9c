import LogQL
import TestSupport
import Testing

@testable import LogEngine

struct AutoParserTests {
    private static let common = #"10.0.0.7 - - [01/Mar/2026:10:00:01 +0000] "GET /a?x=1 HTTP/1.1" 200 512"#
    private static let commonFields = "client_ip=10.0.0.7|method=GET|path=/a?x=1|route=/a|status=200|bytes=512"

    private static func fields(_ line: String) -> [String] {
        ParseHarness.found(line) { line, names, found in
            AutoParser(names: &names).parse(line, names: &names, into: &found)
            return nil
        }.labels
    }

    private static let examples: [(line: String, fields: String)] = [
        (#"{"a":{"b":1},"c":"M\u00fcller x=1 ","d":[],"e":null}"#, "a_b=1|c=Müller x=1 "),
        (#"{"a":1,"b":"cut o"#, "a=1"),
        (#"{"a":1} b=2"#, "a=1|b=2"),
        ("{worker-1} a=1 {x}", "a=1"),
        (#"paid a=1 msg="x \"y\"" flag e="#, #"a=1|msg=x "y""#),
        ("", ""),
        ("nothing here", ""),
        ("失败：id=c1，code=5（重试）；（n=2）。", "id=c1|code=5（重试）|n=2"),
        ("failed id=c1,retrying ids=a1,b2 Server=db;User Id=sa", "id=c1|ids=a1,b2|Server=db|Id=sa"),
        (common, commonFields),
        (common + #" "https://r/" "curl \"8\"""#, commonFields + #"|referer=https://r/|user_agent=curl \"8\""#),
        (
            common + #" "-" "a b=c d" "10.1.1.1" rt=0.2 status=5"#,
            commonFields + "|referer=-|user_agent=a b=c d|forwarded_for=10.1.1.1|rt=0.2"
        ),
        (common + #" "-" "a" "10.1.1.1:5678""#, commonFields + "|referer=-|user_agent=a|forwarded_for=10.1.1.1"),
        ("pod=p1 shop:443 " + common, commonFields + "|pod=p1"),
        (#"::1 id ann [01/Mar/2026:10:00:01 +0000] "\x16\x03" 400 -"#, "client_ip=::1|user=ann|status=400|bytes=-"),
        (#"Mar 1 host app[1]: web [01/Mar/2026 10:00:01] "GET /a b" 404 7"#, "method=GET|path=/a b|route=/a b|status=404|bytes=7"),
        (#"[2026-03-01T10:00:01Z] "PUT /a HTTP/2" 503 - upstream"#, "method=PUT|path=/a|route=/a|status=503|bytes=-"),
        (#"INFO: 10.0.0.7:4 - "GET / HTTP/1.1" 200 OK"#, "method=GET|path=/|route=/|status=200"),
        (#"[worker-1] "resize" 800 600"#, ""),
        (#"h2 200 7 "GET https://a:443/ HTTP/2.0" "curl" 200"#, ""),
        ("\u{1B}[36mstatus\u{1B}[0m=\u{1B}[1;31m500\u{1B}[0m", "status=500"),
        ("\u{1B}[32m{\u{1B}[0m\"a\":\u{1B}[1m1}\u{1B}[0m", "a=1"),
        (common.replacing("GET", with: "\u{1B}[33mGET").replacing("1.1", with: "1.1\u{1B}[0m"), commonFields),
        ("a=\"b\u{1B}[0m\u{1B}[1mc\"", "a=b c"),
    ]

    static func escaped(_ line: String) -> String {
        line.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\u{1B}", with: "\\u001b")
    }

    @Test(arguments: examples) func `each format gives its fields, also in Docker's wrapper`(line: String, fields: String) {
        let expected = fields.split(separator: "|").map(String.init)
        #expect(Self.fields(line) == expected)
        let wrapped = #"{"log":"\#(Self.escaped(line))\n","stream":"stdout"}"#
        #expect(Self.fields(wrapped) == ["log=\(line)\n", "stream=stdout"] + expected)
    }

    @Test(arguments: ["a=[", "a='", "a=\"\\", "{\"a\":", "a=(b=", ",a", "1,", "[GIN] ", "} ", "\"GET / HTTP/1.1\" x "])
    func `repeated openings do not make the scan quadratic`(piece: String) {
        // A quadratic scan of this line takes minutes.
        #expect(Self.fields("z=1 x=" + String(repeating: piece, count: 200_000 / piece.count)).first == "z=1")
    }

    @Test func `the wrapper's own fields win, and only one wrapper is opened`() {
        #expect(Self.fields(#"{"time":"1","log":"time=2 a=3"}"#) == ["time=1", "log=time=2 a=3", "a=3"])
        #expect(Self.fields(#"{"log":"{\"log\":\"a=1\"}"}"#) == [#"log={"log":"a=1"}"#])
        #expect(Self.fields(#"{"a":{"log":"b=1"}}"#) == ["a_log=b=1"])
    }

    @Test(arguments: [#"="x""#, #"!="x""#, #"=~"x""#, #"!~"x""#, ">5", "<=5", "==5", #"=ip("10.0.0.1")"#, #" in ({a="c"})"#])
    func `before a comparison, autoparse is a label`(comparison: String) throws {
        guard case .log(let query) = try Query(parsing: #"{a="b"} | autoparse | autoparse"# + comparison) else { throw UnexpectedCase() }
        #expect(query.stages.map { $0 == .autoparse } == [true, false])
    }
}
