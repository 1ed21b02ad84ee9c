import TestSupport

@testable import LineRules

/// Lines with one secret each, as frameworks, drivers and tools print them. `§` stands for the secret, and `¶` for its name.
enum SecretCorpus {
    struct Sample {
        let line: String
        let secret: String
        /// The line with a mask in place of the secret.
        let expected: String

        func map(_ transform: (String) -> String) -> Sample { Sample(line: transform(line), secret: secret, expected: transform(expected)) }
    }

    private static func sample(_ form: String, _ secret: String) -> Sample {
        Sample(line: form.replacing("§", with: secret), secret: secret, expected: form.replacing("§", with: Mask.defaultText))
    }

    private static let passwordNames = [
        "password", "passwd", "pwd", "Password", "db_password", "newPassword", "password_confirmation", "passphrase", "DB_PASS",
        "PGPASSWORD",
        "MYSQL_ROOT_PASSWORD", "spring.datasource.password", "ssl.keystore.password", "j_password", "password2", "client_secret",
    ]
    private static let tokenNames = [
        "token", "access_token", "refreshToken", "id_token", "api_key", "apikey", "apiKey", "X-Api-Key", "X-Auth-Token", "PRIVATE-TOKEN",
        "X-Vault-Token", "GITHUB_TOKEN", "SECRET_KEY_BASE", "JWT_SECRET", "secret", "clientSecret", "Ocp-Apim-Subscription-Key",
        "AccountKey",
        "authenticity_token", "_authToken", "webhook_secret", "encryption_key", "API_KEY_STAGING", "credentials", "MAILGUN_KEY",
    ]

    private static let quotedFields = [
        #"{"level":"info","body":{"user":"ann","¶":"§"},"n":1}"#, #"{"¶": "§", "remember": true}"#, #"{"headers":{"¶":["§"]}}"#,
        #"level=debug msg="loaded" ¶="§" port=5432"#, #"DEBUG:root:payload {'user': 'ann', '¶': '§'}"#,
        #"<QueryDict: {'¶': ['§'], 'next': ['/']}>"#, #"Settings(debug=False, ¶='§')"#, #"headers=[(b'host', b'api'), (b'¶', b'§')]"#,
        #"  Parameters: {"user"=>{"¶"=>"§"}, "commit"=>"Log in"}"#, #"{:¶=>"§", :pool=>5}"#,
        #"INSERT INTO "users" [["¶", "§"], ["id", 1]]"#,
        "{\n  user: 'ann',\n  ¶: '§'\n}", "{ ¶: \u{1B}[32m'§'\u{1B}[39m }", #"Config { host: "db", ¶: Some("§") }"#,
        #"main.Config{Host:"db", ¶:"§"}"#, #"array ('¶' => '§',)"#, "[\"¶\"]=>\n  string(12) \"§\"", #"%{"¶" => "§"}"#,
        #"{"env":[{"name":"¶","value":"§"}]}"#, #"{"key":"¶","value":{"stringValue":"§"}}"#, #"<add key="¶" value="§" />"#,
        #"+ export ¶='§'"#, #"¶ = "§""#, #"{"args":["serve","--¶","§"]}"#, "<login><¶>§</¶></login>",
        #"192.0.2.1 - - "POST /login" 200 "{\x22¶\x22:\x22§\x22}""#, #"{"user":"ann","¶":"§"#,
    ]
    private static let unquotedFields = [
        "level=info ¶=§ user=ann", "¶=§", "PATH=/bin\n¶=§\nHOME=/root", "docker run -e ¶=§ shop", "java -D¶=§ -jar shop.jar",
        "serve --¶=§ -v",
        "serve --¶ § -v", "database:\n  ¶: §\n  port: 5432", "> ¶: §\r\n> Accept: */*", "LoginRequest(user=ann, ¶=§)", "{¶=§, user=ann}",
        "{Host:db ¶:§ Port:5432}", "map[Accept:[*/*] ¶:[§]]", "Array\n(\n    [¶] => §\n)", "\t¶ = §\n\tretries = 3", "¶        : §",
        "Server=db;Database=shop;User Id=sa;¶=§;Encrypt=true", "- name: ¶\n  value: §", "EnvVar{Name:¶,Value:§,ValueFrom:nil,}",
        "\u{1B}[36m¶\u{1B}[0m=\u{1B}[35m§\u{1B}[0m", "login failed with ¶: § for ann", #"{"Env":["¶=§","LANG=C"]}"#,
    ]
    private static let parameters = [
        #""GET /v1/orders?¶=§ HTTP/1.1" 200"#, "https://api.example.com/v1?a=1&¶=§&b=2", "body=user=ann&¶=§",
        "/login?next=%2Fapi%3F¶%3D§&a=1", "https://shop.example.com/callback#¶=§&state=1",
    ]
    private static let headers = [
        "Authorization: Basic §", #"{"authorization":"Basic §"}"#, "Proxy-Authorization: Basic §", "map[Authorization:[Token §]]",
        "curl -H 'Authorization: ApiKey §' https://es", #"[Accept:"*/*", Authorization:"SSWS §"]"#, "HTTP_AUTHORIZATION=Basic §",
        "authorization: §", #"Authorization: Digest username="ann", realm="My shop", response="§""#,
        "Authorization: AWS4-HMAC-SHA256 Credential=X/20260101/eu-west-1/s3/aws4_request, SignedHeaders=host, Signature=§",
        "Cookie: theme=dark; sid=§; lang=en", "Set-Cookie: _shop_session=§; Path=/; HttpOnly", #"{"cookie":"a=1; connect.sid=§"}"#,
        "'set-cookie': [ 'a=1; Path=/', 'sid=§; Secure' ]", "cookies={'theme': 'dark', 'sessionid': '§'}", "GET /cart;jsessionid=§ 200",
        #"{"auths":{"registry":{"auth":"§"}}}"#, "GET /blob?sv=2024&sig=§&sp=r", "GET /geocode?key=§", "the reset token is §",
        "curl -s -u ann:§ https://api", "CREATE ROLE shop WITH LOGIN PASSWORD '§';", "redis-cli -a § ping", "mysql -uroot -p§ shop",
    ]
    private static let bearers = [
        "Authorization: Bearer §", #"{"authorization":"bearer §"}"#, "curl -H 'Authorization: Bearer §' https://api", #"Bearer "§""#,
        "map[Authorization:[Bearer §]]", "BEARER\t§", "rejected Bearer §.", "Authorization=Bearer+§&a=1", "{'Authorization': 'Bearer §'}",
        "GET /orders?access_token=§ HTTP/1.1", #"{"token_type":"Bearer","access_token":"§"}"#, "bearer_token: §", "Bearer token: §",
        "<Authorization>Bearer §</Authorization>", "{ accessToken: '§' }", "Headers(Authorization=Bearer §, Accept=*/*)",
    ]
    private static let urls = [
        "postgres://shop:§@db:5432/shop?sslmode=require", "redis://:§@cache", #"{"dsn":"amqps://shop:§@mq.example.com/"}"#,
        "mongodb+srv://shop:§@a.example.net,b.example.net/shop", "dial 'mysql+pymysql://root:§@db/shop' failed", "shop:§@tcp(db:3306)/shop",
        "dsn=shop:§@unix(/run/mysqld.sock)/shop", "smtp://ann@example.com:§@mail.example.com:587", "jdbc:oracle:thin:shop/§@db:1521/orders",
        "fatal: unable to access 'https://oauth2:§@git.example.com/shop.git/'", "jdbc:sqlserver://db;user=sa;password=§;encrypt=true",
        "jdbc:postgresql://db/shop?user=shop&password=§", "password=§&user=ann", "a=1&password=x&password_confirmation=§", "/l?u=a&pwd=§",
    ]
    private static let awsSecrets = [
        "aws_secret_access_key = §", "export AWS_SECRET_ACCESS_KEY=§", #"{"Credentials":{"SecretAccessKey":"§"}}"#, "secretAccessKey: '§',",
        #"{"name":"AWS_SECRET_ACCESS_KEY","value":"§"}"#, "aws configure set aws_secret_access_key §", "[secret] => §",
        "<SecretAccessKey>§</SecretAccessKey>", "fs.s3a.secret.key=§", "- name: AWS_SECRET_ACCESS_KEY\n  value: §",
        "X-Amz-Security-Token: §",
        #"{"SessionToken":"§"}"#,
    ]
    private static let anywhere = [
        "§", "failed for §.", "value=§ n=1", #"{"value":"§"}"#, "['§', 'a']", "(§)", "<v>§</v>", "a,§,b", "GET /check?v=§&a=1",
        "first\n§\nlast",
        "\u{1B}[33m§\u{1B}[39m", "value:§",
    ]

    /// Each form as it is, inside a JSON string, and inside two.
    static func samples(for preset: Preset, seed: UInt64) -> [Sample] {
        var fake = FakeSecrets(random: SeededRandom(seed: seed))
        return (0...2).flatMap { depth in
            plainSamples(for: preset, &fake).map { sample in (0..<depth).reduce(sample) { inner, _ in inner.map(wrapped) } }
        }
    }

    private static let escapes: [Unicode.Scalar: String] = [
        "\\": #"\\"#, "\"": #"\""#, "\n": #"\n"#, "\r": #"\r"#, "\t": #"\t"#, "\u{1B}": #"\u001b"#, "&": #"\u0026"#,
    ]

    static func wrapped(_ line: String) -> String {
        var text = ""
        for scalar in line.unicodeScalars {
            if let escape = escapes[scalar] { text += escape } else { text.unicodeScalars.append(scalar) }
        }
        return #"{"log":"\#(text)","stream":"stdout"}"#
    }

    private static func plainSamples(for preset: Preset, _ fake: inout FakeSecrets) -> [Sample] {
        func fill(_ forms: [String], names: [String] = [""], times: Int = 3, _ make: (inout FakeSecrets) -> String) -> [Sample] {
            (0..<times).flatMap { _ in forms }.map { sample($0.replacing("¶", with: fake.pick(names)), make(&fake)) }
        }
        switch preset {
        case .cardNumber: return fill(anywhere + ["§ 12/28 123", "card§", ";§=2812101?"]) { $0.card() }
        case .email: return fill(anywhere + ["To: Ann <§>", "mailto:§"]) { $0.email() }
        case .bearerToken: return fill(bearers) { $0.token() }
        case .jwt: return fill(anywhere) { $0.jwt() }
        case .awsKey: return fill(anywhere, times: 1) { $0.awsKeyID() } + fill(awsSecrets) { $0.base64(40) }
        case .urlPassword: return fill(urls) { $0.password(symbols: "!@#$%^*/?:+=-_") }
        case .vendorToken:
            let webhook = fill(["POST https://hooks.slack.com/services/T0000000/B0000000/§ 200"]) { $0.alphanumeric(24) }
            return fill(anywhere, times: 4) { $0.vendorToken() } + webhook
        case .privateKey:
            return ["\n", "\r\n", " ", #"\n"#].flatMap { lineBreak in
                ["§", "loaded § from disk", "'§'", "KEY=§"].map { form in
                    let key = fake.privateKey(lineBreak: lineBreak)
                    return sample(form.replacing("§", with: key.begin + "§" + (fake.random.oneIn(4) ? "" : key.end)), key.body)
                }
            }
        case .secretField:
            let symbols = "!@#$%^&*()[]{}/?:;,.+=-_~|"
            return fill(quotedFields, names: passwordNames, times: 2) { $0.password(symbols: symbols + " ") }
                + fill(unquotedFields, names: passwordNames, times: 2) { $0.password(symbols: symbols) }
                + fill(quotedFields + unquotedFields, names: tokenNames, times: 2) { $0.token() }
                + fill(parameters, names: passwordNames + tokenNames) { $0.base64URL(24) } + fill(headers, times: 1) { $0.alphanumeric(32) }
        }
    }
}
