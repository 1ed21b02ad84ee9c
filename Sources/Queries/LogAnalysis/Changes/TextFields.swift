/// The numbers in free text that an incident changes: status codes and durations. Each is a field that a `regexp` stage extracts.
enum TextFields {
    struct Kind {
        let name: [UInt8]
        /// What precedes a code, or follows a duration.
        fileprivate let marker: [UInt8]
        let stage: String

        fileprivate init(_ name: String, _ marker: String, _ regex: String) {
            (self.name, self.marker, stage) = (Array(name.utf8), Array(marker.utf8), "regexp `\(regex)`")
        }
    }

    private static let codes =
        ["code", "status", "errno", "signal"].map { Kind("text_\($0)", $0, "\($0):? (?P<text_\($0)>[0-9]+)") }
        + [Kind("http_status", "\"", #"" (?P<http_status>[1-5][0-9][0-9]) "#)]
    private static let durations = ["ms", "s", "seconds"].map { Kind("text_\($0)", $0, #"[ (](?P<text_\#($0)>[0-9][0-9.]*) ?\#($0)\b"#) }

    static func stage(forName name: String) -> String? { (codes + durations).first { $0.name.elementsEqual(name.utf8) }?.stage }

    static func forEach(in text: UnsafeRawBufferPointer, _ body: (_ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Void)
    {
        func isDigit(_ at: Int) -> Bool { at < text.count && text[at] &- 0x30 < 10 }
        var end = 0
        for start in 1..<max(1, min(text.count, 1024)) where start >= end && isDigit(start) {
            guard text[start - 1] == 0x20 || text[start - 1] == UInt8(ascii: "(") else { continue }
            func emit(_ kind: Kind) { kind.name.withUnsafeBytes { body($0, UnsafeRawBufferPointer(rebasing: text[start..<end])) } }
            end = start
            while isDigit(end) { end += 1 }
            let before = text[..<(start > 1 && text[start - 2] == UInt8(ascii: ":") ? start - 2 : start - 1)]
            if text[start - 1] == 0x20, let kind = codes.first(where: { before.suffix($0.marker.count).elementsEqual($0.marker) }) {
                let isStatus = end - start == 3 && text[start] &- 0x31 < 5 && end < text.count && text[end] == 0x20
                if kind.marker.count > 1 || isStatus { emit(kind) }
            }
            while isDigit(end) || end < text.count && text[end] == UInt8(ascii: ".") { end += 1 }
            let unit = text[(end < text.count && text[end] == 0x20 ? end + 1 : end)...].prefix { ($0 | 0x20) &- 0x61 < 26 }
            if !unit.isEmpty, let kind = durations.first(where: { unit.elementsEqual($0.marker) }) { emit(kind) }
        }
    }
}
