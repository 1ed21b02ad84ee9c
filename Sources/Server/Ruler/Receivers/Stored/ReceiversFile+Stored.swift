import HTTPTransport
import LogModel
import ServerConfig

/// The restrictions on an entry that comes from the API. Its author may have no access to the host,
/// so it must not reach the server's files or use its AWS identity outside of AWS.
extension ReceiversFile {
    private static let nameLengthMax = 64
    private static let timeoutSecondsMax = 60.0

    /// Parses one entry, which is a JSON object with the keys of the file.
    static func stored(_ entry: JSONValue, in section: Section) throws(ConfigError) -> Receiver {
        let node = try ConfigNode(parsing: entry.text, file: "", example: "{}", hasSecrets: true)
        // First, because the parser opens the files that it finds.
        try rejectFiles(in: node)
        try checkName(node["name"]?.string ?? "")
        var receiver = try ReceiversFile(name: "", allowsFiles: false).receiver(node, "", section)
        receiver.isStored = true
        let url = try receiver.url.read()
        try checkURL(url, isMail: receiver.kind.isMail)
        if case .signatureV4(let service, let region, _) = receiver.authorization {
            try checkSigned(node, in: section, url: url, service: service, region: region)
        }
        // It would select another site at the same address, and send the kept secrets there.
        if receiver.headers["host"] != nil {
            throw ConfigError("invalid header Host: only ruler.receivers_file can set it")
        }
        if node["routing_key"]?.string?.contains(where: { $0 == "/" || $0.isWhitespace }) == true {
            throw ConfigError(
                "invalid routing_key: expected the integration key, not a URL or spaces")
        }
        if receiver.hasEmptyTenants {
            throw ConfigError("invalid tenants: list some, or remove the key to serve all")
        }
        if receiver.timeoutSeconds > timeoutSecondsMax {
            throw ConfigError("invalid timeout: expected at most 1m")
        }
        return receiver
    }

    private static func rejectFiles(in node: ConfigNode) throws(ConfigError) {
        let mappings = [node, node["basic_auth"], node["tls"], node["sigv4"]].compactMap(\.self)
        for mapping in mappings where mapping.isMapping {
            for (key, _) in try mapping.entries(expected: "a mapping") {
                let key = try key.text()
                guard key.hasSuffix("_file") || key == "profile" else { continue }
                throw ConfigError(
                    "cannot name a file or an AWS profile of the server: "
                        + "give the value itself, or use ruler.receivers_file")
            }
        }
    }

    /// A name is part of URLs, and of the path of a queue.
    private static func checkName(_ name: String) throws(ConfigError) {
        let punctuation = "-_."
        let isValid = name.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || punctuation.contains($0))
        }
        guard isValid, name.count <= nameLengthMax, !punctuation.contains(name.first ?? ".") else {
            throw ConfigError(
                "invalid name: expected up to \(nameLengthMax) letters, digits, -, _ and ., "
                    + "beginning with a letter or digit")
        }
    }

    private static func checkURL(_ url: String, isMail: Bool) throws(ConfigError) {
        let parts = ReceiverURL(url)
        let isPrintable = url.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
        guard isMail || parts.isHTTP, !parts.host.isEmpty, isPrintable else {
            let schemes = isMail ? "smtp:// or smtps://" : "http:// or https://"
            throw ConfigError(
                "invalid url: expected \(schemes) and a host, in ASCII without spaces")
        }
        if url.contains(Secret.mask) {
            throw ConfigError("invalid url: expected the real one, not its masked form")
        }
    }

    private static func checkSigned(
        _ node: ConfigNode, in section: Section, url: String, service: String, region: String
    ) throws(ConfigError) {
        let isTopic = section == .sns && node["url"] == nil && node["sigv4"] == nil
        let isWorkspace =
            section == .remoteWrite && service == "aps"
            && url.hasPrefix("https://aps-workspaces.\(region).amazonaws.com/")
        let isPlain = node["tls"] == nil && node["headers"] == nil
        guard isTopic || isWorkspace, isPlain, isRegion(region) else {
            throw ConfigError(
                "cannot sign this receiver's requests with the server's AWS identity: expected "
                    + "an SNS topic or Amazon Managed Prometheus at its standard address, "
                    + "without tls or headers; otherwise use ruler.receivers_file")
        }
    }

    /// Other names under amazonaws.com, such as `s3-eu-west-1`, lead to customers' hosts.
    private static func isRegion(_ text: String) -> Bool {
        let parts = text.split(separator: "-")
        guard parts.count >= 3, let number = parts.last else { return false }
        return number.allSatisfy(\.isNumber) && parts.dropLast().joined().allSatisfy(\.isLetter)
    }
}
