import LogModel
import TestSupport
import Testing

@testable import LineRules

@Suite struct RecallTests {
    private static let percentMin = 95

    /// A secret counts as found only if all of it is gone: no three of its bytes in a row are left that the line would not have anyway.
    private static func isFound(_ sample: SecretCorpus.Sample, in redacted: String) -> Bool {
        func triples(_ text: String) -> Set<UInt32> {
            var window: UInt32 = 0
            return Set(
                text.utf8.map { (byte: UInt8) -> UInt32 in
                    window = (window << 8 | UInt32(byte)) & 0xFF_FFFF
                    return window
                }.dropFirst(2))
        }
        return triples(sample.secret).intersection(triples(redacted)).isSubset(of: triples(sample.expected))
    }

    @Test(.slow, arguments: Preset.allCases)
    func `each preset by itself finds its kind in the corpus`(preset: Preset) {
        let redactor = Redactor(presets: [preset])
        let samples = SeededRandom.seeds(4, byDefault: [1, 2]).flatMap { SecretCorpus.samples(for: preset, seed: $0) }
        let missed = samples.filter { !Self.isFound($0, in: redactor.redacted($0.line)) }
        print("recall of \(preset.rawValue): \(samples.count - missed.count) of \(samples.count)")
        #expect((samples.count - missed.count) * 100 >= samples.count * Self.percentMin, "\(missed.map { redactor.redacted($0.line) })")
    }

    @Test(.slow, arguments: Preset.allCases)
    func `the corpus stays valid JSON, passes the prefilter, and is not changed by a second rule`(preset: Preset) {
        var plain = Redactor.all
        plain.presets.isPlain = true
        for sample in SecretCorpus.samples(for: preset, seed: 9) {
            let result = Redactor.all.redacted(sample.line)
            #expect(result == plain.redacted(sample.line))
            #expect(result == Redactor.all.redacted(result), "\(sample.line)")
            if sample.line.hasPrefix(#"{"log":"#) { #expect(throws: Never.self) { try JSONValue(parsing: Array(result.utf8)) } }
        }
    }

    @Test(arguments: SeededRandom.seeds(4, byDefault: [1, 2]))
    func `cut and spliced lines stay valid JSON, and pass the prefilter`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var plain = Redactor.all
        plain.presets.isPlain = true
        let lines = SecretCorpus.samples(for: .secretField, seed: seed).map(\.line)
        for _ in 0..<150 {
            let parts = (0..<3).map { _ in lines.randomElement(using: &random)!.prefix(.random(in: 0...80, using: &random)) }
            let text = parts.joined()
            #expect(Redactor.all.redacted(text) == plain.redacted(text))
            let result = Redactor.all.redacted(SecretCorpus.wrapped(text))
            #expect(result.hasSuffix(#"","stream":"stdout"}"#))
            #expect(throws: Never.self, "\(text)") { try JSONValue(parsing: Array(result.utf8)) }
        }
    }

    @Test(arguments: [
        "Failed password for invalid user admin from 192.0.2.1 port 22 ssh2", "pam_unix(sshd:auth): check pass; user unknown",
        "Access denied for user 'shop'@'db' (using password: YES)", "sudo: ann : TTY=pts/0 ; PWD=/home/ann ; COMMAND=/bin/ls",
        "passwd[812]: password changed for ann", "open /etc/passwd: permission denied", "invalid password: must have 8 characters",
        "cannot refresh token: oauth2: server response missing", "failed to get token: context deadline exceeded",
        #"secret "db-password" not found"#, "POST /oauth/token: 401", "Unexpected token: punc", "--- PASS: TestLogin/case_1 (0.00s)",
        "pass=12 fail=0 bypass=cache proxy_pass=http://shop",
        #"{"token_type":"Bearer","expires_in":3600,"tokens":128000,"max_tokens":4096}"#,
        #"{"password":null,"has_password":true,"secret":"","token":"USDC"}"#, #"{"password":"[FILTERED]","api_key":"****"}"#,
        #"{"secretName":"tls-7d9f8b6c5d","secret":{"name":"tls"},"password_file":"/run/secrets/db"}"#, #"{"fields":["password","email"]}"#,
        #"{"nextToken":"f8Kq2Lm9Xz4Rt7Vb1Nc6","idempotency_key":"f8Kq2Lm9Xz4Rt7Vb1Nc6","key":"f8Kq2Lm9Xz4Rt7Vb1Nc6"}"#,
        #"{"msg":"enter password:","user":"ann"}"#, #"{"reason":"bad password","retry_2fa":1}"#, "password= user=ann",
        #"msg="invalid token" trace_id=4bf92f3577b34da6a3ce929d0e0e4736"#, "session_id=4bf92f3577b34da6 sessionid:0x34ed93485090001",
        "UPDATE users SET password = $1 WHERE id = $2", "password: ${DB_PASSWORD}", "token.go:123: parsed", "at Token::new (auth.rs:12)",
        "arn:aws:secretsmanager:eu-west-1:123456789012:secret:shop/db-Ab12Cd", "auth=ok user=ann12345", "(auth:SIMPLE)", "author=ann1984",
        "Authorization: denied for user 12345678", #"WWW-Authenticate: Bearer authorization_uri="https://login""#, "signal=SIGKILL9 sig=15",
        "usage: login <user> <password>", "docker login --password-stdin registry", "npm_config_fetch_retries_maxtimeout=60000",
        "pod sk-shop-frontend-7d9f8b6c5d-x2k4p task-4bf92f3577b34da6a3ce929d0e0e4736",
        "expected -----BEGIN PRIVATE KEY----- as the first line",
        "Setting up libsecret-1-0:amd64", "Authorization: Bearer token is missing", "Receiving block blk_-4111111111111111110",
        "shop:1.2@sha256:4bf92f3577b34da6",
        "https://registry.example.com:8443/@shop/api", "PasswordAuthentication=no token_expires_at=2026-01-01T00:00:00Z",
    ])
    func `text about secrets stays as it is`(line: String) { #expect(Redactor.all.redacted(line) == line) }
}
