import LogModel
import LogQL
import TestSupport
import Testing

@testable import LogEngine

@Suite struct StageOrderTests {
    static func stages(_ query: String) throws -> [Stage] {
        guard case .log(let log) = try Query(parsing: query) else { throw UnexpectedCase() }
        return log.stages
    }

    @Test(arguments: [
        (#"{a="b"} | json |= "x""#, #"{a="b"} |= "x" | json"#),
        (#"{a="b"} |= "1" | decolorize | level="e" != "2""#, #"{a="b"} |= "1" != "2" | decolorize | level="e""#),
        (#"{a="b"} | line_format "y" |= "x""#, #"{a="b"} | line_format "y" |= "x""#),
        (#"{a="b"} | json |= "1" | unpack |= "2""#, #"{a="b"} |= "1" | json | unpack |= "2""#),
    ]) func `line filters move before what leaves the line alone`(query: String, acts: String) throws {
        let plan = try PipelinePlan(LogQuery(matchers: [], stages: Self.stages(query)), passes: [])
        #expect(try plan.steps.map(\.syntax) == Self.stages(acts))
    }

    @Test func `a parser tests the string filters on labels that change before the filter`() throws {
        let stages = try Self.stages(
            #"{a="b"} | json | drop x | x="1" and (y!~"2" or z="3"), __error__="" | n > 5 | w="4" | logfmt | v="5""#)
        #expect(ParserStage.testedWhenParsed(stages[1...]) == [Matcher("x", .equal, "1")])
        #expect(ParserStage.testedWhenParsed(stages.suffix(1)) == [])
    }
}
