/// Recognizes the secret paths of webhooks and bots without their hosts, as HTTP clients print them.
enum WebhookPath {
    /// The part that is secret if it looks random.
    struct Body {
        var start: Int
        /// False if it ends before the next slash.
        var hasSegments = true
    }

    private static let slackKinds: [StaticString] = ["/services", "/workflows", "/triggers"]
    private static let digits = ByteSet("0123456789")
    private static let slackIDBytes = ByteSet("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ")
    private static let mattermostIDBytes = ByteSet("0123456789abcdefghijklmnopqrstuvwxyz")
    private static let slackIDLengths = 8...16
    private static let discordIDLengths = 17...20
    private static let mattermostIDLength = 26
    private static let botIDLengths = 5...16

    /// - Parameter at: the position of one of the prefilter's triggers: `/T`, `hook`, `bot`, or the
    ///   digit before `:AA`.
    static func body(in text: UnsafeRawBufferPointer, at: Int) -> Body? {
        switch Unicode.Scalar(text[at].lowercased) {
        case "/": slack(in: text, at: at)
        case "h": hook(in: text, at: at)
        case "b": telegramPath(in: text, at: at)
        case "0"..."9": telegramToken(in: text, at: at)
        default: nil
        }
    }

    /// `/services/T0123ABCD/B0123ABCD/TOKEN`
    private static func slack(in text: UnsafeRawBufferPointer, at: Int) -> Body? {
        guard text.has("T", at: at + 1), text.endsWithWord(of: slackKinds, at: at),
            let team = end(of: slackIDBytes, slackIDLengths, before: "/", in: text, from: at + 1),
            end(of: slackIDBytes, slackIDLengths, before: "/", in: text, from: team + 1) != nil
        else { return nil }
        return Body(start: at + 1)
    }

    /// Discord's `/webhooks/ID/TOKEN`, Teams' `/IncomingWebhook/TOKEN` and Mattermost's `/hooks/TOKEN`.
    private static func hook(in text: UnsafeRawBufferPointer, at: Int) -> Body? {
        if text.has(word: "hook/", at: at) && text.endsWithWord(of: ["/incomingweb"], at: at) {
            return Body(start: at + "hook/".utf8.count)
        }
        guard text.has(word: "hooks/", at: at) else { return nil }
        let start = at + "hooks/".utf8.count
        if text.has(word: "/web", at: at - "/web".utf8.count) {
            let id = end(of: digits, discordIDLengths, before: "/", in: text, from: start)
            return id == nil ? nil : Body(start: start)
        }
        let end = text.end(of: mattermostIDBytes, from: start, limit: mattermostIDLength + 1)
        guard text.has("/", at: at - 1), end - start == mattermostIDLength else { return nil }
        return Body(start: start, hasSegments: false)
    }

    /// `/bot123456789:TOKEN/sendMessage`
    private static func telegramPath(in text: UnsafeRawBufferPointer, at: Int) -> Body? {
        let start = at + "bot".utf8.count
        guard text.has(word: "/bot", at: at - 1),
            end(of: digits, botIDLengths, before: ":", in: text, from: start) != nil
        else { return nil }
        return Body(start: start, hasSegments: false)
    }

    /// `123456789:AA…`
    private static func telegramToken(in text: UnsafeRawBufferPointer, at: Int) -> Body? {
        guard text.has(":", at: at + 1), text.has("A", at: at + 2), text.has("A", at: at + 3)
        else { return nil }
        let length = text[...at].reversed().prefix(botIDLengths.upperBound + 1)
            .prefix(while: \.isDigit).count
        let start = at + 1 - length
        return botIDLengths.contains(length) ? Body(start: start, hasSegments: false) : nil
    }

    /// Returns the position of the separator after an ID.
    private static func end(
        of members: ByteSet, _ lengths: ClosedRange<Int>, before separator: Unicode.Scalar,
        in text: UnsafeRawBufferPointer, from start: Int
    ) -> Int? {
        let end = text.end(of: members, from: start, limit: lengths.upperBound)
        return lengths.contains(end - start) && text.has(separator, at: end) ? end : nil
    }
}
