import LogModel

/// Writes the members of one JSON object, in the order they are added.
///
///     var object = JSONObject()
///     object.int("chunks", 5)
///     object.closed                      // {"chunks":5}
package struct JSONObject {
    package private(set) var out: [UInt8]
    private var isFirst = true
    private let escaping: JSONEscaping

    package init() { self.init(escaping: .html) }

    package init(escaping: JSONEscaping) {
        self.escaping = escaping
        out = [UInt8(ascii: "{")]
    }

    private mutating func name(_ name: String) {
        if !isFirst { out.append(UInt8(ascii: ",")) }
        isFirst = false
        JSONText.append(string: name, escaping: escaping, to: &out)
        out.append(UInt8(ascii: ":"))
    }

    package mutating func int(_ name: String, _ value: Int) {
        self.name(name)
        NumberText.append(value, to: &out)
    }

    package mutating func double(_ name: String, _ value: Double) {
        self.name(name)
        NumberText.append(value, to: &out)
    }

    package mutating func bool(_ name: String, _ value: Bool) {
        self.name(name)
        out.append(contentsOf: (value ? "true" : "false").utf8)
    }

    package mutating func string(_ name: String, _ value: String) {
        self.name(name)
        JSONText.append(string: value, escaping: escaping, to: &out)
    }

    /// Writes nil as `null`.
    package mutating func optional(_ name: String, _ value: String?) {
        if let value { string(name, value) } else { null(name) }
    }

    /// Writes nil as `null`.
    package mutating func strings(_ name: String, _ values: [String]?) {
        guard let values else { return null(name) }
        self.name(name)
        JSONText.append(strings: values, escaping: escaping, to: &out)
    }

    package mutating func labels(_ name: String, _ labels: Labels) {
        self.name(name)
        JSONText.append(labels: labels, escaping: escaping, to: &out)
    }

    package mutating func null(_ name: String) {
        self.name(name)
        JSONText.append("null", to: &out)
    }

    /// A value that is JSON already.
    package mutating func raw(_ name: String, _ json: [UInt8]) {
        self.name(name)
        out += json
    }

    /// An array of values that are JSON already.
    package mutating func array(_ name: String, _ elements: [[UInt8]]) {
        raw(name, Self.array(elements))
    }

    package static func array(_ elements: [[UInt8]]) -> [UInt8] {
        var out = [UInt8(ascii: "[")]
        for (index, element) in elements.enumerated() {
            if index > 0 { out.append(UInt8(ascii: ",")) }
            out += element
        }
        out.append(UInt8(ascii: "]"))
        return out
    }

    /// An array with one object for each element.
    package mutating func objects<Element>(
        _ name: String, _ elements: [Element], _ write: (Element, inout JSONObject) -> Void
    ) {
        let objects = elements.map { element in
            var object = JSONObject(escaping: escaping)
            write(element, &object)
            return object.closed
        }
        array(name, objects)
    }

    package mutating func object(_ name: String, _ body: (inout JSONObject) -> Void) {
        var inner = JSONObject(escaping: escaping)
        body(&inner)
        self.name(name)
        out += inner.closed
    }

    /// The whole object.
    package var closed: [UInt8] { out + [UInt8(ascii: "}")] }
}
