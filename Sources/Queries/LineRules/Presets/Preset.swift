import CRedaction

/// A kind of sensitive text that is found without a regular expression.
public enum Preset: String, CaseIterable, Sendable {
    case cardNumber = "card_number"
    case email
    case bearerToken = "bearer_token"
    case jwt
    case awsKey = "aws_key"
    case urlPassword = "url_password"
    case secretField = "secret_field"
    case privateKey = "private_key"
    case vendorToken = "vendor_token"

    fileprivate var index: Int {
        switch self {
        case .cardNumber: 0
        case .email: 1
        case .bearerToken: 2
        case .jwt: 3
        case .awsKey: 4
        case .urlPassword: 5
        case .secretField: 6
        case .privateKey: 7
        case .vendorToken: 8
        }
    }
}

/// A part of a text that is to be replaced.
struct Match: Equatable {
    var range: Range<Int>
    /// Nil: of a regular expression.
    var preset: Preset?
}

/// Finds presets in a text as it is, without decoding escapes. One vectorized pass finds candidates, and only those are examined.
struct PresetSearch: Sendable {
    /// For each preset, the position from which it is tried. Presets overlap, and each reads its own matches only once.
    private typealias Starts = SIMD16<Int>

    /// Searches that keep a position of their own, after those of the presets.
    private static let fieldIndex = Preset.allCases.count
    private static let curlIndex = fieldIndex + 1

    private var initialStarts = Starts(repeating: .max)
    private let anchors = VendorToken.anchors
    let isEmpty: Bool
    /// Examines every position. Tests compare the two modes.
    var isPlain = false

    init(_ presets: [Preset]) {
        isEmpty = presets.isEmpty
        for preset in presets { initialStarts[preset.index] = 0 }
        if has(.secretField) { initialStarts[Self.curlIndex] = 0 }
        if has(.secretField) || has(.bearerToken) || has(.urlPassword) { initialStarts[Self.fieldIndex] = 0 }
    }

    /// Returns the text's length if there is no candidate. A text without one has no match, even after decoding.
    func nextCandidate(in text: UnsafeRawBufferPointer, from start: Int) -> Int {
        if isEmpty { return text.count }
        return isPlain ? min(start, text.count) : redaction_next_candidate(text.baseAddress, text.count, start, anchors)
    }

    /// Whether a line matches as a whole, which no candidate shows.
    func matchesWhole(line: UnsafeRawBufferPointer) -> Bool { has(.privateKey) && PrivateKey.isBodyLine(line) }

    /// The same for any line of a text.
    func matchesWholeLine(in text: UnsafeRawBufferPointer) -> Bool {
        guard has(.privateKey), text.position(of: 0x0A, from: 0) != nil else { return matchesWhole(line: text) }
        return text.split(separator: 0x0A).contains { matchesWhole(line: text.part($0.indices)) }
    }

    /// - Parameter end: later candidates are not examined.
    /// - Parameter layout: keeps a match within the JSON string in which it is found.
    /// - Returns: whether the text has a candidate.
    @discardableResult
    func find(in text: UnsafeRawBufferPointer, into matches: inout [Match], before end: Int = .max, layout: TextPieces? = nil) -> Bool {
        var at = nextCandidate(in: text, from: 0)
        guard at < text.count else { return false }
        var starts = initialStarts
        while at < min(text.count, end) {
            examine(layout.map { Self.readable(text, at: at, $0) } ?? text, at: at, &starts, &matches)
            at = nextCandidate(in: text, from: at + 1)
        }
        return true
    }

    /// Cuts the text at the end of the JSON string that has this position, unless a name ends it: `"name":"API_KEY","value":"…"`.
    private static func readable(_ text: UnsafeRawBufferPointer, at: Int, _ layout: TextPieces) -> UnsafeRawBufferPointer {
        let end = layout.confined(at..<text.count).upperBound
        return text.end(of: ValueSyntax.nameBytes, from: at, limit: ValueSyntax.nameBytesMax) == end ? text : text.part(0..<end)
    }

    private func has(_ preset: Preset) -> Bool { initialStarts[preset.index] == 0 }

    private func examine(_ text: UnsafeRawBufferPointer, at: Int, _ starts: inout Starts, _ matches: inout [Match]) {
        @discardableResult
        func add(_ preset: Preset, _ find: @autoclosure () -> Range<Int>?) -> Range<Int>? {
            guard at >= starts[preset.index], let range = find() else { return nil }
            matches.append(Match(range: range, preset: preset))
            starts[preset.index] = range.upperBound
            return range
        }
        add(.vendorToken, VendorToken.find(in: text, at: at))
        switch Unicode.Scalar(text[at].lowercased) {
        case "2"..."6": add(.cardNumber, CardNumber.find(in: text, at: at))
        case "@":
            if add(.urlPassword, URLPassword.inUserInfo(text, endingAt: at)) == nil { add(.email, EmailAddress.find(in: text, at: at)) }
        case "b":
            add(.bearerToken, Credentials.bearerToken(in: text, at: at))
            add(.secretField, Credentials.basicCredentials(in: text, at: at))
        case "e":
            // A run that is no JWT is read only once.
            var next = 0
            add(.jwt, Credentials.jwt(in: text, at: at, nextStart: &next))
            starts[Preset.jwt.index] = max(starts[Preset.jwt.index], next)
        case "a":
            guard let keyID = add(.awsKey, Credentials.awsKeyID(in: text, at: at)) else { break }
            if let secret = Credentials.awsSecret(in: text, after: keyID.upperBound) {
                matches.append(Match(range: secret, preset: .awsKey))
            }
        case "s": add(.awsKey, Credentials.namedAWSSecret(in: text, at: at))
        case "t": add(.awsKey, Credentials.awsSessionToken(in: text, at: at))
        case "k": add(.privateKey, PrivateKey.body(in: text, at: at))
        case "c":
            // Other fields may precede the password, so they are still searched.
            guard at >= starts[Self.curlIndex], let range = Credentials.curlPassword(in: text, at: at) else { break }
            matches.append(Match(range: range, preset: .secretField))
            starts[Self.curlIndex] = range.upperBound
        default: break
        }
        if text[at].isLetter && at >= starts[Self.fieldIndex] { examineField(text, at: at, &starts, &matches) }
    }

    /// `bearer_token` and `url_password` each cover some of the fields of `secret_field`.
    private func examineField(_ text: UnsafeRawBufferPointer, at: Int, _ starts: inout Starts, _ matches: inout [Match]) {
        guard let name = SecretName(in: text, at: at) else { return }
        let isWanted = has(.secretField) || has(.bearerToken) && name.isOfBearerToken(in: text)
        guard isWanted || has(.urlPassword) && name.isOfPasswordParameter(in: text) else { return }
        guard let field = SecretField.find(in: text, after: name) else { return }
        matches += field.values.map { Match(range: $0, preset: .secretField) }
        starts[Self.fieldIndex] = field.end
    }
}
