import LogModel

/// One JSON object on one line.
struct JSONLine {
    private(set) var text = "{"

    mutating func string(_ name: String, _ value: String) {
        key(name)
        text += Self.quoted(value)
    }

    mutating func int(_ name: String, _ value: Int) {
        key(name)
        text += "\(value)"
    }

    mutating func bool(_ name: String, _ value: Bool) {
        key(name)
        text += "\(value)"
    }

    mutating func number(_ name: String, _ value: Double) {
        key(name)
        text += "\(value)"
    }

    mutating func labels(_ name: String, _ labels: Labels) {
        key(name)
        text += "{" + labels.pairs.map { Self.quoted($0.name) + ":" + Self.quoted($0.value) }.joined(separator: ",") + "}"
    }

    var closed: String { text + "}\n" }

    private mutating func key(_ name: String) {
        if text.utf8.count > 1 { text += "," }
        text += Self.quoted(name) + ":"
    }

    static func quoted(_ value: String) -> String {
        var out = "\""
        for scalar in value.unicodeScalars {
            switch scalar {
            case "\"": out += "\\\""
            case "\\": out += "\\\\"
            case "\n": out += "\\n"
            case "\r": out += "\\r"
            case "\t": out += "\\t"
            default:
                if Terminal.isControl(scalar) {
                    out += "\\u" + String(0x10000 + scalar.value, radix: 16).dropFirst()
                } else {
                    out.unicodeScalars.append(scalar)
                }
            }
        }
        return out + "\""
    }
}
