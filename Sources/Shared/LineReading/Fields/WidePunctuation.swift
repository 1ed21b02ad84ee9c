/// The punctuation of Chinese and Japanese, which has no spaces around it.
enum WidePunctuation {
    case separator, colon, opening, closing

    static let byteCount = 3

    init?(in line: UnsafeRawBufferPointer, at start: Int) {
        guard start >= 0, start + Self.byteCount <= line.count else { return nil }
        switch (line[start], line[start + 1], line[start + 2]) {
        // The comma, the semicolon and the full stop.
        case (0xEF, 0xBC, 0x8C), (0xEF, 0xBC, 0x9B), (0xE3, 0x80, 0x82): self = .separator
        case (0xEF, 0xBC, 0x9A): self = .colon
        case (0xEF, 0xBC, 0x88): self = .opening
        case (0xEF, 0xBC, 0x89): self = .closing
        default: return nil
        }
    }
}
