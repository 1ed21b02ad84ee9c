import LogModel
import LogQL
import TestSupport
import Testing

/// What Sigyn adds to Loki's grammar.
@Suite struct AdditionTests {
    private static let words = [
        "sort", "distinct", "in", "asc", "desc", "search", "not", "abs", "ceil", "floor", "round", "clamp_min", "clamp_max", "label_join",
        "approx_count_distinct",
    ]

    private func stages(_ text: String) throws -> [Stage] {
        guard case .log(let query) = try Query(parsing: #"{zone="eu"} "# + text) else { throw UnexpectedCase() }
        return query.stages
    }

    @Test(arguments: words) func `no new word is reserved`(word: String) throws {
        let queries = [
            #"{@="x"} | @="x" @>5, (@=ip("::1") or @!~"y")"#, #"{a="b"} | json @, x="y" | logfmt @ | drop @ | keep @, @="x""#,
            #"{a="b"} | label_format @=x, y=@"#, #"max by (@) (max_over_time({a="b"} | unwrap @ | @>1 [1m]) by (@))"#,
            #"sum(rate({a="b"} | @ <= 5 [1m])) / on (@) group_left (@) (vector(1))"#,
        ]
        for query in queries {
            let ordinary = try Query(parsing: query.replacing("@", with: "label0")).description
            #expect(try Query(parsing: query.replacing("@", with: word)).description == ordinary.replacing("label0", with: word))
        }
    }

    @Test func `the words of the new stages may name their fields`() throws {
        let inner = LogQuery(matchers: [Matcher("a", .equal, "b")], stages: [.distinct(["in"])])
        #expect(
            try stages("| SORT desc DESC, asc asc, in") == [
                .sort(["desc", "asc", "in"].map { SortKey(name: $0, isDescending: $0 == "desc") })
            ])
        #expect(try stages("| distinct sort, distinct") == [.distinct(["sort", "distinct"])])
        #expect(try stages(#"| sort in ({a="b"} | distinct in)"#) == [.subquery(Subquery(name: "sort", query: inner))])
    }

    @Test(arguments: [
        #"{a="b"} | json | sort took desc, path | distinct a, b | id in ({c="d"} != "x" | id in ({e="f"})) != "y""#,
        #"approx_count_distinct(user,{a="b"} | json | sort x[1d] offset 1h0m0s) by (zone)"#,
        #"label_join(clamp_min(round(abs(vector(1.000000)),0.5),-2),"a","-","b","c")"#,
    ])
    func `an addition prints as it is written`(text: String) throws {
        let query = try Query(parsing: text)
        #expect(query.description == text)
        #expect(try Query(parsing: query.prettyPrinted()) == query)
    }

    @Test(arguments: [
        (#"{a="b"} | sort x | sort y"#, "only one `sort`"), (#"{a="b"} | sort x descending"#, "expecting asc or desc or ,"),
        (#"{a="b"} | x="1" and y in ({a="b"})"#, "must be a stage of its own"), (#"{a="b"} | x in ("a", "b")"#, "expecting {"),
        (#"{a="b"} | sort by (x)"#, "`sort` without `by`"), (#"{a="b"} | x in ("a")"#, "instead of `in`"),
        (#"{a="b"} | x in ({a=~".*"})"#, "at least one regexp or equality matcher"),
        (#"{a="b"}"# + String(repeating: " | distinct x", count: 17), "more than 16"),
        (#"approx_count_distinct(x, {a="b"}[1m]) by (x)"#, "cannot group by `x`"),
        (#"approx_count_distinct(x, {a="b"}[1m]) without (y)"#, "does not support `without`"),
        (#"approx_count_distinct(x, {a="b"} | unwrap x [1m])"#, "with unwrap"), ("abs(1)", "expected series"),
        ("clamp_min(vector(1))", "expecting ,"), ("round(vector(1), vector(2))", "expected a number"),
        (#"label_join(vector(1), "a-b", "")"#, "expected a label name"),
    ])
    func `a misuse is named`(text: String, message: String) {
        let error = #expect(throws: SyntaxError.self) { try Query(parsing: text) }
        #expect(error?.description.contains(message) == true)
    }

    @Test(arguments: ["sort x", "distinct x", #"x in ({a="b"})"#]) func `a filter of single entries rejects it`(stage: String) {
        let error = #expect(throws: SyntaxError.self) { try LogQuery(parsingFilter: #"{a="b"} | "# + stage) }
        #expect(error?.description.contains("need all lines of a time range") == true)
    }
}
