import CShims
import Glibc

/// Hashes of passwords, and the comparison of secrets, by libcrypt and libcrypto.
public enum SecretHash {
    /// bcrypt ignores what is behind the 72nd byte of a password.
    public static let passwordBytesMax = 72
    public static let costs = 4...16
    public static let costDefault = 10

    /// `$2y$10$…` with a salt from the system; nil when libcrypt cannot.
    public static func bcrypt(_ password: String, cost: Int = costDefault) -> String? {
        var random = SystemRandomNumberGenerator()
        let salt = (0..<16).map { _ in UInt8.random(in: .min ... .max, using: &random) }
        var setting = [CChar](repeating: 0, count: 192)
        guard shim_bcrypt_setting(Int32(cost), salt, &setting, setting.count) else { return nil }
        return crypt(password, setting: text(setting))
    }

    /// Whether the password has this bcrypt hash. Slow by design: tens of milliseconds.
    public static func isPassword(_ password: String, ofBcrypt hash: String) -> Bool {
        // A NUL would end the password for libcrypt and let its first part pass.
        guard password.utf8.count <= passwordBytesMax, !password.utf8.contains(0) else { return false }
        guard let computed = crypt(password, setting: hash) else { return false }
        return isEqual(Array(computed.utf8), Array(hash.utf8))
    }

    /// `$2y$10$` and 53 characters of base64; `$2a$` and `$2b$` are other programs' names of the same.
    public static func isBcrypt(_ text: String) -> Bool {
        let match = text.wholeMatch(of: #/\$2[aby]\$([0-9]{2})\$[./A-Za-z0-9]{53}/#)
        return text.utf8.count == 60 && costs.contains(match.flatMap { Int($0.1) } ?? 0)
    }

    /// In a time that does not depend on where they differ.
    public static func isEqual(_ a: [UInt8], _ b: [UInt8]) -> Bool {
        // The guard above the call is its bound.
        a.count == b.count && !a.isEmpty && shim_equal(a, b, a.count)
    }

    private static func crypt(_ password: String, setting: String) -> String? {
        var out = [CChar](repeating: 0, count: 384)
        return shim_crypt(password, setting, &out, out.count) ? text(out) : nil
    }

    private static func text(_ characters: [CChar]) -> String {
        String(decoding: characters.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}
