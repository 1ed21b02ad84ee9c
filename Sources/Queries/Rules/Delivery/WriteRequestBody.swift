import LogModel
import LokiAPI

/// A request of Prometheus' remote write, version 0.1.0: snappy over `prometheus.WriteRequest`.
///
///     timeseries = 1 { labels = 1 { name = 1, value = 2 }, samples = 2 { value = 1 (double), timestamp = 2 (ms) } }
public enum WriteRequestBody {
    public static let headers: [(name: String, value: String)] = [
        ("Content-Encoding", "snappy"), ("Content-Type", "application/x-protobuf"), ("X-Prometheus-Remote-Write-Version", "0.1.0"),
    ]

    public static func snappy(_ samples: [RecordedSample]) -> [UInt8] { Snappy.encode(protobuf(samples)) }

    static func protobuf(_ samples: [RecordedSample]) -> [UInt8] {
        var out: [UInt8] = []
        for sample in samples {
            var series: [UInt8] = []
            for label in sample.labels.pairs {
                var pair: [UInt8] = []
                append(Array(label.name.utf8), field: 1, to: &pair)
                append(Array(label.value.utf8), field: 2, to: &pair)
                append(pair, field: 1, to: &series)
            }
            // Field 1, eight bytes.
            var point: [UInt8] = [1 << 3 | 1]
            point.append(uint64: sample.bits)
            point.append(2 << 3)
            point.append(varint: UInt64(bitPattern: sample.time / 1_000_000))
            append(point, field: 2, to: &series)
            append(series, field: 1, to: &out)
        }
        return out
    }

    private static func append(_ bytes: [UInt8], field: UInt8, to out: inout [UInt8]) {
        out.append(field << 3 | 2)
        out.append(counted: bytes)
    }
}
