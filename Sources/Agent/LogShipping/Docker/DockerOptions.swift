import HTTPTransport
import LogModel
import LogParsing

/// The containers of a Docker daemon.
package struct DockerOptions: SourceType {
    var host = "unix:///var/run/docker.sock"
    var tls = TLSOptions()
    var filters: [String: [String]] = [:]
    var refreshSeconds = 5.0
    var positionsFrom: String?
    var relabeling = RelabelConfigs()

    package init() {}

    package static let type = "docker"
    package static let meaning = "Container logs through the Docker Engine API, with any logging driver that `docker logs` can read."
    package static let settings: [Setting<DockerOptions>] =
        [
            Setting("host", .text, \.host, "`unix://PATH`, or `tcp://`, `http://` or `https://` with a host and port."),
            Setting("tls", TargetOptions.tls, \.tls),
            Setting("filters", as: "list of `name` and `values`", "Only these containers, as in `docker ps --filter`.") {
                (section, options) throws(ConfigError) in
                for filter in try section.sections("filters") {
                    let name = try filter.required("name")
                    guard let values = try filter.strings("values"), !values.isEmpty else { throw filter.error("values", "is missing") }
                    options.filters[name, default: []] += values
                    try filter.finish()
                }
            },
            Setting(
                "refresh_interval", .seconds, \.refreshSeconds, "Interval for listing containers. A start event also causes a listing."),
            Setting("positions_from", .text, \.positionsFrom, "Promtail's `positions.yaml`: the first start continues from it."),
        ]
        + RelabelConfigs.settings(
            "Prometheus' `__meta_docker_*`, and `__meta_docker_container_log_stream`",
            builtin: "the labels `container`, `stream`, `compose_project` and `compose_service`"
        ).map { $0.at(\.relabeling) }

    package mutating func check(_ section: Section) throws(ConfigError) {
        guard ["unix://", "tcp://", "http://", "https://"].contains(where: host.hasPrefix) else {
            throw section.error("host", "must be a unix://, tcp://, http:// or https:// URL, not `\(host)`")
        }
        refreshSeconds = max(0.05, refreshSeconds)
    }

    /// `logship test` and `logship once` read a container's `json-file` log.
    package var format: FormatOptions {
        var options = FormatOptions()
        options.format = .docker
        return options
    }

    package var hasOwnTimes: Bool { true }
    package var summary: String { "containers of \(host)" }

    package func backfillLabeler(_ flow: SourceFlow) -> BackfillLabeler {
        { [labels = flow.baseLabels] _ in
            BackfillLabels(labels, builtin: ["container", "compose_project", "compose_service"], relabeling: relabeling)
        }
    }

    package func open(_ place: SourcePlace) throws -> any Source { try DockerSource(self, place) }
}
