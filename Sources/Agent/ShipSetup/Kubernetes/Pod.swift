import LogModel
import LogParsing
import LogShipping

/// A pod as Prometheus' service discovery describes it.
struct Pod: Equatable, Sendable {
    /// The name of its log directory: `NAMESPACE_NAME_UID`.
    var directory: String
    /// `__meta_kubernetes_*` of the pod.
    var labels: Fields
    /// Those of each container, once for each of its ports.
    var containers: [Fields]

    static let namespace = "__meta_kubernetes_namespace"
    static let name = "__meta_kubernetes_pod_name"
    static let uid = "__meta_kubernetes_pod_uid"
    static let node = "__meta_kubernetes_pod_node_name"
    static let container = "__meta_kubernetes_pod_container_name"

    /// All that a directory's name tells; nil if it is not a pod's.
    init?(directory: String, containers: [String], node: String?) {
        let parts = directory.split(separator: "_").map(String.init)
        guard parts.count == 3 else { return nil }
        self.directory = directory
        labels = Fields([(Self.namespace, parts[0]), (Self.name, parts[1]), (Self.uid, parts[2]), (Self.node, node ?? "")])
        self.containers = containers.map { Fields([(Self.container, $0)]) }
    }

    /// From an object of the API.
    init?(_ object: JSONValue) {
        let (metadata, spec, status) = (object["metadata"], object["spec"], object["status"])
        guard let namespace = metadata?["namespace"]?.string, let name = metadata?["name"]?.string, let uid = metadata?["uid"]?.string
        else { return nil }
        // The API has only a mirror of a static pod, with another UID.
        let mirror = metadata?["annotations"]?["kubernetes.io/config.mirror"] ?? metadata?["annotations"]?["kubernetes.io/config.hash"]
        directory = "\(namespace)_\(name)_\(mirror?.string ?? uid)"
        let owner = metadata?["ownerReferences"]?.array?.first { $0["controller"] == .boolean(true) }
        let ready = status?["conditions"]?.array?.first { $0["type"]?.string == "Ready" }?["status"]?.string?.lowercased() ?? "unknown"
        labels = Self.fields([
            ("name", .text(name)), ("uid", .text(uid)), ("node_name", spec?["nodeName"]), ("ip", status?["podIP"]),
            ("host_ip", status?["hostIP"]),
            ("phase", status?["phase"]), ("ready", .text(ready)), ("controller_kind", owner?["kind"]), ("controller_name", owner?["name"]),
        ])
        labels.set(Self.namespace, namespace)
        for kind in ["label", "annotation"] {
            for (key, value) in metadata?[kind + "s"]?.object ?? [] {
                labels.set(LabelName.sanitized("__meta_kubernetes_pod_\(kind)_\(key)"), value.string ?? "")
                labels.set(LabelName.sanitized("__meta_kubernetes_pod_\(kind)present_\(key)"), "true")
            }
        }
        containers = [("containers", "container"), ("initContainers", "initContainer"), ("ephemeralContainers", "ephemeralContainer")]
            .flatMap {
                list, kind in
                (spec?[list]?.array ?? []).flatMap { container in
                    let state = status?[kind + "Statuses"]?.array?.first { $0["name"] == container["name"] }
                    let ports = container["ports"]?.array ?? []
                    return (ports.isEmpty ? [JSONValue.members([])] : ports).map { port in
                        Self.fields([
                            ("container_name", container["name"]), ("container_image", container["image"]),
                            ("container_id", state?["containerID"]),
                            ("container_init", .boolean(kind == "initContainer")), ("container_port_name", port["name"]),
                            ("container_port_number", port["containerPort"]), ("container_port_protocol", port["protocol"]),
                        ])
                    }
                }
            }
    }

    private static func fields(_ values: [(String, JSONValue?)]) -> Fields {
        Fields(values.compactMap { name, value in value.map { ("__meta_kubernetes_pod_" + name, $0.string ?? $0.text) } })
    }

    /// From ``saved``.
    init?(saved: JSONValue) {
        func fields(_ value: JSONValue) -> Fields { Fields((value.object ?? []).map { ($0.name, $0.value.string ?? "") }) }
        guard let directory = saved["directory"]?.string, let labels = saved["labels"], let list = saved["containers"]?.array else {
            return nil
        }
        (self.directory, self.labels, containers) = (directory, fields(labels), list.map(fields))
    }

    var saved: JSONValue {
        func object(_ fields: Fields) -> JSONValue { .members((0..<fields.count).map { (fields.name($0), .text(fields.value($0))) }) }
        return .members([("directory", .text(directory)), ("labels", object(labels)), ("containers", .array(containers.map(object)))])
    }
}
