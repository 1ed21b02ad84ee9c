import LogCatalog
import LogModel
import ServerConfig
import StoreAdmin

/// The part of ``Doctor`` that names the permanent tokens of an earlier `sigyn init`.
struct CredentialDiagnosis {
    let config: Config
    let state: RuleState

    var findings: [Doctor.Finding] {
        let texts: [String]
        do { texts = try legacyTokens().map(Self.advice) } catch {
            texts = ["cannot check the tokens: \(error)"]
        }
        return texts.map { Doctor.Finding(grade: .warning, text: $0) }
    }

    private func legacyTokens() throws -> [String] {
        try state.bodies(of: .credential).compactMap { key, body in
            guard let name = AccessRecords.Kind.token.name(in: key.id) else { return nil }
            let stored = try StoredCredential(id: key.id, stored: body)
            return Account(.token, name, stored, in: config).isLegacyInitToken ? name : nil
        }.sorted()
    }

    private static func advice(about token: String) -> String {
        "the token \(quoted: token) from an earlier setup makes its holder an administrator, "
            + "even after their user is removed; "
            + "tie it to that user with `logq tokens set NAME --owner USER`, or remove it"
    }
}
