/// Tells from the text of a shape alone that its lines lack the fields that a query reads.
public protocol ShapeReader: Sendable {
    /// Returns, for each of the shapes, whether no line of it can have one of the fields.
    func lackFields(_ shapes: [TemplateText]) -> [Bool]
}
