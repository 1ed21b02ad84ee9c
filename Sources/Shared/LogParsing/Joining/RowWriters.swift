import LineReading
import LogModel

/// Divides the rows of a stream by their writers. Tasks and files share streams, and differ only
/// in their metadata.
struct RowWriters {
    /// Agents give each line its own ID, position and times.
    private static let lineNames = Vocabulary(
        "eventid recordid logrecorduid offset logoffset logfilerecordnumber "
            + "logfilerecordoffset observedtimestamp eventingested eventcreated timestamp time "
            + "date ts @timestamp eventoriginal logrecordoriginal detectedlevel fragment "
            + "ingestsamplerate sigynredactionid sigynjoinspan sigynjoinreplaces "
            + "sigynoriginaltimestamp")
    /// Agents copy these out of a header, so the further lines of an entry lack them.
    private static let headerNames = Vocabulary(
        "level loglevel severity severitytext severitynumber traceid spanid flags requestid")

    private var key: [UInt8] = []
    private var rowsByWriter: [[Int]] = []

    /// - Parameter body: gets the rows of one writer, ascending.
    mutating func forEach(in rows: Range<Int>, of columns: EntryColumns, _ body: ([Int]) -> Void) {
        if columns.metadataEnds.isEmpty { return body(Array(rows)) }
        var writers = NumberedTexts()
        rowsByWriter.removeAll()
        columns.metadata.withUnsafeBytes { all in
            var previous: (metadata: UnsafeRawBufferPointer, writer: Int)?
            for row in rows {
                let metadata = all[columns.metadataRange(row)].buffer
                if previous.map({ Bytes.equal($0.metadata, metadata) }) != true {
                    previous = (metadata, writer(of: metadata, among: &writers))
                }
                guard let writer = previous?.writer else { continue }
                if writer == rowsByWriter.count { rowsByWriter.append([]) }
                rowsByWriter[writer].append(row)
            }
        }
        rowsByWriter.forEach(body)
    }

    /// Whether a row states a level, a trace or a request that the entry's first row does not.
    static func differs(_ row: Int, from first: Int, in columns: EntryColumns) -> Bool {
        if columns.metadataEnds.isEmpty { return false }
        return columns.metadata.withUnsafeBytes { all in
            let own = all[columns.metadataRange(row)].buffer
            let head = all[columns.metadataRange(first)].buffer
            if Bytes.equal(own, head) { return false }
            var differs = false
            MetadataPairs.forEach(in: own) { name, value in
                guard headerNames.contains(name) else { return }
                var isEqual = false
                MetadataPairs.forEach(in: head) {
                    if $0.elementsEqual(name) { isEqual = $1.elementsEqual(value) }
                }
                differs = differs || !isEqual
            }
            return differs
        }
    }

    private mutating func writer(
        of metadata: UnsafeRawBufferPointer, among writers: inout NumberedTexts
    ) -> Int {
        key.removeAll(keepingCapacity: true)
        MetadataPairs.forEach(in: metadata) { name, value in
            if Self.lineNames.contains(name) || Self.headerNames.contains(name) { return }
            if name.equals("_id") || LineParts.isMark(name) { return }
            if TraceFragment.isUnfinishedLabel(name, value) { return }
            key.append(counted: name.buffer, and: value.buffer)
        }
        return key.withUnsafeBytes { writers.number(of: $0).number }
    }
}
