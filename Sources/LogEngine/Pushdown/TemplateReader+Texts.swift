import LogQL

extension TemplateReader {
    /// Returns the texts around the slots of a line that has only these fields; nil if there is no such line.
    func texts(around fields: [Field], _ labels: Set<String>) -> [[UInt8]]? {
        if case .pattern(_, let parts) = parser { return captures(fields, labels, parts) }
        var texts: [[UInt8]] = []
        let isJSON = format == .json
        var text = Array((isJSON ? "{" : "").utf8)
        for (index, field) in fields.enumerated() {
            if index > 0 { text.append(UInt8(ascii: isJSON ? "," : " ")) }
            let path = expressions.first { $0.label == field.label }?.path ?? [Array(field.label.utf8)]
            let quote = field.isQuoted ? [UInt8(ascii: "\"")] : []
            let keys = isJSON ? Array("\"".utf8) + path.joined(separator: "\":{\"".utf8) + "\":".utf8 : path[0] + "=".utf8
            texts.append(text + keys + quote + field.before)
            text = field.behind + quote + repeatElement(UInt8(ascii: "}"), count: path.count - 1)
        }
        if case .unpack = parser, !fields.isEmpty { text += #","_entry":"""#.utf8 }
        if isJSON { text.append(UInt8(ascii: "}")) }
        return texts + [text]
    }

    /// A line up to the last capture that is read, with a digit in place of the others. Nil: not all are there.
    private func captures(_ fields: [Field], _ labels: Set<String>, _ parts: [PatternText.Part]) -> [[UInt8]]? {
        let read = parts.count { part in
            guard case .capture(let name?) = part else { return false }
            return labels.contains(name)
        }
        if read != fields.count { return nil }
        var texts: [[UInt8]] = []
        var text: [UInt8] = []
        for part in parts {
            switch part {
            case .literal(let bytes):
                text += bytes
                // The text after a capture ends it.
                if texts.count == fields.count { return texts + [text] }
            case .capture(let name):
                if texts.count < fields.count, fields[texts.count].label == name {
                    let field = fields[texts.count]
                    texts.append(text + field.before)
                    text = field.behind
                } else {
                    text.append(UInt8(ascii: "0"))
                }
            }
        }
        return texts.count == fields.count ? texts + [text] : nil
    }
}
