import Glibc
import LogModel
import TestSupport

@testable import LogColumns

/// A text line, cut into its shape and its values.
struct ShapeSample {
    let shape: [UInt8]
    let values: [[UInt8]]

    /// Values that are, or are near to, something that a reader looks for.
    private static let oddValues = [
        "200", "500", "404", "99", "0", "007", "1000", "-1", "0.5", "1e3", "-", "", "a", "error",
        "GET", "PUT1", "HTTP/1.1", "http://a/1", "/1", "a/1", "1.2.3.4", "1.2.3.4:80", "::1", "1ms",
        "12:00:01", "2026-08-20", "1,000", "a=1", "a b", "x\\\"y", "é1", "1.", "1:", "@1", "1%",
        "*",
        "GET /a/1 HTTP/1.1", "GET /a", "status=500", "null", "in", "999999999999999999999",
    ].map { Array($0.utf8) }

    /// Lines of logging libraries and of common formats, and those of the files
    /// `$SIGYN_TEST_LOGS/*/*.log`. Each shape occurs once.
    static let all: [ShapeSample] = {
        var random = SeededRandom(seed: 1)
        var lines = AutoparseTests.shapes.map {
            Array(StoredColumnsTests.line(&random, $0, ["a1", "error"], ["200", "500"]).utf8)
        }
        var folders = [Repository.root + "/Tests/Agent/LogShippingTests/Fixtures/applications"]
        if let more = getenv("SIGYN_TEST_LOGS").map({ String(cString: $0) }) {
            folders += TemporaryFolder.entries(more).map { "\(more)/\($0)" }
        }
        for folder in folders {
            for name in TemporaryFolder.entries(folder).sorted() where name.hasSuffix(".log") {
                lines += contents(of: "\(folder)/\(name)").split(separator: 0x0A).map(Array.init)
            }
        }
        var seen: Set<[UInt8]> = []
        return lines.compactMap(ShapeSample.init).filter { seen.insert($0.shape).inserted }
    }()

    private static func contents(of path: String) -> [UInt8] {
        guard let file = fopen(path, "r") else { preconditionFailure("cannot open \(path)") }
        defer { fclose(file) }
        var bytes: [UInt8] = []
        while case let byte = fgetc(file), byte != EOF { bytes.append(UInt8(byte)) }
        return bytes
    }

    /// Nil if the line has no shape.
    init?(_ line: [UInt8]) {
        var parser = LineParser()
        let isCut = line.withUnsafeBufferPointer { bytes in
            var marks = ByteMarks(bytes)
            guard let start = bytes.baseAddress, let marked = marks.line(0..<bytes.count) else {
                return false
            }
            return parser.parse(start, marked)
        }
        guard isCut, parser.isShape else { return nil }
        shape = Array(UnsafeBufferPointer(start: parser.template, count: parser.templateBytes))
        let bounds = Array(UnsafeBufferPointer(start: parser.slots, count: 2 * parser.slotCount))
        values = stride(from: 0, to: bounds.count, by: 2).map {
            Array(line[Int(bounds[$0])..<Int(bounds[$0 + 1])])
        }
    }

    var line: [UInt8] { line(with: values) }

    func line(with values: [[UInt8]]) -> [UInt8] {
        var rest = values[...]
        return shape.flatMap { $0 == 0 ? rest.removeFirst() : [$0] }
    }

    /// Returns the line with other values in some slots. It may have another shape.
    func variant(_ random: inout SeededRandom) -> [UInt8] {
        var values = values
        for _ in 0..<min(values.count, Int.random(in: 1...2, using: &random)) {
            let foreign = Self.all.randomElement(using: &random)?.values.randomElement(
                using: &random)
            let odd = Self.oddValues.randomElement(using: &random)
            values[Int.random(in: values.indices, using: &random)] =
                (random.oneIn(3) ? foreign : odd) ?? []
        }
        return line(with: values)
    }
}
