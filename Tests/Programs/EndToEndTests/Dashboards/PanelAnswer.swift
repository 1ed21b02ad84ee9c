import Foundation

/// What a panel draws: the series of an answer with their numbers.
struct PanelAnswer: Decodable {
    struct Series: Decodable {
        var metric: [String: String]
        var values: [Sample]?
        var value: Sample?

        var numbers: [Double] { (values ?? []).map(\.number) + (value.map { [$0.number] } ?? []) }
    }

    /// A pair of seconds and a number as text.
    struct Sample: Decodable {
        var number: Double

        init(from decoder: any Decoder) throws {
            var pair = try decoder.unkeyedContainer()
            _ = try pair.decode(Double.self)
            number = Double(try pair.decode(String.self)) ?? .nan
        }
    }

    struct Results: Decodable {
        var resultType: String
        var result: [Series]
    }

    var data: Results

    static func read(_ body: [UInt8]) throws -> Results { try JSONDecoder().decode(PanelAnswer.self, from: Data(body)).data }
}

/// The values of a label, as a variable offers them.
struct LabelValues: Decodable {
    var data: [String]?

    static func read(_ body: [UInt8]) throws -> [String] { try JSONDecoder().decode(LabelValues.self, from: Data(body)).data ?? [] }
}
