import LineReading
import LogModel

/// Gives the pushed lines of a Lambda function the ID of their request, as logship does.
enum PushedRequests {
    static func mark(_ pushed: PushedLines, lines: UnsafeRawBufferPointer, _ links: inout RowLinks)
    {
        func line(_ row: Int) -> UnsafeRawBufferPointer {
            lines[pushed.columns.lineRange(row)].buffer
        }
        var writers = RowWriters()
        var record = Record()
        for stream in pushed.entries.streams
        where stream.rows.contains(where: { LambdaBoundary(line($0)) != nil }) {
            writers.forEach(in: stream.rows, of: pushed.columns) { rows in
                let requests = LambdaRequests.requests(
                    of: rows.map { ("", LambdaBoundary(line($0))) })
                for (row, request) in zip(rows, requests) {
                    record.line.replaceSubrange(0..., with: line(row))
                    record.metadata.removeAll()
                    if case .known(let identifier) = request {
                        LambdaRequests.add(identifier, to: &record)
                    } else {
                        LambdaFields.add(of: line(row), to: &record.metadata)
                    }
                    if let identifier = record.metadata.valueBytes(of: "request_id") {
                        links.setRequest(Array(identifier), of: row)
                    }
                }
            }
        }
    }
}
