import LineReading
import LogModel

/// Reads the lines of `journalctl -o json`.
enum JournalJSON {
    private static let timeField = "__REALTIME_TIMESTAMP"

    static func isEntry(_ line: UnsafeRawBufferPointer) -> Bool { entry(line)?.time != nil }

    /// Returns nil unless the line is an entry.
    static func entry(_ line: UnsafeRawBufferPointer) -> ExportedLine? {
        guard line.has("{") else { return nil }
        var entry = ExportedLine([])
        var message: [UInt8]?
        var members = JSONFields(line)
        while let member = members.next() {
            if member.key == "MESSAGE" {
                message = member.text ?? bytes(ofArray: line[member.range])
            } else if member.key == timeField {
                let microseconds = member.text.flatMap {
                    Int64(String(decoding: $0, as: UTF8.self))
                }
                entry.time = microseconds?.saturatingMultiply(by: 1000)
            } else if let text = member.text {
                entry.metadata.set(member.key, text)
            }
        }
        guard members.isComplete, entry.time != nil else { return nil }
        // Without `--all`, journalctl prints null for a long message.
        entry.text = message ?? Array(line)
        return entry
    }

    /// A message with control characters, such as color codes, is an array of numbers.
    private static func bytes(ofArray text: LineText) -> [UInt8]? {
        guard text.begins("["), text.ends("]") else { return nil }
        let numbers = text.dropFirst().dropLast().split(separator: UInt8(ascii: ","))
        let bytes = numbers.compactMap { UInt8(String(decoding: $0.trimmed, as: UTF8.self)) }
        return bytes.count == numbers.count ? bytes : nil
    }
}
