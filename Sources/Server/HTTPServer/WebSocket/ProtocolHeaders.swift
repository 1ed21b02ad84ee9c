import HTTPTypes
import LogModel

/// Headers of a websocket that a page opens.
///
/// A browser lets a page name protocols there and nothing else, so what would be headers travels as the name of one: `sigyn.head.` and
/// base64url of lines `name: value`. Beside it stands ``spoken``, which the answer has to name, else the browser hangs up.
public enum ProtocolHeaders {
    static let spoken = "sigyn.tail"
    private static let prefix = "sigyn.head."
    private static let names: [HTTPField.Name] = [
        .authorization, HTTPField.Name("X-Scope-OrgID")!, HTTPField.Name("X-Loki-Response-Encoding-Flags")!, parameters,
    ]
    /// The parameters of a tail, so that its query is in no access log.
    public static let parameters = HTTPField.Name("X-Sigyn-Parameters")!

    /// Adds the headers that are named so. What the request itself says stays: a proxy in front may have said it.
    static func unpack(into headers: inout HTTPFields) {
        guard headers[.upgrade] != nil, let offered = headers[.secWebSocketProtocol] else { return }
        for item in offered.split(separator: ",") {
            let name = item.drop { $0 == " " }.prefix { $0 != " " }
            guard name.hasPrefix(prefix), let text = decoded(name.dropFirst(prefix.count)) else { continue }
            for line in text.split(separator: "\n") {
                guard let colon = line.firstIndex(of: ":"), let name = HTTPField.Name(String(line[..<colon])),
                    names.contains(name), headers[name] == nil
                else { continue }
                headers[name] = String(line[line.index(after: colon)...].drop { $0 == " " })
            }
        }
    }

    private static func decoded(_ text: Substring) -> String? {
        Base64.decoded(text.utf8).flatMap { String(validating: $0, as: UTF8.self) }
    }
}
