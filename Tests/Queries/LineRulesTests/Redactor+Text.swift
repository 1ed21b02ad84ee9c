import LogModel

@testable import LineRules

extension Redactor {
    static let all = Redactor(presets: Preset.allCases)

    init(_ expression: String) throws { self.init(presets: [], expression: try Regex2(expression)) }

    func redacted(_ text: String) -> String {
        let bytes = Array(text.utf8)
        var found: [Found] = []
        let edits = bytes.withUnsafeBytes { self.edits(in: $0, found: &found) }
        return String(decoding: MaskedText(text: bytes, edits: edits).masked, as: UTF8.self)
    }
}
