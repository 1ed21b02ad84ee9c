import LogEngine
import LogModel

/// Names the service of each sampled line, by the one stream label that tells services apart best.
struct LineServices {
    static let none: Int32 = -1

    /// The most likely one first. A pod is a last resort, so it must stay last.
    private static let labelNames = ["service_name", "service", "app", "application", "container", "component", "job", "pod"]
    private static let nameBytes = labelNames.map { Array($0.utf8) }
    private static let unknownService = Array("unknown_service".utf8)

    private var chosen: Int?
    private var values = TextNumbers()

    init(_ samples: [LineSample]) {
        var firstValues = [[UInt8]?](repeating: nil, count: Self.labelNames.count)
        var varies = [Bool](repeating: false, count: Self.labelNames.count)
        for sample in samples {
            for row in sample.rows {
                sample.forEachLabel(of: row) { category, name, value in
                    guard category == .stream, let index = Self.nameBytes.firstIndex(where: { Self.equal($0, name) }) else { return }
                    if Self.equal(Self.unknownService, value) { return }
                    if let first = firstValues[index] {
                        if !Self.equal(first, value) { varies[index] = true }
                    } else {
                        firstValues[index] = Array(value)
                    }
                }
            }
        }
        chosen = varies.dropLast().firstIndex(of: true) ?? firstValues.firstIndex { $0 != nil }
    }

    /// Returns the number of the row's service, or ``none``.
    mutating func number(of row: LineSample.Row, in sample: LineSample) -> Int32 {
        guard let chosen else { return Self.none }
        var number = Self.none
        sample.forEachLabel(of: row) { category, name, value in
            guard category == .stream, Self.equal(Self.nameBytes[chosen], name), !Self.equal(Self.unknownService, value) else { return }
            number = Int32(values.number(value))
        }
        return number
    }

    func label(numbered number: Int32) -> Label? {
        guard let chosen, number != Self.none else { return nil }
        return Label(Self.labelNames[chosen], values.texts.string(Int(number)))
    }

    private static func equal(_ text: [UInt8], _ other: UnsafeRawBufferPointer) -> Bool {
        text.count == other.count && text.withUnsafeBytes { Bytes.equal($0, other) }
    }
}
