/// Tokens that their issuers mark with a prefix, and webhook URLs whose path is the secret.
enum VendorToken {
    /// Each has `_`, `-`, `.` or `~` after at least two bytes.
    private static let tokenPrefixes = [
        "ghp_", "gho_", "ghu_", "ghs_", "ghr_", "github_pat_",  // GitHub
        "glpat-", "gldt-", "glrt-", "glptt-", "glcbt-", "gloas-", "glagent-",  // GitLab
        "xoxb-", "xoxp-", "xoxa-", "xoxr-", "xoxs-", "xoxc-", "xoxe-", "xoxe.", "xapp-",  // Slack
        "sk_live_", "sk_test_", "rk_live_", "rk_test_", "whsec_",  // Stripe
        "sk-", "hf_",  // OpenAI and Anthropic, Hugging Face
        "ya29.", "GOCSPX-",  // Google
        "npm_", "pypi-", "rubygems_", "dckr_pat_",  // package registries
        "hvs.", "hvb.", "dp.pt.", "dp.st.", "AGE-SECRET-KEY-",  // Vault, Doppler, age
        "glsa_", "glc_", "sntrys_", "sntryu_", "NRAK-",  // Grafana, Sentry, New Relic
        "dop_v1_", "doo_v1_", "HRKU-", "pul-", "sha256~", "tskey-",  // DigitalOcean, Heroku, Pulumi, OpenShift, Tailscale
        "shpat_", "shpca_", "shppa_", "shpss_", "sq0atp-", "sq0csp-",  // Shopify, Square
        "SG.", "xkeysib-", "PMAK-", "lin_api_", "ntn_",  // SendGrid, Brevo, Postman, Linear, Notion
    ]
    private static let urlPrefixes = [
        "hooks.slack.com/services/", "hooks.slack.com/workflows/", "discord.com/api/webhooks/", "api.telegram.org/bot",
    ]
    private static let separators = ByteSet("_-.~")
    private static let tokenBytes = ByteSet("_-", alphanumeric: true)
    private static let encodedBytes = ByteSet("_-+/=", alphanumeric: true)
    private static let pathBytes = ByteSet("_-/:", alphanumeric: true)
    private static let botBytes = ByteSet("_-:", alphanumeric: true)
    private static let bodyBytesMin = 20
    private static let changesMin = 3
    private static let judgedBytesMax = 96
    private static let googleKeyBytes = 39

    private struct Prefix {
        let bytes: [UInt8]
        /// The offset of the two bytes before the first separator, where the prefilter finds it.
        let anchor: Int
        let isURL: Bool

        init(_ text: String, isURL: Bool) {
            bytes = Array(text.utf8)
            anchor = bytes.prefix { !separators.contains($0) }.count - 2
            self.isURL = isURL
        }
    }

    private static let prefixes = tokenPrefixes.map { Prefix($0, isURL: false) } + urlPrefixes.map { Prefix($0, isURL: true) }

    /// The prefilter's table, as `redaction.h` describes it.
    static let anchors: [UInt8] = prefixes.reduce(into: Array(repeating: 0, count: 1 << 16)) { table, prefix in
        let anchor = Array(prefix.bytes[prefix.anchor...])
        table[Int(anchor[0]) | Int(anchor[1]) << 8] |= 1 << (anchor[2] & 7)
    }

    /// - Parameter at: the position of an anchor, of Google's `AIza`, or of a ``WebhookPath``'s trigger.
    static func find(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        if let body = WebhookPath.body(in: text, at: at) {
            let members = body.hasSegments ? pathBytes : botBytes
            if let end = endOfRandomBody(text, from: body.start, members) { return body.start..<end }
        }
        if text.has("A", at: at) && text[at...].starts(with: "AIza".utf8) && !text.byte(at - 1).isAlphanumeric {
            let end = text.end(of: tokenBytes, from: at, limit: googleKeyBytes + 1)
            return end - at == googleKeyBytes ? at..<end : nil
        }
        guard separators.contains(text.byte(at + 2)), anchors[Int(text[at]) | Int(text[at + 1]) << 8] != 0 else { return nil }
        for prefix in prefixes where prefix.bytes[prefix.anchor] == text[at] {
            let start = at - prefix.anchor
            guard start >= 0, text[start...].starts(with: prefix.bytes), !text.byte(start - 1).isAlphanumeric else { continue }
            let bodyStart = start + prefix.bytes.count
            // Only Grafana Cloud's tokens are in standard Base64.
            let members = prefix.isURL ? pathBytes : text.has(word: "glc_", at: start) ? encodedBytes : tokenBytes
            guard let end = endOfRandomBody(text, from: bodyStart, members) else { continue }
            return (prefix.isURL ? bodyStart : start)..<end
        }
        return nil
    }

    private static func endOfRandomBody(_ text: UnsafeRawBufferPointer, from start: Int, _ members: ByteSet) -> Int? {
        guard isRandom(text.part(start..<endOfBody(text, from: start, members, limit: judgedBytesMax))) else { return nil }
        return endOfBody(text, from: start, members)
    }

    /// Some tokens have several parts with dots between them.
    private static func endOfBody(_ text: UnsafeRawBufferPointer, from start: Int, _ members: ByteSet, limit: Int = .max) -> Int {
        var at = start
        while at - start < limit, members.contains(text.byte(at)) || text.has(".", at: at) && members.contains(text.byte(at + 1)) {
            at += 1
        }
        return at
    }

    /// Names such as `npm_config_fetch_retries` and `sk-shop-7d9f8b6c5d-x2k4p` have only short parts, in one case.
    private static func isRandom(_ body: UnsafeRawBufferPointer) -> Bool {
        guard body.count >= bodyBytesMin, !Evidence.isWords(body) else { return false }
        if Evidence.hasRun(of: bodyBytesMin, in: body) { return true }
        return body.contains(where: \.isUppercase) && Evidence.changes(in: body) >= changesMin
    }
}
