import LogModel
import LogQL

/// `| pattern "<ip> - <_> [<time>]"`: what stands between the literals becomes labels.
///
/// A leading literal must begin the line, else nothing is set. Where a later literal is missing, the capture before it takes the
/// rest of the line and those behind it are not set. There is never an error label.
public struct PatternParser: Sendable {
    private struct Capture {
        /// -1: `<_>`.
        var name: Int
        /// The literal behind it; empty: the capture ends the pattern.
        var literal: [UInt8]
    }

    private var prefix: [UInt8] = []
    private var captures: [Capture] = []

    /// - Throws: ``StageSetupError``, `invalid pattern parser: …`.
    public init(_ text: String, names: inout LabelNameTable) throws(StageSetupError) {
        let pattern = PatternText(parsing: Array(text.utf8))
        if let fault = pattern.parserFault { throw StageSetupError(fault) }
        for part in pattern.parts {
            switch part {
            case .capture(let name): captures.append(Capture(name: name.map { names.pin($0) } ?? -1, literal: []))
            case .literal(let literal) where captures.isEmpty: prefix = literal
            case .literal(let literal): captures[captures.count - 1].literal = literal
            }
        }
    }

    /// The numbers of the names that it may set.
    var labels: [Int] { captures.map(\.name).filter { $0 >= 0 } }

    public func parse(
        _ line: UnsafeRawBufferPointer, names: inout LabelNameTable, into found: inout ExtractedLabels
    ) -> ParseFailure? {
        guard !line.isEmpty, Bytes.hasPrefix(line, prefix) else { return nil }
        var at = prefix.count
        for capture in captures {
            let hit = capture.literal.isEmpty ? nil : Bytes.find(capture.literal, in: line, from: at)
            if capture.name >= 0, names.isWanted(capture.name) { found.append(capture.name, at..<(hit ?? line.count)) }
            guard let hit else { return nil }
            at = hit + capture.literal.count
        }
        return nil
    }
}
