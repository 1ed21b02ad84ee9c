import LogEngine
import LogModel
import LogParsing

/// A template of Go as stages have it: the functions of LogQL's templates, and Promtail's `Hash` and `Sha2Hash`.
///
///     {{ .Value | Sha2Hash "salt" }}     {{ Hash "salt" .Value | ToUpper }}
struct StageTemplate: Sendable {
    /// A pipeline whose result is hashed, and stands in the template as a field.
    private struct Hashed: Sendable {
        var isSHA2: Bool
        var salt: [UInt8]
        var inner: Template
    }

    private let template: Template
    private let hashed: [String: Hashed]

    /// - Throws: ``TemplateSyntaxError``.
    init(parsing text: String) throws(TemplateSyntaxError) {
        var hashed: [String: Hashed] = [:]
        var out = ""
        var rest = text[...]
        while let open = rest.firstRange(of: "{{"), let close = Self.end(of: rest[open.upperBound...]) {
            out += rest[..<open.upperBound]
            out += try Self.action(String(rest[open.upperBound..<close]), &hashed)
            rest = rest[close...]
        }
        template = try Template(parsing: out + rest, kind: .label)
        self.hashed = hashed
    }

    /// Appends what it makes; nothing, and false, when it fails on this line.
    ///
    /// - Parameter value: of a name.
    func execute(_ record: Record, value: (String) -> [UInt8]?, into out: inout [UInt8]) -> Bool {
        run(template, record, value: { name in hashed[name].map { self.hash($0, record, value) } ?? value(name) }, into: &out)
    }

    private func run(_ template: Template, _ record: Record, value: (String) -> [UInt8]?, into out: inout [UInt8]) -> Bool {
        do throws(TemplateExecutionError) {
            try record.line.withBytes { (line) throws(TemplateExecutionError) in
                try template.execute(
                    line: line, timestamp: record.time,
                    field: { slot, out in
                        guard let value = value(template.fieldNames[slot]) else { return false }
                        out += value
                        return true
                    }, allLabels: { record.extracted.labels.pairs }, into: &out)
            }
            return true
        } catch { return false }
    }

    private func hash(_ hashed: Hashed, _ record: Record, _ value: (String) -> [UInt8]?) -> [UInt8] {
        var text = hashed.salt
        _ = run(hashed.inner, record, value: value, into: &text)
        return (hashed.isSHA2 ? CryptoHash.sha256 : .sha3).hexDigest(text)
    }

    // MARK: Reading

    /// Where the action ends that begins here; braces in quotes do not count.
    private static func end(of text: Substring) -> Substring.Index? {
        var quote: Character?
        for index in text.indices {
            let character = text[index]
            if let open = quote {
                if character == open { quote = nil }
            } else if character == "\"" || character == "`" {
                quote = character
            } else if text[index...].hasPrefix("}}") {
                return index
            }
        }
        return nil
    }

    /// An action with every pipeline up to a hash replaced by a field.
    private static func action(_ text: String, _ hashed: inout [String: Hashed]) throws(TemplateSyntaxError) -> String {
        var before: [String] = []
        for part in parts(text) {
            let words = words(part)
            guard let name = words.first, name == "Hash" || name == "Sha2Hash", words.count >= 2, let salt = unquoted(words[1]) else {
                before.append(part)
                continue
            }
            let inner = words.count > 2 ? words.dropFirst(2).joined(separator: " ") : before.joined(separator: "|")
            let field = "logship_hash_\(hashed.count)"
            hashed[field] = Hashed(
                isSHA2: name == "Sha2Hash", salt: Array(salt.utf8), inner: try Template(parsing: "{{\(inner)}}", kind: .label))
            before = [" .\(field) "]
        }
        return before.joined(separator: "|")
    }

    private static func parts(_ text: String) -> [String] { split(text) { $0 == "|" } }
    private static func words(_ text: String) -> [String] { split(text) { $0.isWhitespace || $0 == "-" }.filter { !$0.isEmpty } }

    /// Cuts outside of quotes.
    private static func split(_ text: String, where isCut: (Character) -> Bool) -> [String] {
        var parts = [""]
        var quote: Character?
        for character in text {
            if quote == nil && isCut(character) {
                parts.append("")
                continue
            }
            if quote == character { quote = nil } else if quote == nil, character == "\"" || character == "`" { quote = character }
            parts[parts.count - 1].append(character)
        }
        return parts
    }

    private static func unquoted(_ word: String) -> String? {
        guard let quote = word.first, quote == "\"" || quote == "`", word.count > 1, word.last == quote else { return nil }
        return String(word.dropFirst().dropLast())
    }
}
