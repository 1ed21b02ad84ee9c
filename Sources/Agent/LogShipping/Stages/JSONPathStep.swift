import LogModel

/// A step of a path into a JSON value.
enum JSONPathStep: Equatable, Sendable {
    case member(String)
    case index(Int)

    /// `level || severity`: paths of which the first counts that leads to something; nil where one is none.
    static func alternatives(_ text: String) -> [[JSONPathStep]]? {
        var paths: [[JSONPathStep]] = []
        var rest = text[...]
        while let bars = rest.firstRange(of: "||") {
            guard let path = parse(rest[..<bars.lowerBound].trimmingSpaces()), !path.isEmpty else { return nil }
            paths.append(path)
            rest = rest[bars.upperBound...]
        }
        // A path alone is as it stands: a name may begin with a space.
        guard let path = parse(paths.isEmpty ? text : rest.trimmingSpaces()), !path.isEmpty else { return nil }
        return paths + [path]
    }

    /// What other expressions of JMESPath have, and no name without quotes.
    private static let operators = Set("|&()*`?<>=!,{}")

    /// `request.user["first.name"][0]`; nil for what is no path.
    static func parse(_ text: String) -> [JSONPathStep]? {
        var steps: [JSONPathStep] = []
        var rest = text[...]
        while let first = rest.first {
            if first == "[" {
                guard let close = rest.firstIndex(of: "]") else { return nil }
                let inside = rest[rest.index(after: rest.startIndex)..<close]
                if let quote = inside.first, quote == "\"" || quote == "'", inside.count > 1, inside.last == quote {
                    steps.append(.member(String(inside.dropFirst().dropLast())))
                } else {
                    guard let index = Int(inside), index >= 0 else { return nil }
                    steps.append(.index(index))
                }
                rest = rest[rest.index(after: close)...]
                if rest.first == "." { rest = rest.dropFirst() }
            } else if first == "\"" {
                guard let close = rest.dropFirst().firstIndex(of: "\"") else { return nil }
                steps.append(.member(String(rest[rest.index(after: rest.startIndex)..<close])))
                rest = rest[rest.index(after: close)...]
                if rest.first == "." { rest = rest.dropFirst() }
            } else {
                let name = rest.prefix { $0 != "." && $0 != "[" }
                guard !name.isEmpty, !name.contains(where: operators.contains) else { return nil }
                steps.append(.member(String(name)))
                rest = rest[name.endIndex...]
                if rest.first == "." { rest = rest.dropFirst() }
            }
        }
        return steps
    }

    /// Whether the text is exactly one valid JSON object.
    static func isObject(_ bytes: [UInt8]) -> Bool {
        var reader = JSONReader(bytes)
        guard reader.peek() == UInt8(ascii: "{") else { return false }
        do {
            try reader.skip()
            try reader.end()
            return true
        } catch { return false }
    }

    /// The value at a path: a string's text, anything else as it stands; nil where there is none, or null.
    static func find(_ path: [JSONPathStep], in bytes: [UInt8]) -> [UInt8]? {
        var reader = JSONReader(bytes)
        do {
            for step in path {
                guard try step.advance(&reader) else { return nil }
            }
            if reader.null() { return nil }
            if reader.peek() == UInt8(ascii: "\"") { return try reader.stringBytes() }
            let start = reader.offset
            try reader.skip()
            return Array(bytes[start..<reader.offset])
        } catch { return nil }
    }

    /// Moves the reader to this member or element of its next value. Returns false if there is none.
    private func advance(_ reader: inout JSONReader) throws(FormatError) -> Bool {
        switch self {
        case .member(let name):
            guard reader.peek() == UInt8(ascii: "{") else { return false }
            try reader.openObject()
            while let key = try reader.nextKey() {
                if key == name { return true }
                try reader.skip()
            }
            return false
        case .index(let index):
            guard reader.peek() == UInt8(ascii: "[") else { return false }
            try reader.openArray()
            for _ in 0..<index {
                guard try reader.nextElement() else { return false }
                try reader.skip()
            }
            return try reader.nextElement()
        }
    }
}
