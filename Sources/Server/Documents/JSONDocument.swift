import JSONCoding
import LogCatalog

/// A document that is stored as the JSON of its properties.
public protocol JSONDocument: Document, Codable {}

extension JSONDocument {
    public init(id: String, stored text: String) throws {
        self = try JSONCoder.decode(Self.self, from: text)
    }

    public var stored: String { JSONCoder.text(of: self) }
}

/// A document that is stored as checksummed JSON of version 1.
public protocol ChecksummedDocument: Document, Codable {}

extension ChecksummedDocument {
    public init(id: String, stored text: String) throws {
        self = try ChecksummedJSON.decode(Self.self, version: 1, from: Array(text.utf8))
    }

    public var stored: String {
        String(decoding: ChecksummedJSON.encode(self, version: 1), as: UTF8.self)
    }
}
