import LogModel

extension TemplateFunction {
    /// Promtail's salted hashes and Sprig's checksums, in hexadecimal.
    static let hashes: [String: TemplateFunction] = [
        "Hash": hash(.sha3, [.string, .any]), "Sha2Hash": hash(.sha256, [.string, .any]),
        "sha1sum": hash(.sha1, [.string]), "sha256sum": hash(.sha256, [.string]), "sha512sum": hash(.sha512, [.string]),
    ]

    private static let hashSteps = 8

    /// Hashes the concatenation of the printed arguments.
    private static func hash(_ algorithm: CryptoHash, _ parameters: [Parameter]) -> TemplateFunction {
        TemplateFunction(parameters) { values, context throws(Failure) in
            try context.spend(hashSteps)
            var input: [UInt8] = []
            for value in values {
                if case .null = value { input += "<no value>".utf8 } else { input += try GoFormat.plain(value, &context) }
            }
            return .text(Array(algorithm.hexDigest(input).utf8))
        }
    }
}
