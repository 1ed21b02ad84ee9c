import LogModel
import LokiAPI
import Testing

@Suite struct QueryAnswerTests {
    @Test func `an answer cut anywhere is an error`() {
        let answer = Array(
            #"{"status":"success","data":{"resultType":"streams","encodingFlags":["categorize-labels"],"result":[{"stream":{"a":"b"},"values":[["1","x",{"parsed":{"c":"d"}}]]}],"stats":{"summary":{"execTime":0.5}}}}"#
                .utf8)
        for count in 0..<answer.count {
            #expect(throws: FormatError.self, "cut to \(count) bytes") { try QueryAnswer.decode(Array(answer[..<count])) }
        }
        for bit in 0..<answer.count * 8 {
            var flipped = answer
            flipped[bit / 8] ^= 1 << UInt8(bit % 8)
            _ = try? QueryAnswer.decode(flipped)
        }
        #expect(throws: Never.self) { try QueryAnswer.decode(answer) }
    }

    @Test(arguments: [
        (#"{"status":"error","data":{}}"#, "status is error"),
        (#"{"data":{"result":[],"resultType":"streams"}}"#, "resultType must come before result"),
        (#"{"data":{"resultType":"tree","result":[]}}"#, "unknown result type tree"),
        (#"{"status":"success"}"#, "the response has no data"),
        (#"{"data":{"resultType":"streams"}}"#, "data has no result"),
        (#"{"data":{"resultType":"streams","result":[{"stream":{},"values":[["x","y"]]}]}}"#, "invalid timestamp x"),
        (#"{"data":{"resultType":"vector","result":[{"metric":{},"value":[1,"x"]}]}}"#, "invalid number x"),
        (#"{"data":{"resultType":"vector","result":[{"metric":{},"value":[1e30,"1"]}]}}"#, "is out of range"),
    ])
    func `an answer of the wrong shape says where`(text: String, reason: String) {
        #expect { try QueryAnswer.decode(Array(text.utf8)) } throws: { "\($0)".contains(reason) }
    }
}
