/// Tells from the text of a shape alone that its lines lack the fields that a query reads.
public protocol ShapeReader: Sendable {
    /// Returns, for each of some shapes, whether no line of it can have one of the fields.
    ///
    /// - Parameters:
    ///   - hashes: the ``TemplateText/hash`` of each shape.
    ///   - text: returns the shape at a place in `hashes`, if it is new to the reader.
    func lackFields(_ hashes: [Int], text: (Int) -> [UInt8]) -> [Bool]
}
