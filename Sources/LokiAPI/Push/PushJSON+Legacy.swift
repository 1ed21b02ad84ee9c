import LogModel

/// The JSON of the old route, `/api/prom/push`.
extension PushJSON {
    mutating func labelText() throws(Problem) -> Labels {
        skipSpace()
        let value = try stringValue()
        do {
            let text = text(value)
            let pairs = try Array(text.utf8).withBytes { (text) throws(APIError) in try LabelText.parse(text) }
            duplicateLabel = PushedLabels.duplicate(pairs, in: text)
            return PushedLabels.make(pairs)
        } catch { throw .whole(error) }
    }

    /// `[{"ts": "2026-08-20T10:00:00.5Z", "line": "x"}]`
    mutating func legacyEntries() throws(Problem) {
        skipSpace()
        if literal("null") { return }
        try open(UInt8(ascii: "["), orSay: Self.malformed)
        var isFirst = true
        while try nextElement(&isFirst) {
            try open(UInt8(ascii: "{"), orSay: Self.noObject)
            decoded.removeAll(keepingCapacity: true)
            var time = Self.noTimestamp
            var line = Text.plain(0..<0)
            var isFirstKey = true
            while let key = try nextKey(&isFirstKey) {
                skipSpace()
                if isEqual(key, "ts") || isEqual(key, "timestamp") {
                    let value = try stringValue()
                    guard let read = TimeText.rfc3339(text(value)) else { throw .inStream("invalid timestamp: expected RFC 3339") }
                    time = read
                } else if isEqual(key, "line") {
                    line = try stringValue()
                } else {
                    try skipValue()
                }
            }
            try append(time: time, line: line, hasMetadata: false)
        }
    }
}
