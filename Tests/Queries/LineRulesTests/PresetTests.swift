import LogModel
import TestSupport
import Testing

@testable import LineRules

@Suite struct PresetTests {
    private static let awsSecret = "abcdEFGH1234/ijklMNOP5678+qrstUVWX9012yz"
    private static let botToken = "AAHk3Lm9Xz4Rt7Vb1Nc6-Qw8Ey2Ui5Op0As"
    private static let hookToken = "f8Kq2Lm9Xz4Rt7Vb1Nc6Yh3D"

    /// What is between `«` and `»` is redacted, and nothing else.
    private static let examples = [
        "paid with «4111111111111111».", "«4111 1111 1111 1111» 123", "card-«5500-0000-0000-0004»", "amex «3782 822463 10005» 12/28",
        "«30569309025904»", "n=«4111+1111+1111+1111»", "«2221000000000009»,«6011111111111117»", #"a\n«4111111111111111»"#,
        "n=«4111%201111%201111%201111»&a=1",
        "4111111111111112", "0.4111111111111111", "a4111111111111111", "4111111111111111f", "41111111111111110000", "1700000000004",
        "20240101123457", "123e4567-4111-1111-1111-111111111111",
        "to «ann.lee+x@mail.example.co.uk».", "<«o'neil@example.com»>", "'«a@example.com»'", "«josé@müller.de»", "連絡先«ann@example.com»です",
        #"msg="to\n«ann@example.com»\n""#, "/reset?user=«ann%40example.com»&a=%20", #"«ann\u0040example.com»"#, "q=«ann%2540example.com»",
        "react@18.2.0", "Foo@1a2b3c", "root@localhost", "logo@2x.png", "getty@tty1.service", "@example.com",
        "Authorization: Bearer «mF_9.B5f-4.1JqM»", "bearer «abcdefghijklmnopqrstuvwxyz».", "header=Bearer%20«a1b2c3d4e5»&b",
        "bearer authentication failed", #"Bearer error="invalid""#, "a bearer token",
        "id «eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2ln-_». Next", "«eyJhbGciOiJub25lIn0.eyJzdWIiOiIxIn0».", "eyJhbGciOiJIUzI1NiJ9",
        "key «AKIAABCDEFGH23456789» used", "«ASIAABCDEFGH23456789»:«\(awsSecret)»", "aws_secret_access_key = «\(awsSecret)»",
        #"{"SecretAccessKey": "«\#(awsSecret)»"}"#, "X-Amz-Security-Token=«\(awsSecret)%2B%3D»&a=1", "AKIAABCDEFGH2345678", awsSecret,
        "postgres://shop:«s3cret»@db.example.com/x", "redis://:«p@ss»@cache:6379", "amqp://u:«p%2Fss»@mq.example.com",
        #"{"url":"https:\/\/u:«a\/b»@h\/"}"#, "jdbc:mysql://db/x?user=a&password=«s3cret»&ssl=1", #"{"m":"\"GET /?password=«x1»\" 200"}"#,
        "https://host:8080/users/@ann", "http://host?a=b:c@d", "postgres://shop:[REDACTED]@db",
        "/l?new_password=«x1»&user[passwd]=«x2»", "/l?user%5Bpassword%5D=«x%261»&a", "/l?password_policy=strict", "Bearer: «a1b2c3d4e5»",
        "«4111.1111.1111.1111»", "card«4111111111111111»", "Bearer «00Dx1!a.b_c9»", #"Bearer "«a1b2c3d4e5»""#, "root:«p@ss»@tcp(db)/",
        "mysql://root:«p@ss#w/rd»@db", "https://u:«pw»@example.com/users/@ann", "password=«a»&password_confirmation=«b»&user=ann",
        #"{"password":"«a \"b\" c»","user":"ann"}"#, "env DB_PASSWORD=«a&b;c,d» next", "Login(password=«a(b)», user=ann)",
        "Pwd={«a;b»};Uid=ann",
        "Uid=ann;Password=«two words»;Encrypt=true", "Authorization: Basic «YW5uOnB3MQ==» sent", "Cookie: «a=1; b=2» sent",
        "token=Bearer «a1b2c3d4»",
        #"{"name":"API_KEY","value":"«k»"},{"name":"PORT","value":"80"}"#, #"{"password":{"old":"«a»","new":"«b»"},"user":"ann"}"#,
        #"{\x22password\x22:\x22«a b»\x22}"#, #"{"a":"password='«cut»","b":"it's"}"#, "password: «letmein»",
        "'password': '«it's»', 'a': 'b'",
        "SECRET_KEY=«k)1&a=b#c» next", "DB_PASSWORD=«two words»\nPORT=80", "Cookie: «a=; flag; b=2»", "Authorization: Bearer «letmein»",
        "CREATE USER shop IDENTIFIED BY '«a»';", "shop:«a!b»@db.example.com:5432/shop", #"{"token":"«my-own-token»"}"#,
        "api_key: «letmein»",
        #"{"a":"password='«cut»","password":"«b»"}"#, #"{"credentials":[{"user":"ann","password":"«a»"}]}"#,
        #"["Bearer «a1b2c3d4»",1,"Bearer «e5f6g7h8»"]"#,
        "sent Bearer «my-own-token»",
        #"<wsse:Password Type="urn:a#PasswordText">«letmein»</wsse:Password>"#, "<password><![CDATA[«a<b]c»]]></password>",
        #"<secret name="tls"/>text</a>"#, #"{"ParameterKey":"DBPassword","ParameterValue":"«letmein»"}"#,
        "ALTER USER shop IDENTIFIED WITH caching_sha2_password BY '«a b»';", "SET PASSWORD FOR 'shop'@'%' = '«letmein»';",
        "A temporary password is generated for root@localhost: «a;B3=kd9»", "invalid password for ann: attempt 3",
        "sshpass -p «letmein» ssh db", "Map(password -> «s3cret!», user -> ann)", "assert(token->next)", "psk=«a1b2c3d4»",
        "Incorrect API key provided: «f8Kq2Lm9Xz4Rt7Vb1Nc6»", "no token provided: request denied", "git@example.com:shop/api.git",
        // As HTTP clients print requests without their hosts.
        "POST /bot«123456789:\(botToken)»/sendMessage HTTP/1.1", "url: /file/bot«123456:B\(botToken)»/a.png", "as «123456789:\(botToken)».",
        "/bot«123456789%3A\(botToken)»/getMe", "with url: /services/«T0123ABCD/B0123ABCD/\(hookToken)» (Caused by",
        #"{"p":"\/workflows\/«T0123ABCD\/A0123ABCD\/12\/\#(hookToken)»"}"#, "/api/v10/webhooks/«123456789012345678/\(botToken)»?wait=1",
        "/IncomingWebhook/«0a1b2c3d4e5f60718293a4b5c6d7e8f9/12-ab»", "POST /hooks/«a8k3j1x9q7w5e2r4t6y0u8i3op» 200",
        "with url: /v1/geo?api_key=«\(hookToken)»&q=1", "with url: /v1/spaces/A/messages?key=«\(hookToken)»&token=«\(hookToken)»",
        "/services/TENANT01/orders/0a1b2c3d4e5f60718293a4b5c6d7e8f9", "/webhooks/17/0a1b2c3d4e5f60718293a4b5c6d7e8f9",
        "/hooks/507f1f77bcf86cd799439011", "/bot12345:status", "00:11:22:AA:BB:CC",
        // As PHP and .NET escape JSON.
        #"{"SecretAccessKey":"«\#(awsSecret.replacing("/", with: "\\/"))»","a":"b\/c"}"#,
        #"{"SessionToken": "«\#(String(repeating: "a", count: 40))\u002Bb\/c»"}"#,
        #"{"m":"{\"secret_key\":\"«\#(awsSecret.replacing("/", with: "\\\\/"))»\"}"}"#,
        // As Node.js and structlog color values.
        "card: \u{1B}[33m«4111111111111111»\u{1B}[39m,", #"{"m":"\u001b[1m\u001b[33m«4111111111111111»\u001b[0m"}"#,
        "\u{1B}[1;32m«ann@example.com»\u{1B}[0m1", "\u{1B}[36msecret_key\u{1B}[0m=\u{1B}[35m«\(awsSecret)»\u{1B}[0m",
        #"{"a@b":"\u001b[0m","c":"«a@example.com»"}"#,
    ]

    @Test(arguments: examples)
    func `presets redact exactly the sensitive text`(example: String) {
        let text = example.filter { $0 != "«" && $0 != "»" }
        #expect(Redactor.all.redacted(text) == example.replacing(/«[^»]*»/, with: Mask.defaultText))
    }

    @Test func `an expression sees a name and its value through escapes and colors`() throws {
        let member = try Redactor(#""key":"([a-z/]{5})""#)
        #expect(member.redacted(#"{"key":"ab\/cd","b":"ab\/cd"}"#) == #"{"key":"[REDACTED]","b":"ab\/cd"}"#)
        let pair = try Redactor(#"pin=(\d+)"#)
        #expect(pair.redacted("\u{1B}[36mpin\u{1B}[0m=\u{1B}[35m1234\u{1B}[0m") == "\u{1B}[36mpin\u{1B}[0m=\u{1B}[35m[REDACTED]\u{1B}[0m")
    }

    @Test func `a line of a private key is redacted when it is an entry of its own`() {
        var fake = FakeSecrets(random: SeededRandom(seed: 1))
        #expect(Redactor.all.redacted(fake.base64(64)) == Mask.defaultText)
        let digest = fake.hex(64)
        #expect(Redactor.all.redacted(digest) == digest)
    }

    @Test func `narrow presets leave other fields and tokens alone`() {
        var fake = FakeSecrets(random: SeededRandom(seed: 1))
        let line = "DB_PASSWORD=a1 api_key=b2 Cookie: a=1 \(fake.vendorToken())"
        #expect(Redactor(presets: [.cardNumber, .email, .bearerToken, .jwt, .awsKey, .urlPassword]).redacted(line) == line)
    }

    @Test func `only the chosen presets apply`() {
        #expect(Redactor(presets: [.email]).redacted("a@example.com 4111111111111111") == "[REDACTED] 4111111111111111")
    }

    @Test(arguments: SeededRandom.seeds(4))
    func `the prefilter hides no match, at any alignment`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var plain = Redactor.all
        plain.presets.isPlain = true
        var changed = 0
        for _ in 0..<150 {
            var bytes = [UInt8](repeating: UInt8(ascii: " "), count: .random(in: 0..<70, using: &random))
            for _ in 0..<Int.random(in: 1...2, using: &random) {
                bytes += Self.examples.randomElement(using: &random)!.filter { $0 != "«" && $0 != "»" }.utf8
            }
            if random.oneIn(2) { bytes[.random(in: bytes.indices, using: &random)] = .random(in: 32..<127, using: &random) }
            let text = String(decoding: bytes, as: UTF8.self)
            let result = Redactor.all.redacted(text)
            #expect(result == plain.redacted(text))
            if result != text { changed += 1 }
        }
        #expect(changed > 50)
    }

    @Test func `equal values have equal hashes however they are spelled, and the key matters`() {
        let redactor = Redactor(presets: Preset.allCases, mask: Mask(key: Array("0123456789abcdef".utf8)))
        // printf %s ann@example.com | openssl dgst -sha256 -hmac 0123456789abcdef
        let hash = "[hash:9f70eb4f1d9f0194]"
        for text in ["ann@example.com", "Ann@Example.com", "ann%40example.com", #"ann\u0040example.com"#] {
            #expect(redactor.redacted(text) == hash)
        }
        #expect(redactor.redacted("4111-1111-1111-1111") == redactor.redacted("4111111111111111"))
        #expect(redactor.redacted("bob@example.com") != hash)
        #expect(redactor.redacted("a://u:\(hash)@h") == "a://u:\(hash)@h")
        #expect(Redactor(presets: [.email], mask: Mask(key: Array("another key of 16".utf8))).redacted("ann@example.com") != hash)
    }
}
