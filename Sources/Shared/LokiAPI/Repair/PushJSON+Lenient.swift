import LogModel

/// Reads the entries that Loki's decoder rejects together with their whole push.
extension PushJSON {
    /// Reads an entry with the strict reader, and with repairs once more if its types are wrong.
    @inline(__always)
    mutating func entryOrRepair(isLegacy: Bool) throws(Problem) {
        let start = at
        do {
            if isLegacy { try legacyEntry() } else { try entry() }
        } catch {
            guard builder.repairs, case .inStream = error else { throw error }
            at = start
            try lenientEntry()
        }
    }

    /// Takes any value as text. An entry of an unknown shape becomes the line.
    private mutating func lenientEntry() throws(Problem) {
        builder.metadata.clear()
        decoded.removeAll(keepingCapacity: true)
        let start = at
        var time: Text?
        var line: Text?
        var isFirst = true
        if literal("[") {
            var index = 0
            while try nextElement(&isFirst) {
                switch index {
                case 0: time = try anyValue()
                case 1: line = try anyValue()
                case 2: try lenientMetadata()
                default: try skipValue()
                }
                index += 1
            }
        } else if literal("{") {
            while let key = try nextKey(&isFirst) {
                skipSpace()
                switch text(key).lowercased() {
                case "ts", "timestamp": time = try anyValue()
                case "line": line = try anyValue()
                case "structuredmetadata": try lenientMetadata()
                default: try skipValue()
                }
            }
        } else {
            line = try anyValue()
        }
        let read = time.flatMap { withBytes($0, DocumentTime.read) }
        builder.markNextRow(as: .format)
        try append(
            time: read ?? Self.noTimestamp, line: line ?? .plain(start..<at),
            hasMetadata: !builder.metadata.isEmpty)
    }

    private mutating func lenientMetadata() throws(Problem) {
        guard literal("{") else {
            if let value = try anyValue() { try addMetadata(Array("metadata".utf8), value) }
            return
        }
        var isFirst = true
        while let key = try nextKey(&isFirst) {
            skipSpace()
            if let value = try anyValue() { try addMetadata(copy(key), value) }
        }
    }

    private mutating func addMetadata(_ name: [UInt8], _ value: Text) throws(Problem) {
        let value = copy(value)
        do throws(APIError) {
            try name.withBytes { (name) throws(APIError) in
                try value.withBytes { (value) throws(APIError) in
                    try builder.metadata.add(name: name, value: value)
                }
            }
        } catch { throw .whole(error) }
    }

    /// Nil for `null`. Objects, arrays and strings with invalid escapes are taken as they stand.
    private mutating func anyValue() throws(Problem) -> Text? {
        let start = at
        do { return try scalar() } catch {
            at = start
            try skipValue()
            return .plain(start..<at)
        }
    }
}
