import HTTPTransport
import LogModel
import LogParsing
import LogShipping

/// The containers of this node's pods.
struct KubernetesOptions: SourceType {
    var files = FileOptions()
    var podsDirectory = "/var/log/pods"
    var node: String?
    var apiServer: String?
    var tokenFile: String?
    var tls = TLSOptions()
    var namespaces: [String] = []
    var labelSelector: String?
    var fieldSelector: String?
    var metadataWaitSeconds = 30.0
    var shipsUnknownPods = false

    init() { (files.format.format, files.labelsPods, files.hasShortLivedFiles) = (.cri, false, true) }

    static let serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount"
    static let type = "kubernetes"
    static let meaning = "The log files of this node's pods, with labels from the Kubernetes API."
    static let settings: [Setting<KubernetesOptions>] =
        [
            Setting("pods_dir", .text, \.podsDirectory, "The kubelet's log directory. A rule may set another `__path__`."),
            Setting("node", .text, \.node, "This node's name. The default is `NODE_NAME`, else `HOSTNAME`."),
            Setting(
                "api_server", .text, \.apiServer, "The API server's URL. The default is the cluster's, with the pod's service account."),
            Setting("bearer_token_file", .text, \.tokenFile, "Read for every request, so the token can rotate."),
            Setting("tls", TargetOptions.tls, \.tls),
            Setting("namespaces", .texts, \.namespaces, "Only pods in these namespaces."),
            Setting("label_selector", .text, \.labelSelector, "Only pods with these labels, such as `team=shop`."),
            Setting("field_selector", .text, \.fieldSelector, "Only pods with these fields."),
            Setting(
                "metadata_wait", .seconds, \.metadataWaitSeconds,
                "Maximum wait for the API to describe a pod. Then it is shipped with the namespace, name and container in its path."),
            Setting(
                "ship_unknown_pods", .flag, \.shipsUnknownPods,
                "Ships such a pod even if selectors, rules or stages might have excluded or masked it. Otherwise it keeps waiting."),
        ]
        + RelabelConfigs.settings(
            "Prometheus' `__meta_kubernetes_*` for the role `pod`", builtin: "the labels `namespace`, `pod` and `container`"
        )
        .map { $0.at(\.files.relabeling) } + FileOptions.following.map { $0.at(\.files) }

    mutating func check(_ section: Section) throws(ConfigError) {
        files.pollSeconds = max(0.01, files.pollSeconds)
        node = node ?? section.variable("NODE_NAME") ?? section.variable("HOSTNAME")
        if let apiServer {
            self.apiServer =
                (apiServer.contains("://") ? "" : "https://") + (apiServer.hasSuffix("/") ? String(apiServer.dropLast()) : apiServer)
        } else if let host = section.variable("KUBERNETES_SERVICE_HOST") {
            apiServer = "https://\(host.contains(":") ? "[\(host)]" : host):\(section.variable("KUBERNETES_SERVICE_PORT") ?? "443")"
            tokenFile = tokenFile ?? Self.serviceAccount + "/token"
            tls.caFile = tls.caFile ?? Self.serviceAccount + "/ca.crt"
        }
        if apiServer != nil && node == nil { throw section.error("node", "is missing: set it, or NODE_NAME, to the pod's spec.nodeName") }
    }

    var format: FormatOptions { files.format }
    var summary: String { "pods of node \(node ?? "-") in \(podsDirectory), \(apiServer.map { "API server " + $0 } ?? "no API server")" }

    func open(_ place: SourcePlace) throws -> any Source { try FileSource(files, place, discovery: try PodDiscovery(self, place)) }
}
