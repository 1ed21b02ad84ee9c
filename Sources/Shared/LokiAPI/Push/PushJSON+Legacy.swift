import LogModel

/// The older JSON, which `/api/prom/push` introduced.
extension PushJSON {
    mutating func legacyLabels() throws(Problem) -> StreamLabels {
        if literal("null") { return .valid(Labels()) }
        if peek() == UInt8(ascii: "{") { return try streamLabels() }
        let value = try stringValue()
        let repairs = builder.repairs
        do {
            return try copy(value).withBytes { (text) throws(APIError) in try StreamLabels(text: text, repairs: repairs) }
        } catch { throw .whole(error) }
    }

    /// `[{"ts": "2026-08-20T10:00:00.5Z", "line": "x"}]`
    mutating func legacyEntries() throws(Problem) {
        skipSpace()
        if literal("null") { return }
        try open(UInt8(ascii: "["), orSay: Self.malformed)
        var isFirst = true
        while try nextElement(&isFirst) { try entryOrRepair(isLegacy: true) }
    }

    mutating func legacyEntry() throws(Problem) {
        try open(UInt8(ascii: "{"), orSay: Self.noObject)
        decoded.removeAll(keepingCapacity: true)
        var time = Self.noTimestamp
        var line: Text?
        var hasMetadata = false
        var hasUnknownKey = false
        var isFirst = true
        while let key = try nextKey(&isFirst) {
            skipSpace()
            if isEqual(key, "ts", ignoringCase: true) || isEqual(key, "timestamp", ignoringCase: true) {
                let value = try stringValue()
                guard let read = TimeText.rfc3339(text(value)) else { throw .inStream("invalid timestamp: expected RFC 3339") }
                time = read
            } else if isEqual(key, "line", ignoringCase: true) {
                line = try stringValue()
            } else if isEqual(key, "structuredMetadata") && peek() == UInt8(ascii: "{") {
                if try metadata() { hasMetadata = true }
            } else {
                try skipValue()
                hasUnknownKey = true
            }
        }
        if line == nil && hasUnknownKey { throw .inStream("an entry has unknown keys instead of `line`") }
        try append(time: time, line: line ?? .plain(0..<0), hasMetadata: hasMetadata)
    }
}
