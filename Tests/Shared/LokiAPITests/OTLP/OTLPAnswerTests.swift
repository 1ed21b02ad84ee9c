import Testing

@testable import LokiAPI

/// Answers by the OTLP specification, byte by byte.
@Suite struct OTLPAnswerTests {
    private let reason = APIError(400, "why \"not\"")

    @Test func `what is stored is an empty message, what is refused in part is counted`() {
        #expect(OTLPAnswer.stored(.protobuf) == [])
        #expect(String(decoding: OTLPAnswer.stored(.json), as: UTF8.self) == "{}")
        let partial = PushSamples.field(1, varint: 300) + PushSamples.field(2, Array(reason.message.utf8))
        #expect(OTLPAnswer.partlyStored(.protobuf, rejected: 300, reason: reason) == PushSamples.field(1, partial))
        #expect(
            String(decoding: OTLPAnswer.partlyStored(.json, rejected: 300, reason: reason), as: UTF8.self)
                == #"{"partialSuccess":{"rejectedLogRecords":"300","errorMessage":"why \"not\""}}"#)
    }

    @Test(arguments: [
        (400, 3, 400), (401, 16, 401), (403, 7, 403), (413, 3, 413), (429, 8, 429), (500, 14, 503), (503, 14, 503), (504, 4, 504),
        (260, 2, 260),
    ])
    func `an error is a status of Google's RPCs, and 500 is sent as 503`(status: Int, code: Int, sent: Int) {
        let error = APIError(status, "why")
        #expect(OTLPAnswer.httpStatus(error) == sent)
        #expect(
            OTLPAnswer.refused(.protobuf, error) == PushSamples.field(1, varint: UInt64(code)) + PushSamples.field(2, Array("why".utf8)))
        #expect(String(decoding: OTLPAnswer.refused(.json, error), as: UTF8.self) == #"{"code":\#(code),"message":"why"}"#)
    }
}
