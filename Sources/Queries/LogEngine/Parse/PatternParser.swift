import LineStages
import LogModel
import LogQL

/// `| pattern "<ip> - <_> [<time>]"`: what stands between the literals becomes labels.
///
/// A leading literal must begin the line, else nothing is set. Where a later literal is missing, the capture before it takes the
/// rest of the line and those behind it are not set. There is never an error label.
public struct PatternParser: Sendable {
    private let pattern: CapturePattern
    /// The number of each capture's name; -1 for `<_>`.
    private let captures: [Int]

    /// - Throws: ``StageSetupError``, `invalid pattern parser: …`.
    public init(_ text: String, names: inout LabelNameTable) throws(StageSetupError) {
        let pattern = PatternText(parsing: Array(text.utf8))
        if let fault = pattern.parserFault { throw StageSetupError(fault) }
        self.pattern = CapturePattern(pattern)
        captures = self.pattern.names.map { name in name.map { names.pin($0) } ?? -1 }
    }

    /// The numbers of the names that it may set.
    var labels: [Int] { captures.filter { $0 >= 0 } }

    public func parse(
        _ line: UnsafeRawBufferPointer, names: inout LabelNameTable, into found: inout ExtractedLabels
    ) -> ParseFailure? {
        pattern.match(line) { index, range in
            let name = captures[index]
            if name >= 0, names.isWanted(name) { found.append(name, range) }
        }
        return nil
    }
}
