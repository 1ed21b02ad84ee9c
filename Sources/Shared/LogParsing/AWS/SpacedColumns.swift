/// Cuts a line of a load balancer into columns: apart by one or more spaces, in double quotes where they hold spaces.
///
/// AWS writes a quote within quotes as `\x22`, so that a column ends at the next quote. No space need stand behind it (`"-"1`), and a list
/// of quoted words (`"h2","http/1.1"`) is one column.
struct SpacedColumns: Sendable {
    private(set) var ranges: [Range<Int>] = []
    /// Columns that stand in quotes.
    private(set) var count = 0

    init() {}

    /// Columns that were cut by somebody else.
    init(_ ranges: [Range<Int>]) { (self.ranges, count) = (ranges, ranges.count) }

    /// - Returns: false when a quote does not end; the columns before it are there.
    mutating func split(_ line: UnsafeRawBufferPointer) -> Bool {
        ranges.removeAll(keepingCapacity: true)
        let quote = UInt8(ascii: "\"")
        var at = 0
        let end = line.count
        while true {
            while at < end, line[at] == 0x20 { at += 1 }
            if at == end { break }
            if line[at] != quote {
                let start = at
                while at < end, line[at] != 0x20 { at += 1 }
                ranges.append(start..<at)
                continue
            }
            var start = at + 1
            guard var close = line.index(of: quote, from: start) else {
                count = ranges.count
                return false
            }
            if close + 2 < end, line[close + 1] == UInt8(ascii: ","), line[close + 2] == quote {
                start = at
                while close + 2 < end, line[close + 1] == UInt8(ascii: ","), line[close + 2] == quote,
                    let next = line.index(of: quote, from: close + 3)
                {
                    close = next
                }
                close += 1
                at = close
            } else {
                at = close + 1
            }
            ranges.append(start..<close)
        }
        count = ranges.count
        return true
    }
}
