import LogModel
import LogQL

/// The term for the lines of one group of errors: `error:73483a9ba980823f@shop`.
public struct ErrorTerm: Sendable {
    public let fingerprint: String
    public let service: String

    public init(fingerprint: String, service: String) {
        self.fingerprint = fingerprint
        self.service = service
    }

    public init?(parsing text: String) {
        var scanner = TermScanner(text)
        guard let atom = scanner.atom(isInGroup: false), scanner.current == nil, !atom.isNegated
        else { return nil }
        self.init(atom)
    }

    init?(_ atom: TermScanner.Atom) {
        guard let (key, operation) = atom.comparison, key == "error" else { return nil }
        guard operation == nil, atom.values.count == 1 else { return nil }
        let pattern = /(?s)([0-9a-f]{16})@(.*)/.matchingSemantics(.unicodeScalar)
        guard let match = atom.values[0].wholeMatch(of: pattern) else { return nil }
        self.init(fingerprint: String(match.1), service: String(match.2))
    }

    public var text: String {
        let value = "\(fingerprint)@\(service)"
        if service.wholeMatch(of: /[\w.\/-]*/) != nil { return "error:" + value }
        return "error:\"" + value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }

    var matcher: Matcher { Matcher(ErrorLabel.service, .equal, service) }
    var stages: String { "| errors | fingerprint | \(ErrorLabel.fingerprint)=\"\(fingerprint)\"" }
}
