import LogModel
import LogQL

extension LogQuery {
    /// The name that a plain search had for a label. It fills the label of `@name` last from
    /// `_name`, which is how parsers spell that key.
    func typedName(of label: String) -> String {
        for case .labelFormat(let formats) in stages {
            for format in formats where format.name == label {
                switch format.source {
                case .label(let source):
                    if source == "_" + label { return "@" + label }
                case .template(let text):
                    guard text.hasPrefix("{{or ."), let last = text.split(separator: " ").last,
                        last.hasPrefix("._")
                    else { continue }
                    return "@" + last.dropFirst(2).prefix { $0 != "}" }
                }
            }
        }
        return label
    }

    /// - Parameter lines: says which lines lack the label.
    package func warning(ofMissing label: String, in lines: String = "matching") -> String {
        let typed = typedName(of: label)
        let remedy = typed == label ? "" : ": name another field, or define it with `extract:`"
        return "no \(lines) line has the field `\(typed)`\(remedy)"
    }
}
