import LogModel
import LogParsing

/// The labels of a container's lines, from Prometheus' `__meta_docker_*` and a source's rules.
enum DockerLabels {
    /// Whether a rule names a network's label that the list of containers lacks.
    static func needsNetworks(_ configs: RelabelConfigs) -> Bool {
        let labels = configs.rules.flatMap(\.sourceLabels).filter { $0.hasPrefix("__meta_docker_network_label_") }
        return (labels + ["scope", "internal", "ingress", "label_x"].map { "__meta_docker_network_" + $0 }).contains(where: configs.uses)
    }

    static func name(of container: JSONValue) -> String { container["Names"]?[0]?.string ?? "" }

    /// Uses the first of the container's networks and ports that the rules keep; nil if there is none.
    static func labels(of container: JSONValue, stream: String, base: Fields, networks: [JSONValue], _ configs: RelabelConfigs) -> Fields? {
        var common = Fields()
        if configs.hasBuiltinLabels {
            common = Fields([("container", String(name(of: container).drop { $0 == "/" })), ("stream", stream)])
            for key in ["project", "service"] {
                common.set("compose_" + key, container["Labels"]?["com.docker.compose." + key]?.string ?? "")
            }
        }
        common.merge(base)
        add(
            [
                ("container_id", container["Id"]), ("container_name", container["Names"]?[0]), ("container_log_stream", .text(stream)),
                ("container_network_mode", container["HostConfig"]?["NetworkMode"]),
            ] + pairs("container_label_", container["Labels"]), to: &common)
        let joined = (container["NetworkSettings"]?["Networks"]?.object ?? []).sorted { $0.name < $1.name }
        let ports = (container["Ports"]?.array ?? []).filter { $0["Type"]?.string == "tcp" }
        for (name, settings) in joined.isEmpty ? [("", .members([]))] : joined {
            let network = networks.first { $0["Id"] == settings["NetworkID"] }
            for port in ports.isEmpty ? [.members([])] : ports {
                var labels = common
                labels.set("__address__", "\(settings["IPAddress"]?.string ?? ""):\(port["PrivatePort"]?.text ?? "80")")
                add(
                    [
                        ("network_name", .text(name)), ("network_id", settings["NetworkID"]), ("network_ip", settings["IPAddress"]),
                        ("network_scope", network?["Scope"]), ("network_internal", network?["Internal"]),
                        ("network_ingress", network?["Ingress"]),
                        ("port_private", port["PrivatePort"]), ("port_public", port["PublicPort"]), ("port_public_ip", port["IP"]),
                    ] + pairs("network_label_", network?["Labels"]), to: &labels)
                if let result = configs.apply(to: labels) { return result.withoutInternal }
            }
        }
        return nil
    }

    private static func pairs(_ prefix: String, _ object: JSONValue?) -> [(String, JSONValue?)] {
        (object?.object ?? []).map { (prefix + $0.name, $0.value) }
    }

    private static func add(_ values: [(String, JSONValue?)], to labels: inout Fields) {
        for case (let name, let value?) in values { labels.set(LabelName.sanitized("__meta_docker_" + name), value.string ?? value.text) }
    }
}
