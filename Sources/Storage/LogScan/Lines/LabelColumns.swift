import LogModel

/// The labels that an aggregation takes by row, beside the projected lines. One line can then stand for rows that differ only in them.
///
/// A projection says which slots have their values (``ProjectedTemplate/Slot``). Storage returns those that are bound to the line.
public struct LabelColumns: Sendable {
    /// Grouping labels that no stage reads, for ``LogBatch/keyColumns``.
    public var keys: [LabelOrigin] = []
    /// What ``measures`` compute ``LogBatch/lineValues`` from.
    public var operands: [LabelOrigin] = []
    /// One for all operands, or one for each. The values of all rows follow each other by measure.
    public var measures: [any RowMeasure] = []
    /// Whether a parser may reject a value with `=`.
    public var reservesEquals = false

    public init() {}

    var names: [String] { (keys + operands).flatMap(\.names) }

    /// Whether every parser gives a value as the line spells it, rather than decoding or skipping it.
    @inline(__always)
    public static func isVerbatim(_ value: UnsafeRawBufferPointer, reservesEquals: Bool) -> Bool {
        let reserved = UInt8(ascii: reservesEquals ? "=" : "\\")
        var isSpecial = false
        for byte in value where Int8(bitPattern: byte) < UInt8(ascii: " ") || byte == UInt8(ascii: "\\") || byte == reserved {
            isSpecial = true
        }
        return !isSpecial && isPresent(value)
    }

    /// The same of a value that is known to have no special byte.
    @inline(__always)
    public static func isPresent(_ value: UnsafeRawBufferPointer) -> Bool {
        !value.isEmpty && !(value.count == 4 && value[0] == UInt8(ascii: "n") && value.elementsEqual("null".utf8))
    }
}

/// Computes the sample of a row from the labels that it depends on. NaN: only the stages can tell.
public protocol RowMeasure: Sendable {
    /// Whether it stands for a template. That is worth running once for each distinct text, may fail for a stand-in, and may read
    /// leading zeros as octal.
    var isTemplate: Bool { get }

    /// Returns nil if it needs the text of the values.
    ///
    /// - Parameters:
    ///   - operands: for each of them, its values by row.
    ///   - units: for each of them, the text after its numbers.
    func values(of operands: [[ScaledInteger]], units: [[UInt8]]) -> [Double]?

    /// The same for a verbatim value of its only operand.
    func value(of text: UnsafeRawBufferPointer) -> Double
}
