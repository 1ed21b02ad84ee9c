import LogCatalog
import LogModel

extension JSONValue {
    /// Reads the text of a ``Document`` that is checksummed JSON, with its version in `v`.
    public init(checksummed text: String, version: Int64) throws(FormatError) {
        let bytes = Array(text.utf8)
        guard ChecksummedJSON.isIntact(bytes) else {
            throw FormatError(.invalid("checksum mismatch"), at: 0)
        }
        try self.init(parsing: bytes)
        guard self["v"]?.integer == version else {
            throw FormatError(.invalid("unknown version"), at: 0)
        }
    }
}
