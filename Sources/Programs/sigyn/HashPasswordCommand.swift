import APIClient
import ArgumentParser
import LogModel
import ServerSupport
import SigynServer

/// `sigyn hash-password`: what goes into the file of credentials in place of a password.
struct HashPasswordCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hash-password", abstract: "Print the bcrypt hash of a password, or a new token and its hash.",
        discussion: "Reads the password from the first line of stdin, or prompts for it on a terminal.")

    @Option(help: ArgumentHelp("bcrypt's cost, 4 to 16: each step doubles the time of a check.", valueName: "number"))
    var cost = SecretHash.costDefault

    @Flag(help: "Generate a random bearer token instead; it is printed once to stderr, and its hash to stdout.")
    var newToken = false

    func run() throws {
        if newToken { return printToken() }
        guard SecretHash.costs.contains(cost) else {
            throw CommandFailure(sentence: "--cost expects 4 to 16", isUsage: true)
        }
        let password = PasswordPrompt.read("Password")
        if password.utf8.contains(0) { throw CommandFailure(sentence: "a password with a NUL byte cannot be hashed") }
        guard !password.isEmpty else { throw CommandFailure(sentence: "no password: pass it on standard input") }
        guard password.utf8.count <= SecretHash.passwordBytesMax else {
            throw CommandFailure(
                sentence: "the password exceeds bcrypt's maximum of \(SecretHash.passwordBytesMax) bytes: shorten it, or use --new-token"
            )
        }
        guard let hash = SecretHash.bcrypt(password, cost: cost) else {
            throw CommandFailure(sentence: "libcrypt cannot create a bcrypt hash")
        }
        if let problem = PasswordPolicy.problem(with: password, of: "") { StandardError.print("warning: weak password: \(problem)") }
        print("password_bcrypt: \(hash)")
    }

    private func printToken() {
        var random = SystemRandomNumberGenerator()
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789")
        // 43 of 62 characters: 256 bits.
        let token = String((0..<43).map { _ in alphabet.randomElement(using: &random)! })
        let digest = CryptoHash.sha256.hexDigest(Array(token.utf8))
        StandardError.print("the token, for the client: \(token)")
        print("token_sha256: \(digest)")
    }
}
