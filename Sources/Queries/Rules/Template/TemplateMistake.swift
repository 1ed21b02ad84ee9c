/// A template that cannot be read: `template: __alert_Slow:1: function "foo" not defined`.
public struct TemplateMistake: Error, Equatable, Sendable {
    /// In Go's words.
    public var message: String
}
