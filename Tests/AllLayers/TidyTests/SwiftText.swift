import Glibc

/// What these tests read out of Swift source, line by line: enough for files that the formatter has laid out.
enum SwiftText {
    /// Modules imported by a file: `@testable import A`, `import struct B.C`, `public import D`.
    static func imports(_ text: String) -> [String] {
        code(of: text, containing: "import ").compactMap { line in
            var words = line.split(separator: " ").map(String.init)
            while let first = words.first,
                first.hasPrefix("@") || ["public", "package", "internal", "fileprivate", "private"].contains(first)
            {
                words.removeFirst()
            }
            guard words.first == "import", words.count > 1 else { return nil }
            let kinds: Set<String> = ["struct", "class", "enum", "protocol", "typealias", "func", "let", "var"]
            let path = kinds.contains(words[1]) && words.count > 2 ? words[2] : words[1]
            return path.split(separator: ".").first.map(String.init)
        }
    }

    /// The modules of Package.swift, each with those in its `uses` list.
    static func manifestModules(_ manifest: String) -> [String: Set<String>] {
        let declarations = manifest.matches(of: /(?:module|program)\(\s*"(\w+)",\s*\.\w+,\s*uses:\s*\[([^\]]*)\]/)
        let modules = declarations.map { declaration in
            (String(declaration.1), Set(declaration.2.matches(of: /\w+/).map { String($0.0) }))
        }
        return Dictionary(uniqueKeysWithValues: modules)
    }

    /// Returns the lines that contain a text and are no comment, without their indentation.
    static func code(of text: String, containing part: String) -> [String] {
        lines(of: text, containing: part).map { String($0.drop { $0 == " " }) }
            .filter { !$0.hasPrefix("//") }
    }

    /// Leaves out empty lines. The C library searches, because `String` is slow in test builds.
    static func lines(of text: String, containing part: String = "") -> [String] {
        guard let copy = strdup(text) else { fatalError("out of memory") }
        defer { free(copy) }
        var lines: [String] = []
        var rest: UnsafeMutablePointer<CChar>? = copy
        while let line = strsep(&rest, "\n") {
            if line.pointee != 0 && strstr(line, part) != nil { lines.append(String(cString: line)) }
        }
        return lines
    }
}
