import LogModel

/// A test of lines that storage cannot derive from its indexes, such as most regular expressions, but can run once for many lines.
public protocol LineTester: Sendable {
    /// Writes lines that pass if and only if the stored ones do, and that repeat more often.
    var projection: (any LineProjection)? { get }

    /// The verdict of every line that holds these factors; nil: none is known.
    var shortcut: (factors: LineFactors, passes: Bool)? { get }

    /// Returns those of the ascending rows whose lines pass.
    func passing(_ rows: [UInt32], of batch: LogBatch) -> [UInt32]
}
