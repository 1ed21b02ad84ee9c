import Testing

@testable import LineRules

@Suite struct SamplerTests {
    private static func keeps(_ line: String, time: Int64 = 0, metadata: String? = nil, by field: String = "trace_id", rate: Double = 0.25)
        -> Bool
    {
        Array(line.utf8).withUnsafeBytes { line in
            Sampler(rate: rate, fields: ["other", field]).keeps(time: time, line: line) { name in
                name == "trace_id" ? metadata.map { Array($0.utf8) } : nil
            }
        }
    }

    @Test func `a trace stays whole in every format, at the given rate`() {
        var kept = 0
        for number in 1...1000 {
            let id = "t\(number)"
            let isKept = Self.keeps("text", metadata: id)
            for line in ["a=1 trace_id=\(id) b", #"{"x_trace_id":1,"trace_id": "\#(id)"}"#, #"{"m":"{\"trace_id\":\"\#(id)\"}"}"#] {
                #expect(Self.keeps(line, time: Int64(number)) == isKept)
            }
            #expect(Self.keeps(#"{"id":1,"trace":{"id":"\#(id)"}}"#, by: "trace.id") == isKept)
            #expect(!isKept || Self.keeps("text", metadata: id, rate: 0.5))
            if isKept { kept += 1 }
        }
        #expect((200...300).contains(kept))
    }

    @Test(arguments: ["no field", "trace_id=0000", #"{"trace_id":""}"#, #"{"trace_id":null}"#, "trace_id=[REDACTED]"])
    func `lines without a value are sampled one by one`(line: String) {
        #expect((200...300).contains((0..<1000).count { Self.keeps(line, time: Int64($0)) }))
    }

    /// Nodes and agents of different versions must keep the same traces.
    @Test func `the choice never changes`() {
        #expect((1...20).filter { Self.keeps("", metadata: "t\($0)") } == [1, 2, 6, 7, 10, 11, 17, 18, 19])
    }
}
