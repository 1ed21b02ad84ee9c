import LineReading

/// What an entry keeps of its first line's header. A whole `EntryLine` is slow to copy.
struct FirstHeader: Sendable {
    let syntax: LineHeader.Syntax
    let role: TraceLine
    let slowQuery: SlowQueryLine?
    let hasTime: Bool
    let hasLevel: Bool
    let isSingleLine: Bool
    let isBareMessage: Bool
    /// Whether it has both a time and a level.
    let isFull: Bool
    /// That of its prefix.
    let writer: UInt64?
    private(set) var written: (day: WrittenTime.Day, nanoseconds: Int64)?

    @inline(__always)
    init(_ line: EntryLine) {
        syntax = line.header.syntax
        role = line.role
        slowQuery = line.header.slowQuery
        hasTime = line.header.hasTime
        hasLevel = line.header.level != nil
        isSingleLine = line.header.isSingleLine
        isBareMessage = line.header.isBareMessage
        isFull = Self.isFull(line)
        writer = line.body?.prefix.writer
        if case .written(let time)? = line.header.time { written = (time.day, time.nanoseconds) }
    }

    @inline(__always)
    private static func isFull(_ line: EntryLine) -> Bool {
        guard line.header.syntax == .text, !line.header.isSingleLine else { return false }
        if line.header.announcesQuery { return true }
        return line.header.hasTime && (line.header.level != nil || line.header.isJavaLogging)
            && line.body?.header.hasTime != true
    }
}
