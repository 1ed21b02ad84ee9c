import LogModel

/// Input that is not text, recognized by its first bytes after decompression.
public struct BinaryInput: Error, Equatable, CustomStringConvertible {
    /// The format's name.
    public let format: String
    private let remedy: String

    public var description: String { "cannot read \(format): \(remedy)" }

    private static let convert = "convert it to text, or exclude it"
    private static let signatures: [(offset: Int, bytes: [UInt8], name: String, remedy: String)] = [
        (0, Array("PAR1".utf8), "Parquet", "set the output format of the log delivery to plain text, JSON or W3C"),
        (0, Array("ORC".utf8), "ORC", "turn off record format conversion in Firehose"),
        (0, Array("Obj\u{1}".utf8), "Avro", convert),
        (0, [0xF3, 0x89, 0x9A, 0xC2], "an aggregated Kinesis record", "turn off aggregation in the producer"),
        (0, Array("PK\u{3}\u{4}".utf8), "a ZIP archive", "extract it, or compress with gzip or zstd"),
        (257, Array("ustar".utf8), "a tar archive", "extract it"),
        (0, [0xFF, 6, 0, 0] + "sNaPpY".utf8, "Snappy", "compress with gzip or zstd"),
        (0, [0x04, 0x22, 0x4D, 0x18], "LZ4", "compress with gzip or zstd"),
        (0, Array("LPKSHHRH".utf8), "a systemd journal", "use a source of type journal"),
        (0, Array("ElfFile\u{0}".utf8), "a Windows event log", convert),
        (0, Array("SQLite format 3\u{0}".utf8), "an SQLite database", convert),
    ]

    /// Returns nil for text, which may have some control characters and holes of zero bytes.
    public init?(head: [UInt8]) {
        let head = head.prefix(1024)
        if TextEncoding.mark(Array(head)) != nil { return nil }
        var (controls, holes, count, kinds, previous) = (0, 0, 0, UInt32(0), UInt8(0))
        for byte in head {
            defer { previous = byte }
            if byte == 0 && previous == 0 { continue }
            count += 1
            guard byte < 0x20, !(0x07...0x0D).contains(byte), byte != 0x1B else { continue }
            controls += 1
            kinds |= 1 << UInt32(byte)
            if byte == 0 { holes += 1 }
        }
        let known = Self.signatures.first { head.dropFirst($0.offset).starts(with: $0.bytes) }
        if let known, known.bytes.count > 4 && known.offset == 0 || controls > 0 || !Array(head.prefix(4)).withUnsafeBytes(UTF8Text.isValid)
        {
            (format, remedy) = (known.name, known.remedy)
        } else if head.first == 0x78, head.count > 2, [0x9C, 0xDA].contains(head[1]),
            !Array(head.prefix(3)).withUnsafeBytes(UTF8Text.isValid)
        {
            (format, remedy) = ("zlib", "compress with gzip or zstd")
        } else if kinds.nonzeroBitCount >= (head.count < 200 ? 2 : 4) && controls * 20 >= count && (controls >= 8 || holes == 0)
            || holes >= 8 && holes * 5 >= count
        {
            (format, remedy) = ("binary data", "exclude it, or set `encoding` if it is text, such as utf-16le without a byte order mark")
        } else {
            return nil
        }
    }
}
