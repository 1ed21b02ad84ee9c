/// An exception's heading, a frame, or other lines of a decoded stack trace.
public struct TracePart: Sendable, Equatable {
    public enum Kind: String, Sendable { case exception, application, library, text }

    public var kind: Kind
    /// One or more lines, with their indentation.
    public var text: String
    public var frame: EntrySummary.Frame?

    /// All lines of the entry's trace in their order, without colors and repeated headers. It is empty if there is no trace.
    public static func outline(of line: String, metadata: [String: String] = [:]) -> [TracePart] {
        var reader = EntryReader()
        reader.read(line, metadata: metadata)
        return outline(of: reader.content)
    }

    static func outline(of content: EntryContent) -> [TracePart] {
        let chain = content.chain
        let headings = Set(chain.exceptions.compactMap(\.line))
        var parts: [TracePart] = []
        var openRole: ExceptionChain.Line.Role?
        for (index, line) in chain.lines.enumerated() {
            let text = String(decoding: content.trace[line.printed], as: UTF8.self)
            let isHeading = headings.contains(index)
            if !isHeading && line.role == openRole {
                parts[parts.count - 1].text += "\n" + text
                continue
            }
            var part = TracePart(kind: .text, text: text)
            if case .frame(let number) = line.role {
                var place = FramePlace()
                content.trace.withUnsafeBytes {
                    place.set(chain.frames[number], in: $0, isEscaped: chain.isEscaped)
                }
                part.kind = place.isApplication ? .application : .library
                part.frame = EntrySummary.Frame(place)
            }
            if isHeading { part.kind = .exception }
            parts.append(part)
            openRole = isHeading ? nil : line.role
        }
        return parts
    }
}
