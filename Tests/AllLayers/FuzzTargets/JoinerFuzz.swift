import LogModel
import LogParsing

extension FuzzTarget {
    /// Each line is a pushed entry. Its first byte chooses its task, its part number and its delay.
    static let joiner = FuzzTarget(name: "joiner") { input in
        let bytesMax = input.count.isMultiple(of: 4) ? 200 : 1 << 20
        return JoinOracle.objection(to: JoinOracle.push(of: input), bytesMax: bytesMax)
    }

    /// An export gives at most a line for each of its bytes, and never traps.
    static let export = FuzzTarget(name: "export") { input in
        let lines = input.split(separator: 0x0A, omittingEmptySubsequences: false).map(Array.init)
        _ = lines[0].withUnsafeBytes(ContainerLines.format)
        guard var reader = ExportReader(head: lines) else { return nil }
        var count = 0
        for line in lines { line.withUnsafeBytes { reader.take($0) { _ in count += 1 } } }
        do { try reader.end { _ in count += 1 } } catch {
            return reader.isDownload ? nil : "only a download can fail, but: \(error)"
        }
        return count <= (reader.isDownload ? input.count : lines.count)
            ? nil : "\(count) lines came out"
    }
}

/// What must hold for any push that is joined.
public enum JoinOracle {
    static func push(of input: [UInt8]) -> PushedEntries {
        var streams = [EntryColumns(), EntryColumns()]
        var time: Timestamp = 1_800_000_000_000_000_000
        var ordinal = 0
        for line in input.split(separator: 0x0A) {
            let choice = line[line.startIndex]
            var pairs = choice & 1 == 0 ? [] : [Label("task", "b")]
            ordinal = choice & 2 == 0 ? 0 : ordinal + 1
            if ordinal > 0 { pairs.append(Label("partial_ordinal", "\(ordinal)")) }
            time += choice & 4 == 0 ? 1000 : choice & 8 == 0 ? 3_000_000_000 : -2000
            MetadataCodec.encode(pairs).withUnsafeBytes { metadata in
                line.dropFirst().withUnsafeBytes {
                    streams[Int(choice >> 7)].append(time: time, line: $0, metadata: metadata)
                }
            }
        }
        let batches = streams.enumerated().map {
            StreamBatch(labels: Labels([Label("job", "\($0)")]), entries: $1)
        }
        return PushedEntries(batches)
    }

    /// Returns nil if the text of each row is in its entry, in order, and tasks stay apart.
    public static func objection(to push: PushedEntries, bytesMax: Int) -> String? {
        let joiner = PushJoiner(bytesMax: bytesMax)
        guard let joined = joiner.join(push) else { return nil }
        if joiner.join(push)?.entries != joined.entries { return "a retry gives other entries" }
        let (old, new) = (push.columns, joined.entries.columns)
        var members = [[Int]](repeating: [], count: new.count)
        for (row, entry) in joined.rows.enumerated() { members[entry].append(row) }
        for (before, after) in zip(push.streams, joined.entries.streams) {
            guard before.labels == after.labels,
                before.rows.allSatisfy({ after.rows.contains(joined.rows[$0]) })
            else { return "a row has changed its stream" }
        }
        for (entry, rows) in members.enumerated() {
            guard let first = rows.first else { return "entry \(entry) has no row" }
            let text = new.lines[new.lineRange(entry)]
            if new.timestamps[entry] != old.timestamps[first] {
                return "entry \(entry) has another time"
            }
            if rows.count > 1 && text.count > bytesMax { return "entry \(entry) is too large" }
            if Set(rows.map { task($0, of: old) } + [task(entry, of: new)]).count > 1 {
                return "entry \(entry) mixes tasks"
            }
            let lines = rows.map { old.lines[old.lineRange($0)] }
            let isWrapped =
                rows.count > 1 && lines.allSatisfy { $0.firstRange(of: #""log""#.utf8) != nil }
            let expected = lines.joined().filter { $0 != 0x0A }
            if !text.filter({ $0 != 0x0A }).elementsEqual(expected) && !isWrapped {
                return "entry \(entry) has another text than its rows"
            }
        }
        return nil
    }

    private static func task(_ row: Int, of columns: EntryColumns) -> String? {
        columns.metadata[columns.metadataRange(row)].withUnsafeBytes { bytes in
            do { return try MetadataCodec.decode(bytes).first { $0.name == "task" }?.value } catch {
                return "\(error)"
            }
        }
    }
}
