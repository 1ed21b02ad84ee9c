import CShims
import LogModel
import LogQL

/// The test of `|> "<_> error <_>"`; `!>` is its opposite.
///
/// Literals must stand in this order, the first one anywhere. A pattern that ends in a literal needs the line to end there; one
/// that ends in a capture needs something to be left. Every capture in the middle holds at least one byte.
public struct LinePattern: Sendable {
    private let literals: ByteTexts
    private let beginsWithCapture: Bool
    private let endsInCapture: Bool

    /// - Throws: ``StageSetupError``: `found consecutive capture '<a><b>': invalid expression`.
    public init(_ text: [UInt8]) throws(StageSetupError) {
        let pattern = PatternText(parsing: text)
        if let fault = pattern.consecutiveFault { throw StageSetupError(fault) }
        var literals = ByteTexts()
        for case .literal(let literal) in pattern.parts { literals.append(literal) }
        func isCapture(_ part: PatternText.Part?) -> Bool { if case .literal? = part { false } else { part != nil } }
        (self.literals, beginsWithCapture, endsInCapture) = (literals, isCapture(pattern.parts.first), isCapture(pattern.parts.last))
    }

    public func matches(_ line: UnsafeRawBufferPointer) -> Bool {
        let isEmpty = literals.count == 0 && !endsInCapture
        if line.isEmpty || isEmpty { return line.isEmpty && isEmpty }
        var at = 0
        for index in 0..<literals.count {
            let (hit, count) = literals.withBytes(index) {
                (shim_find(line.baseAddress, line.count, at, $0.baseAddress, $0.count), $0.count)
            }
            guard hit >= 0, hit > at || index == 0 && !beginsWithCapture else { return false }
            at = hit + count
        }
        return endsInCapture == (at < line.count)
    }
}
