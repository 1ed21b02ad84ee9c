extension TemplateReader {
    /// Returns the texts around the slots of a line that has only these fields; nil if there is no such line.
    func texts(around fields: [Field]) -> [[UInt8]]? {
        guard isWritable else { return nil }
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
}
