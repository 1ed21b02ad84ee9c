extension Record {
    /// Derives `detected_level` from the metadata `status`. Otherwise a server would guess it from words in the URL and user agent.
    mutating func addLevel(labelsStatusClass: Bool) {
        let first = metadata.valueBytes(of: "status")?.first ?? UInt8(ascii: "-")
        // 000 means that the client left before the response.
        let level: StaticString = first == UInt8(ascii: "5") ? "error" : first == UInt8(ascii: "4") || first == 0x30 ? "warn" : "info"
        metadata.append("detected_level", UnsafeRawBufferPointer(start: level.utf8Start, count: level.utf8CodeUnitCount))
        if labelsStatusClass, first > 0x30, first < 0x36 { labels.append("status_class", [first, UInt8(ascii: "x"), UInt8(ascii: "x")]) }
    }
}

extension UnsafeRawBufferPointer {
    /// Whether this is a header line of a W3C log. Any other line that begins with `#` is somebody's text.
    var isDirective: Bool { starts(with: "#Version:".utf8) || starts(with: "#Fields:".utf8) }
}
