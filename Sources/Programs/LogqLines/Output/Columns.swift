/// Text padded with spaces to a width in characters; longer text stays whole.
package enum Columns {
    package static func left(_ text: String, _ width: Int) -> String { text + space(width - text.count) }
    package static func right(_ text: String, _ width: Int) -> String { space(width - text.count) + text }
    package static func space(_ count: Int) -> String { String(repeating: " ", count: max(0, count)) }
}
