import LogModel

extension PushNeighbours {
    /// What a push stores, given the rows that were stored before it.
    public struct Completion: Sendable {
        public var entries: PushedEntries
        /// For each row of the push, the row that has its text; nil if that is stored already.
        public var rows: [Int?]
    }

    /// Returns the value by which an entry names a stored row that it replaces.
    public typealias Reference = (_ stream: Int, _ row: Int) -> UInt64

    /// Keeps the entries that have a pushed line. Each replaces the stored rows that it has too.
    ///
    /// - Parameter joined: the result of joining ``entries``.
    public func completion(of joined: PushJoiner.Joined?, reference: Reference) -> Completion {
        let source = joined?.entries ?? entries
        var members = [[Origin]](repeating: [], count: source.count)
        for (row, origin) in origins.enumerated() {
            members[joined?.rows[row] ?? row].append(origin)
        }
        var rows = [Int?](repeating: nil, count: pushedCount)
        var columns = EntryColumns()
        var streams: [PushedEntries.Stream] = []
        for var stream in source.streams {
            let start = columns.count
            for row in stream.rows {
                var isPushed = false
                for case .pushed(let own) in members[row] {
                    rows[own] = columns.count
                    isPushed = true
                }
                guard isPushed else { continue }
                append(row, of: source.columns, members[row], reference, to: &columns)
            }
            stream.rows = start..<columns.count
            if !stream.rows.isEmpty { streams.append(stream) }
        }
        return Completion(entries: PushedEntries(streams: streams, columns: columns), rows: rows)
    }

    /// An entry replaces only rows of its own timestamp. Empty entries remove the others.
    private func append(
        _ row: Int, of source: EntryColumns, _ members: [Origin], _ reference: Reference,
        to columns: inout EntryColumns
    ) {
        var time = source.timestamps[row]
        var replaced: [Timestamp: [UInt64]] = [:]
        for case (let position, .stored(let stream, let own)) in members.enumerated() {
            guard let rows = stored[stream] else { preconditionFailure("a neighbour is stored") }
            if position == 0 { time = rows.timestamps[own] }
            replaced[rows.timestamps[own], default: []] +=
                rows.replacedReferences(ofRow: own) + [reference(stream, own)]
        }
        if replaced.isEmpty { return columns.append(source, rows: row..<row + 1) }
        var metadata = source.metadata(ofRow: row)
        let span = max(0, source.lastTime(ofRow: row).saturatingSubtract(time))
        metadata[JoinTag.spanName] = "\(span)"
        metadata[JoinTag.replacedName] = replaced.removeValue(forKey: time).map(JoinTag.text)
        columns.append(time: time, line: source.lines[source.lineRange(row)], metadata: metadata)
        for (time, references) in replaced.sorted(by: { $0.key < $1.key }) {
            let tag = Label(JoinTag.replacedName, JoinTag.text(ofReferences: references))
            columns.append(time: time, line: [], metadata: Labels([tag]))
        }
    }
}
