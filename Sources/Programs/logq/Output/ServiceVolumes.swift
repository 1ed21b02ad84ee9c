import APIClient
import LogModel
import LogqLines
import LokiAPI
import PlainSearch

/// The services with logs in a time range, the largest first.
struct ServiceVolumes {
    static let limitMax = 1000

    /// The names of all stream labels.
    let labels: [String]
    /// The one that names a service.
    let label: String
    let services: [(name: String, bytes: Double)]
    let warnings: [String]

    init(in range: TimeRange, limit: Int = limitMax, client: LokiClient) throws {
        labels = try client.labels(start: range.start, end: range.end)
        let label = PlainSearch.serviceLabel(among: labels)
        let volumes = try client.volume(
            "{\(label)=~\".+\"}", in: range, limit: limit,
            targetLabels: [label])
        self.label = label
        services = volumes.samples.map { ($0.labels[label] ?? "", $0.value) }
        warnings = volumes.warnings
    }
}
