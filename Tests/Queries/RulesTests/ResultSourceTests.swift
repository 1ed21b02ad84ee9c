import LogModel
import LogQL
import Testing

@testable import Rules

@Suite struct ResultSourceTests {
    private static let lines = #"rate({app=~".+"} [1m])"#
    private static let series = Labels([Label("app", "shop")])

    private static func grant(_ selector: String) throws -> ReadGrant {
        ReadGrant(clauses: [[try LabelMatching(try LogQuery(parsingFilter: selector).matchers)]])
    }

    /// `LINES` in the expression stands for all streams.
    private static func source(_ expression: String, of series: Labels = series) throws
        -> ResultSource
    {
        let rule = Rule(.alert, "A", expression.replacing("LINES", with: lines))
        return try CompiledRule(rule).inputs.source(of: series)
    }

    @Test(arguments: [
        ("LINES", true, true),
        ("sum by (app) (LINES) > 1", true, false),
        ("sum by (app, env) (LINES)", true, true),
        ("sum without (env) (LINES)", true, false),
        ("topk(1, LINES)", true, true),
        ("sum by (app) (topk(1, LINES))", false, false),
        ("LINES / on (app) group_left sum by (app) (LINES)", true, false),
        ("LINES / on () group_left sum(LINES)", false, false),
        ("LINES unless on (env) LINES", false, true),
        (#"LINES or rate({app="bank"} [1m])"#, true, true),
        (#"label_replace(LINES, "app", "shop", "", "")"#, false, true),
        (#"rate({app=~".+"} | label_format app="shop" [1m])"#, false, true),
        (#"rate({app=~".+"} | drop env [1m])"#, true, false),
        (#"rate({job=~".+"} | logfmt [1m])"#, false, true),
        (#"absent_over_time({app="shop"} [1m])"#, true, false),
        (#"rate({__metric__="x", app="shop", env!="prod"} [1m])"#, true, false),
    ])
    func `a label narrows a source only if all lines behind the result have it`(
        expression: String, isOfShop: Bool, isOutsideProduction: Bool
    ) throws {
        let source = try Self.source(expression)
        #expect(try Self.grant(#"{app="shop"}"#).covers(source) == isOfShop)
        #expect(try Self.grant(#"{env!="prod"}"#).covers(source) == isOutsideProduction)
        for labels in [Self.series, Labels([Label("app", "shop"), Label("env", "dev")])] {
            #expect(try ResultSource(source.json(relativeTo: labels), relativeTo: labels) == source)
        }
    }

    @Test func `a grant covers itself, even with a selector that matches nothing`() throws {
        let grant = try Self.grant(#"{env="dev", env="prod"}"#)
        #expect(grant.covers(streamsOf: grant))
    }

    @Test func `a stored source repeats no value of its result`() throws {
        let series = Labels([Label("app", "shop"), Label("user", "ann")])
        let text = try Self.source("LINES", of: series).json(relativeTo: series).text
        #expect(!text.contains("shop") && !text.contains("ann"))
    }

    @Test func `a silence without a stored grant spares what its negative matcher excludes`() throws
    {
        let stored = #"""
            {"v":1,"matchers":"{app=\"shop\", env!=\"prod\"}","duration":"1h","comment":"x"}
            """#
        let silence = try Silence(id: "a", stored: stored)
        #expect(!silence.covers(Self.series, source: try Self.source("sum by (app) (LINES)")))
        #expect(silence.covers(Self.series, source: try Self.source("sum by (app, env) (LINES)")))
    }

    @Test func `a stored silence keeps its author's grant`() throws {
        let json = #"{"matchers":"{app=\"shop\"}","duration":"1h","comment":"x"}"#
        let silence = try Silence(id: "a", json: Array(json.utf8), now: 0)
        let stored = silence.limited(to: try Self.grant(#"{env!="prod"}"#)).stored
        let restored = try Silence(id: "a", stored: stored)
        #expect(restored.covers(Self.series, source: try Self.source("LINES")))
        #expect(!restored.covers(Self.series, source: try Self.source("sum by (app) (LINES)")))
    }
}
