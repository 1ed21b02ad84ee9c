import LogModel

/// Finds where the message of a text line begins. A word that may belong to the message is kept.
///
///     2026-08-20 10:00:00.123 ERROR 7 --- [exec-3] c.shop.Cart : cannot pay   →   cannot pay
struct MessageStart {
    private var rest: LineText
    private var hasTime = false
    private var hasLevel = false
    private var hasLogger = false
    /// Django's documented layout has the level, the time, and then the module.
    private var expectsModule = false

    private static let bytesMax = 240
    /// Of a host, a program or a logger before the level.
    private static let wordsMax = 2
    /// Java translates its levels.
    private static let otherLevels = Vocabulary(
        "log grave infos avertissement schwerwiegend warnung advertencia")
    private static let requestKeys = Vocabulary("requestid reqid traceid correlationid")
    private static let djangoModules = Vocabulary("log basehttp autoreload views")
    private static let fileTypes = Vocabulary(
        "json yaml yml xml txt csv conf html env log pdf service com org net io")

    /// The message, which is empty if the line is only a header.
    static func message(of line: LineText) -> LineText {
        let text = withoutPrefix(line).trimmed
        if let message = afterKnownHeader(text) { return message.trimmed }
        var start = MessageStart(rest: text)
        start.skipTimeAndLevel()
        guard start.hasTime || start.hasLevel else { return start.rest.trimmed }
        start.skipSource()
        return afterRequestPairs(start.rest.trimmed) ?? start.rest.trimmed
    }

    /// Skips a formatter's `shop request_id=7f3a user_id=8`. Other pairs may be the message's subject.
    private static func afterRequestPairs(_ text: LineText) -> LineText? {
        let first = token(at: text)
        let mayBeLogger = first.allSatisfy { $0.isLowercase || $0.isOne(of: "._") }
        var ahead = mayBeLogger ? text[first.endIndex...].drop(while: Bytes.isSpace) : text
        var hasRequest = false
        while let (key, value) = token(at: ahead).cut(at: "=") {
            if value.contains(where: { $0.isOne(of: "\"'([{") }) { return nil }
            hasRequest = hasRequest || requestKeys.contains(key)
            ahead = ahead[value.endIndex...].drop(while: Bytes.isSpace)
        }
        ahead = ahead.after(prefix: "- ") ?? ahead
        guard hasRequest, let initial = ahead.first, initial.isLetter else { return nil }
        // In `payment request_id=7f3a failed`, the first word belongs to the message.
        let isName = first.equals("root") || !first.isWord
        return isName || initial.isUppercase ? ahead : nil
    }

    private static func withoutPrefix(_ line: LineText) -> LineText {
        guard let prefix = LinePrefix(line.buffer) else { return line }
        // `2026-08-20T10:00:00Z payment failed: …` has the shape of syslog's header.
        let words = line.prefix(prefix.end).trimmed.cut(at: "Z ")?.after.dropLast()
        let isProse = words?.allSatisfy { $0.isLetter || $0 == 0x20 } == true
        if isProse {
            return line.prefix(prefix.end).cut(at: "| ").map { line[$0.after.startIndex...] }
                ?? line
        }
        let text = line.dropFirst(prefix.end)
        return text.after(prefix: "stdout F ") ?? text.after(prefix: "stderr F ") ?? text
    }

    private static func afterKnownHeader(_ text: LineText) -> LineText? {
        guard let known = KnownHeader.read(text.buffer) else { return nil }
        let isKlog = known.timeStart == 1
        if isKlog { return text.cut(at: "] ")?.after }
        if PostgresLine(text.buffer) != nil { return text.cut(at: ":  ")?.after }
        let isRedis = known.isSingleLine && text.before(":").isNumber
        guard isRedis else { return nil }
        guard let time = known.timeStart else { return text.cut(at: ") ")?.after }
        return text.dropFirst(time + "20 Aug 2026 10:00:00.123 * ".utf8.count)
    }

    private mutating func skipTimeAndLevel() {
        var ahead = rest
        var words = 0
        let end = rest.startIndex + Self.bytesMax
        while !ahead.isEmpty && ahead.startIndex < end && !(hasTime && hasLevel) {
            if hasTime && ahead.begins(":") { ahead = ahead.dropFirst().trimmed }
            var token = Self.token(at: ahead)
            if !hasTime, words == 0, let time = Self.time(at: ahead) {
                token = time
                hasTime = true
                expectsModule = hasLevel && !time.begins("[")
                // Celery's `[10:00:00: ERROR/MainProcess]`
                hasLevel =
                    hasLevel
                    || Self.isLevel(time.afterLast { $0 == 0x20 }.prefix(while: \.isLetter))
                rest = ahead[token.endIndex...]
            } else if !hasLevel, let level = level(at: ahead, token: token, followsWord: words > 0)
            {
                token = level
                hasLevel = true
                rest = ahead[token.endIndex...]
            } else if token.first?.isOne(of: "\"'{") == true {
                return
            } else if token.first?.isLetter == true {
                if token.without(suffix: ":").isWord { words += 1 }
                let isSentence =
                    token.ends(":")
                    || token.isWord && Self.continuesSentence(ahead[token.endIndex...].dropFirst())
                if !hasTime || isSentence || words > Self.wordsMax { return }
            }
            ahead = ahead[token.endIndex...].drop(while: Bytes.isSpace)
        }
    }

    private static func continuesSentence(_ text: LineText) -> Bool {
        let word = token(at: text)
        return word.isNumber || word.allSatisfy(\.isLowercase)
    }

    private mutating func level(at text: LineText, token: LineText, followsWord: Bool) -> LineText?
    {
        if token.first?.isOne(of: "[<") == true {
            // Also Apache's `[core:error]`, and Tornado's `[E 260820 10:00:00 web:7]`.
            let content = token.dropFirst().dropLast().trimmed
            let isLetter =
                content.first?.isOne(of: "DIWEC") == true && content.dropFirst().begins(" 2")
            return isLetter || Self.isLevel(content.afterLast { $0.isOne(of: ":/") }) ? token : nil
        }
        // Monolog's `shop.ERROR:`
        let name = token.before(":")
        let word = name.afterLast { $0 == UInt8(ascii: ".") }
        guard Self.isLevel(word) else { return nil }
        let after = text[word.endIndex...]
        if !word.allSatisfy(\.isUppercase) {
            let isDelimited =
                after.begins(":") && word.first?.isLowercase == true || after.begins("\t")
                || after.trimmed.begins("|")
            guard isDelimited, !followsWord, word.count == name.count else { return nil }
        }
        hasLogger = word.count < name.count
        // Python's `ERROR:root:cannot pay`
        if let (logger, _) = token[word.endIndex...].dropFirst().cut(at: ":"),
            logger.first.map(Bytes.isDigit) == false
        {
            hasLogger = true
            return text[...logger.endIndex]
        }
        return after.begins(":") ? text[...word.endIndex] : name
    }

    /// Skips the process, the thread and the logger.
    private mutating func skipSource() {
        var ahead = rest.drop(while: Bytes.isSpace)
        let end = rest.startIndex + Self.bytesMax
        while !ahead.isEmpty && ahead.startIndex < end {
            let token = Self.token(at: ahead)
            ahead = ahead[token.endIndex...].drop(while: Bytes.isSpace)
            let next = Self.token(at: ahead)
            if Self.isSeparator(token) {
                rest = ahead
                if hasLogger && !token.equals("|") { return }
            } else if isContext(token, before: next) {
                rest = ahead
            } else if hasLogger {
                // Log4j's line and method: `40 report -`.
                let after = ahead[next.endIndex...]
                if token.isNumber, after.begins(" - ") || after.equals(" -") {
                    rest = after.dropFirst(2)
                }
                return
            } else if isLogger(token, before: next) {
                hasLogger = true
                rest = ahead
            } else if let after = afterModule(token, ahead) {
                rest = after
                return
            } else if hasLevel && !token.hasExceptionSuffix && !token.ends(":")
                && Self.isSeparator(next)
            {
                // `ERROR Timeout - retrying` has no logger.
                let isSentence =
                    token.isWord && token.first?.isUppercase == true
                    && !token.dropFirst().contains(where: \.isUppercase)
                if isSentence || token.isNumber && token.count == 3 && next.equals("-") { return }
                hasLogger = token.first?.isLetter == true
            } else {
                return
            }
        }
    }

    /// A thread, a process, a request's ID, or a place in the code.
    private func isContext(_ token: LineText, before next: LineText) -> Bool {
        if next.isEmpty { return false }
        if token.first?.isOne(of: "[(") == true, token.last?.isOne(of: "])") == true {
            if token.begins("[Errno") || token.begins("[WinError")
                || token.contains(where: { $0.isOne(of: "\"'") })
            {
                return false
            }
            if token.count == 5 && LogLevel.status(token.dropFirst().dropLast().buffer) != nil
                && Request.isMethod(next)
            {
                return false
            }
            let isPhrase = token.dropFirst().dropLast().trimmed.count { $0 == 0x20 } > 1
            return !isPhrase || Self.isSeparator(next) || isLogger(next, before: next.prefix(0))
        }
        // nginx's `7#7: *12`
        if token.contains(where: { $0.isOne(of: "#*") }) {
            return token.allSatisfy { Bytes.isDigit($0) || $0.isOne(of: "#*:") }
        }
        if token.isNumber {
            return next.begins("[") || token.count > 3 && next.isNumber && next.count > 3
        }
        let isUUID =
            token.count == 36
            && token.allSatisfy { Hex.value($0) != nil || $0 == UInt8(ascii: "-") }
        let place = token.cut(at: ".go:") ?? token.cut(at: ".py:")
        return isUUID || place?.after.without(suffix: ":").isNumber == true
    }

    private func isLogger(_ token: LineText, before next: LineText) -> Bool {
        let name = token.without(suffix: ":").before("[")
        let last = name.afterLast { $0.isOne(of: ".:") }
        guard hasLevel, last.count < name.count, name.first?.isLetter == true,
            name.allSatisfy({ Bytes.isNameByte($0) || $0.isOne(of: ".:$<>") })
        else { return false }
        if name.before("$").hasExceptionSuffix && last.first?.isUppercase == true { return false }
        if Self.fileTypes.contains(last) && !name.contains(where: \.isUppercase) { return false }
        // Rust's modules have no capitals, unlike Ruby's exceptions.
        if name.includes("::") { return !name.contains(where: \.isUppercase) }
        if last.isEmpty { return token.ends("]") }
        if token.ends(":") || token.ends("]") || name.contains(where: \.isUppercase) { return true }
        return next.first?.isLowercase == false
    }

    /// Flask's `in app:`, and Django's `views 311 140580368026496`.
    private func afterModule(_ token: LineText, _ ahead: LineText) -> LineText? {
        let next = Self.token(at: ahead)
        let following = ahead[next.endIndex...].drop(while: Bytes.isSpace)
        if hasTime && token.equals("in") && next.ends(":") { return following }
        guard token.allSatisfy({ Bytes.isNameByte($0) && !$0.isUppercase }) else { return nil }
        let thread = Self.token(at: following)
        if next.isNumber && thread.isNumber && thread.count > 2 {
            return following[thread.endIndex...]
        }
        let beginsSentence = next.first?.isUppercase == true || next.begins("\"")
        return (expectsModule || Self.djangoModules.contains(token)) && beginsSentence ? ahead : nil
    }

    /// A word, or text in brackets.
    private static func token(at text: LineText) -> LineText {
        let head = text.prefix(bytesMax)
        if head.first?.isOne(of: "[(") == true {
            var depth = 0
            for at in head.range {
                if head[at].isOne(of: "[(") { depth += 1 }
                if head[at].isOne(of: "])") { depth -= 1 }
                if depth == 0 { return head[...at] }
            }
        }
        let word = head.prefix { $0 > 0x20 && $0 != UInt8(ascii: "|") }
        return word.isEmpty ? head.prefix(1) : word
    }

    private static func time(at text: LineText) -> LineText? {
        let isBracketed = text.begins("[")
        var end = isBracketed ? 1 : 0
        if WrittenTime(text.prefix(bytesMax).buffer, at: &end) == nil {
            // An ambiguous date, such as 01/06/2026, is no instant, but is a header.
            let date = text.dropFirst(isBracketed ? 1 : 0).prefix(10).prefix {
                Bytes.isDigit($0) || $0.isOne(of: "/.-")
            }
            end = text[date.endIndex...].drop { $0.isOne(of: ", ") }.startIndex - text.startIndex
            guard date.count >= 6, WrittenTime(text.buffer, at: &end) != nil else { return nil }
        }
        return isBracketed ? token(at: text) : text.prefix(end)
    }

    private static func isLevel(_ word: LineText) -> Bool {
        word.isWord && (LogLevel.stated(word.buffer) != nil || otherLevels.contains(word))
    }

    private static func isSeparator(_ token: LineText) -> Bool {
        (1...3).contains(token.count) && token.allSatisfy { $0.isOne(of: "-:|>") }
    }
}
