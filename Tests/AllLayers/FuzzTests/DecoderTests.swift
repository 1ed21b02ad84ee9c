import LogModel
import LokiAPI
import TestSupport
import Testing

@testable import FuzzTargets

/// Decoders of bodies that come in, on the bytes, against readers that copy everything into a tree.
@Suite struct DecoderTests {
    private func decode(_ body: [UInt8], _ contentType: String) throws -> PlainPush {
        let push = try PushRequest.decode(body: body, contentType: contentType, contentEncoding: nil)
        #expect(push.refusals == [])
        return PlainPush(push)
    }

    private func decodeOTLP(_ body: [UInt8], _ encoding: OTLPEncoding) throws -> PlainPush {
        let attributes = try OTLPAttributes(OTLPConfig())
        do {
            let push = try body.withUnsafeBytes { bytes in
                try OTLPRequest.decode(
                    body: bytes, contentType: encoding.contentType, contentEncoding: nil, attributes: attributes, now: PushOracle.now)
            }
            return PlainPush(push)
        } catch let error as APIError where error.message.contains("unknown fields instead of log records") {
            // Right only if the plain reader finds no records either.
            return PlainPush()
        }
    }

    @Test(arguments: SeededRandom.seeds(300)) func `JSON of a push, however it is written`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let body = RandomPush.json(&random)
        #expect(try decode(body, "application/json") == PlainPush.json(body), "seed \(seed)")
    }

    @Test(arguments: SeededRandom.seeds(300)) func `JSON of the old route, however it is written`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let body = RandomPush.legacyJSON(&random)
        #expect(try decode(body, "application/json") == PlainPush.json(body), "seed \(seed)")
    }

    @Test(arguments: SeededRandom.seeds(300)) func `protobuf of a push, its fields in any order`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let message = RandomPush.protobuf(&random)
        #expect(try decode(Snappy.encode(message), "application/x-protobuf") == PlainPush.protobuf(message), "seed \(seed)")
    }

    @Test(arguments: SeededRandom.seeds(300)) func `an OTLP request in both of its forms`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let request = RandomOTLP.request(&random)
        let message = LooseField.write(request.fields, &random)
        let plain = try PlainOTLP.push(message, now: PushOracle.now)
        #expect(try decodeOTLP(message, .protobuf) == plain, "seed \(seed)")
        var writer = LooseWriter(random)
        writer.write(request.json)
        #expect(try decodeOTLP(writer.out, .json) == plain, "seed \(seed): \(String(decoding: writer.out, as: UTF8.self))")
    }

    @Test func `a plain reader finds what is there`() throws {
        let text = #"{"x":{"streams":1},"streams":[{"values":[["5","\u00e9\ud83d\ude00\ud83d!",{"a.b":"v","c":""}]],"stream":{"n":7}}]}"#
        var plain = PlainPush()
        plain.add(["n": [0x37]], [.init(time: 5, line: Array("é😀\u{FFFD}!".utf8), metadata: ["a_b": [0x76]])])
        #expect(try PlainPush.json(Array(text.utf8)) == plain)
    }
}
