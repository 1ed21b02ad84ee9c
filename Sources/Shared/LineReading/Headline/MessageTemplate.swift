import LogModel

/// Fills the holes of Serilog's `Order {Id} failed` with the fields of its line.
enum MessageTemplate {
    private static let holesMax = 32

    static func append(
        _ template: LineText, fieldsOf structure: LineStructure, to text: inout [UInt8]
    ) {
        var rest = template
        for _ in 0..<holesMax {
            guard let (before, opened) = rest.cut(at: "{"), let (hole, after) = opened.cut(at: "}")
            else { break }
            let name = hole.drop { $0.isOne(of: "@$") }.prefix { !$0.isOne(of: ":,") }
            if let value = value(named: name, in: structure.line) {
                text.append(contentsOf: before)
                LogfmtScanner.decode(
                    structure.line, value.prefix(OneLine.bytesMax + 1), into: &text)
            } else {
                text.append(contentsOf: rest[..<after.startIndex])
            }
            rest = after
        }
        text.append(contentsOf: rest)
    }

    private static func value(named name: LineText, in line: UnsafeRawBufferPointer) -> Range<Int>?
    {
        var tokens = JSONTokens(line, from: 0)
        while let token = tokens.next() {
            guard token.depth > 0, Bytes.equal(line[token.key].buffer, name.buffer) else {
                continue
            }
            guard token.kind == .objectStart,
                case .value(let object) = JSONScan.value(line, token.value.lowerBound, line.count)
            else { return token.value }
            return object.range
        }
        return nil
    }
}
