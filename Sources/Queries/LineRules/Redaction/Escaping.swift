import LogModel

/// A way to spell characters that can hide a match.
enum Escaping {
    /// As in JSON and logfmt: `\"`, `\u0040`. Also nginx's `\x22`.
    case backslash
    /// As in URLs: `%40`.
    case percent
    /// The color codes of terminals, such as `ESC[1;31m`. They decode to nothing.
    case color

    private static let unicodeEscapeBytes = 6
    private static let hexEscapeBytes = 4
    private static let percentEscapeBytes = 3
    private static let colorParameters = ByteSet("0123456789;")
    private static let colorParameterBytesMax = 48

    private var firstByte: UInt8 {
        switch self {
        case .backslash: UInt8(ascii: "\\")
        case .percent: UInt8(ascii: "%")
        case .color: 0x1B
        }
    }

    /// Returns the kind to decode first, or nil if the text has no valid escape.
    static func outermost(in text: UnsafeRawBufferPointer) -> Escaping? {
        if Self.backslash.nextEscape(in: text, from: 0) != nil { return .backslash }
        if Self.color.nextEscape(in: text, from: 0) != nil { return .color }
        return Self.percent.nextEscape(in: text, from: 0) == nil ? nil : .percent
    }

    /// Decodes one level. Invalid escapes are copied.
    ///
    /// - Parameter onEscape: gets the range of each escape in the text, and that of its bytes in the result.
    func decode(_ text: UnsafeRawBufferPointer, onEscape: (_ escape: Range<Int>, _ decoded: Range<Int>) -> Void = { _, _ in }) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(text.count)
        var done = 0
        while let start = nextEscape(in: text, from: done) {
            out.append(contentsOf: text.part(done..<start))
            let decodedStart = out.count
            done = appendEscape(text, at: start, to: &out)
            onEscape(start..<done, decodedStart..<out.count)
        }
        out.append(contentsOf: text.part(done..<text.count))
        return out
    }

    /// Escapes a replacement. Its only special characters are the quotes around a replaced number, and the escapes of inner levels.
    func encode(_ replacement: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        for byte in replacement {
            switch (self, Unicode.Scalar(byte)) {
            case (.backslash, "\""), (.backslash, "\\"): out += [UInt8(ascii: "\\"), byte]
            case (.percent, "\""), (.percent, "\\"): out += PercentEncoding.encode(bytes: [byte])
            default: out.append(byte)
            }
        }
        return out
    }

    private func nextEscape(in text: UnsafeRawBufferPointer, from start: Int) -> Int? {
        var from = start
        while let at = text.position(of: firstByte, from: from) {
            if isEscape(text, at: at) { return at }
            from = at + 1
        }
        return nil
    }

    func isEscape(_ text: UnsafeRawBufferPointer, at: Int) -> Bool {
        if self == .color { return text.has("[", at: at + 1) && text.has("m", at: Self.endOfColorParameters(text, escape: at)) }
        if self == .percent { return Hex.value(text.byte(at + 1)) != nil && Hex.value(text.byte(at + 2)) != nil }
        if text.has("x", at: at + 1) { return Hex.value(text.byte(at + 2)) != nil && Hex.value(text.byte(at + 3)) != nil }
        if text.has("u", at: at + 1) { return Hex.codeUnit(text, at: at + 2, end: text.count) != nil }
        return JSONUnescape.simple[Int(text.byte(at + 1))] != 0
    }

    private static func endOfColorParameters(_ text: UnsafeRawBufferPointer, escape: Int) -> Int {
        text.end(of: colorParameters, from: escape + 2, limit: colorParameterBytesMax)
    }

    /// Returns the end of the escape.
    private func appendEscape(_ text: UnsafeRawBufferPointer, at start: Int, to out: inout [UInt8]) -> Int {
        if self == .color { return Self.endOfColorParameters(text, escape: start) + 1 }
        if self == .percent {
            PercentEncoding.decode(text.part(start..<start + Self.percentEscapeBytes), to: &out)
            return start + Self.percentEscapeBytes
        }
        if text.has("x", at: start + 1) {
            _ = PercentEncoding.decode(text.part(start..<start + Self.hexEscapeBytes), decodesBackslashX: true, to: &out)
            return start + Self.hexEscapeBytes
        }
        var end = start + 1
        do throws(JSONUnescape.Fault) { try JSONUnescape.appendEscape(text, at: &end, to: &out) } catch {
            // Half a surrogate pair, followed by an invalid escape.
            out += "\u{FFFD}".utf8
            return start + Self.unicodeEscapeBytes
        }
        return end
    }
}

/// A text with one level of escapes decoded, and the mapping between the positions of both.
struct DecodedText {
    let bytes: [UInt8]
    private let escapes: [(source: Range<Int>, decoded: Range<Int>)]

    init(_ text: UnsafeRawBufferPointer, _ escaping: Escaping) {
        var escapes: [(source: Range<Int>, decoded: Range<Int>)] = []
        bytes = escaping.decode(text) { escapes.append(($0, $1)) }
        self.escapes = escapes
    }

    /// A range that has a part of an escape gets all of it.
    func decodedRange(ofSource range: Range<Int>) -> Range<Int> {
        map(range, from: { escapes[$0].source }, to: { escapes[$0].decoded })
    }

    /// The color codes around the range stay outside it.
    func sourceRange(ofDecoded range: Range<Int>) -> Range<Int> {
        map(range, from: { escapes[$0].decoded }, to: { escapes[$0].source })
    }

    private func map(_ range: Range<Int>, from: (Int) -> Range<Int>, to: (Int) -> Range<Int>) -> Range<Int> {
        func position(_ at: Int, roundsUp: Bool) -> Int {
            let before = escapes.indices.partition { from($0).lowerBound < at || !roundsUp && from($0).upperBound == at }
            guard before > 0 else { return at }
            let behind = at - from(before - 1).upperBound
            if behind >= 0 { return to(before - 1).upperBound + behind }
            return roundsUp ? to(before - 1).upperBound : to(before - 1).lowerBound
        }
        let end = position(range.upperBound, roundsUp: true)
        return min(position(range.lowerBound, roundsUp: false), end)..<end
    }
}
