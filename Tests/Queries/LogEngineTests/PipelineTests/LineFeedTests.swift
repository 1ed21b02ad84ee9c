import LogEngine
import Testing

/// The dot of an expression and line feeds, wherever a label is held against an expression.
struct LineFeedTests {
    private static let snapshot = MemorySnapshot([
        (["app": "a", "zone": "north\nsouth"], [.init(1_000_000_000, "plain", ["trace": "x\ny"])]),
        (
            ["app": "b"],
            [
                .init(2_000_000_000, #"{"m":"one\ncontent\ntwo"}"#), .init(3_000_000_000, #"m="one\ncontent\ntwo""#),
                .init(4_000_000_000, #"{"m":"one content two"}"#),
            ]
        ),
    ])

    @Test(
        arguments: [
            (#"{app="b"} | json | m=~".+content.*""#, [4]),
            (#"{app="b"} | json | m!~".+content.*" | __error__="""#, [2]),
            (#"{app="b"} | json | m=~"(?s).+content.*""#, [2, 4]),
            (#"{app="b"} | json | m=~`[\s\S]+content\s.*`"#, [2, 4]),
            (#"{app="b"} | json m | m=~"one(.|\n)content.+""#, [4]),
            (#"{app="b"} | logfmt | m=~"one.*""#, [3]),
            (#"{app="b"} | logfmt | m=~"one.*two""#, []),
            (#"{app="b"} | json | m=~".*content.*" | __error__="""#, [2, 4]),
            (#"{app="b"} | json | m=~"(?i)(.*CONTENT.*|x)""#, [2, 4]),
            (#"{app="b"} | json | m=~".*?content.*?""#, [2, 4]),
            (#"{app="b"} | json | m=~".*(content|x).*""#, [4]),
            (#"{app="b"} | json | m=~"content.*""#, []),
            (#"{app="a"} | trace=~".+""#, [1]),
            (#"{app="a"} | trace!~".*""#, []),
            (#"{app="b"} | logfmt | m=~"(?s)one.*""#, [3]),
            (#"{app="b"} | json | drop m=~"one.*two" | m=~"(?s).+""#, []),
            (#"{app="a"} | trace=~"x.y""#, []),
            (#"{app="a"} | trace=~"(?s)x.y""#, [1]),
            (#"{app="a"} | label_format t="{{.trace}}" | t=~"x.+""#, []),
            (#"{zone=~"north.*"}"#, [1]),
            (#"{zone=~"(?s)north.*"}"#, [1]),
            (#"{app="a", zone!~".+south"}"#, []),
        ] as [(String, [Int])])
    func `a dot matches a newline in selectors and in simple label filters`(query: String, seconds: [Int]) async throws {
        let found = try await EngineHarness.streams(query, over: Self.snapshot)
        let times = found.flatMap { $0.split(separator: " ") }.compactMap { Int($0.prefix { $0 != ":" }) }
        #expect(times.sorted() == seconds, "\(query): \(found)")
    }
}
