import LogModel
import LogQL

/// Cuts a line at the literals of a pattern such as `<ip> - <_> [<time>]`.
public struct CapturePattern: Sendable {
    /// The name of each capture; nil for `<_>`.
    public private(set) var names: [String?] = []
    /// The literal before the first capture.
    @usableFromInline var prefix: [UInt8] = []
    /// The literal after each capture; empty if the capture ends the pattern.
    @usableFromInline var literals: [[UInt8]] = []

    public init(_ pattern: PatternText) {
        for part in pattern.parts {
            switch part {
            case .capture(let name):
                names.append(name)
                literals.append([])
            case .literal(let literal) where names.isEmpty: prefix = literal
            case .literal(let literal): literals[literals.count - 1] = literal
            }
        }
    }

    /// Reports each capture's index and range. If a literal is missing, the capture before it takes the rest of the line and is the last.
    ///
    /// - Returns: whether the line has all literals. An empty line matches no pattern.
    @inlinable @inline(__always) @discardableResult
    public func match(_ line: UnsafeRawBufferPointer, capture: (Int, Range<Int>) -> Void) -> Bool {
        guard !line.isEmpty, Bytes.hasPrefix(line, prefix) else { return false }
        var at = prefix.count
        for (index, literal) in literals.enumerated() {
            let hit = literal.isEmpty ? nil : Bytes.find(literal, in: line, from: at)
            capture(index, at..<(hit ?? line.count))
            guard let hit else { return literal.isEmpty }
            at = hit + literal.count
        }
        return true
    }
}
