import LogModel
import LokiAPI

/// The streams of a sealed batch, with their entries still encoded.
struct BatchContent {
    struct Stream {
        /// `{app="shop"}`
        var labels: [UInt8] = []
        var entries: [[UInt8]] = []
    }

    var streams: [Stream] = []

    /// Returns nil if the body is not one of ``BatchBuilder``.
    init?(_ batch: Batch) {
        do {
            try batch.body.withUnsafeBytes { try Snappy.decode($0, limit: 1 << 30) }.withUnsafeBytes { bytes in
                var push = ByteReader(bytes)
                while !push.atEnd {
                    try push.skip(1)
                    var (fields, stream) = (ByteReader(try push.bytes(count: push.varintCount())), Stream())
                    while !fields.atEnd {
                        let tag = try fields.uint8()
                        let field = Array(try fields.bytes(count: fields.varintCount()))
                        if tag == 0x0A { stream.labels = field } else { stream.entries.append(field) }
                    }
                    streams.append(stream)
                }
            }
        } catch { return nil }
    }

    var body: [UInt8] {
        func append(_ tag: UInt8, _ field: [UInt8], to out: inout [UInt8]) {
            out.append(tag)
            Varint.append(UInt64(field.count), to: &out)
            out += field
        }
        var push: [UInt8] = []
        for stream in streams where !stream.entries.isEmpty {
            var fields: [UInt8] = []
            append(0x0A, stream.labels, to: &fields)
            for entry in stream.entries { append(0x12, entry, to: &fields) }
            append(0x0A, fields, to: &push)
        }
        return Snappy.encode(push)
    }
}

extension Batch {
    /// Two batches with half the entries each, in order; nil for a single entry.
    var halves: [Batch]? {
        guard entries > 1, let content = BatchContent(self) else { return nil }
        var (front, back, left) = (content, content, entries / 2)
        for index in content.streams.indices {
            let count = min(left, content.streams[index].entries.count)
            front.streams[index].entries.removeSubrange(count...)
            back.streams[index].entries.removeFirst(count)
            left -= count
        }
        var (first, second) = (self, self)
        (first.body, first.entries, first.lineBytes) = (front.body, entries / 2, lineBytes / 2)
        (second.body, second.entries, second.lineBytes) = (back.body, entries - first.entries, lineBytes - first.lineBytes)
        return [first, second]
    }

    /// Adds the labels to every stream that lacks them.
    func adding(_ labels: [Label]) -> Batch {
        guard !labels.isEmpty, var content = BatchContent(self) else { return self }
        for index in content.streams.indices {
            // The server reports labels that cannot be parsed.
            guard let own = try? content.streams[index].labels.withUnsafeBytes({ try LabelText.parse($0) }) else { continue }
            content.streams[index].labels = Array(Labels(labels + own).description.utf8)
        }
        var batch = self
        batch.body = content.body
        return batch
    }
}
