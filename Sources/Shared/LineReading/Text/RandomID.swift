import LogModel

/// Recognizes generated IDs that happen to have no digit. They would otherwise split from the group of those that have one.
public enum RandomID {
    private static let tokenLettersMin = 8
    /// Nine in ten random tokens of 16 letters reach it, and about one in a thousand names from source code.
    private static let randomnessMin = 6
    private static let podSuffixLetters = 5
    /// These look like a pod's suffix, as in `use-https`.
    private static let abbreviations = Vocabulary(
        "https httpd httpx xhtml smtps smtpd grpcs mqtts rtmps dhcpd snmpd mssql pgsql plsql rdbms btrfs tmpfs sshfs smbfs gcsfs fcntl pbkdf"
    )

    /// Whether any run of letters in the word is an ID: `req_deadbeef`, `web-xkqzw`, `sk_live_QmZxKvTrWpLd`.
    public static func occurs(in word: LineText) -> Bool {
        var rest = word
        while !rest.isEmpty {
            let letters = rest.prefix { $0.isLowercase || $0.isUppercase }
            if isToken(letters) || isPodSuffix(letters, in: word) { return true }
            rest = rest[letters.endIndex...].dropFirst()
        }
        return false
    }

    private static func isToken(_ letters: LineText) -> Bool {
        guard letters.count >= tokenLettersMin else { return false }
        if letters.allSatisfy({ Hex.value($0) != nil }) { return true }
        return letters.contains(where: \.isLowercase) && letters.contains(where: \.isUppercase)
            && randomness(letters) >= randomnessMin
    }

    /// Rare letters and capitals after the first count for a random token, and frequent letters for a name such as `getUserById`.
    private static func randomness(_ letters: LineText) -> Int {
        var score = 0
        for letter in letters { score += weight(ofLowercase: letter | 0x20) }
        for (previous, letter) in zip(letters, letters.dropFirst()) where letter.isUppercase {
            score += previous.isLowercase ? 2 : 1
        }
        return score
    }

    private static func weight(ofLowercase letter: UInt8) -> Int {
        if letter.isOne(of: "aeio") { return -2 }
        if letter.isOne(of: "nrst") { return -1 }
        if letter.isOne(of: "kvwy") { return 1 }
        return letter.isOne(of: "jqxz") ? 3 : 0
    }

    /// Kubernetes appends a hyphen and five characters without vowels to a name.
    private static func isPodSuffix(_ letters: LineText, in word: LineText) -> Bool {
        guard letters.count == podSuffixLetters else { return false }
        let name = word[..<letters.startIndex]
        guard name.ends("-"), name.dropLast().last?.isLowercase == true else { return false }
        return letters.allSatisfy { $0.isLowercase && !$0.isOne(of: "aeiouy") }
            && !abbreviations.contains(letters)
    }
}
