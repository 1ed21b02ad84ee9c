import LogModel

/// What Kubernetes writes into the paths of containers' logs.
///
///     /var/log/pods/shop_web-7d4b9_0a1b2c3d-…/nginx/0.log               namespace shop, pod web-7d4b9, container nginx
///     /var/log/containers/web-7d4b9_shop_nginx-0123….log                the same
enum PodPath {
    static func labels(_ path: String) -> [Label] {
        let words = path.split(separator: "/")
        guard words.count >= 3 else { return [] }
        if let pods = words.lastIndex(of: "pods"), words.count - pods == 4 {
            let parts = words[pods + 1].split(separator: "_")
            guard parts.count == 3 else { return [] }
            return labels(parts[0], parts[1], words[pods + 2])
        }
        guard words[words.count - 2] == "containers", let file = words.last, file.hasSuffix(".log") else { return [] }
        let parts = file.dropLast(4).split(separator: "_")
        // The container's identifier has 64 digits.
        guard parts.count == 3, parts[2].count > 65, parts[2].dropLast(64).last == "-" else { return [] }
        return labels(parts[1], parts[0], parts[2].dropLast(65))
    }

    private static func labels(_ namespace: Substring, _ pod: Substring, _ container: Substring) -> [Label] {
        [Label("namespace", String(namespace)), Label("pod", String(pod)), Label("container", String(container))]
    }
}
