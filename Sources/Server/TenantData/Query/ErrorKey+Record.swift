import LogCatalog
import LogEngine
import LogModel
import ServerSupport

/// How the catalog's records name a group of errors.
extension ErrorKey {
    init(stored json: JSONValue) throws(FormatError) {
        guard let service = json["service"]?.string, let fingerprint = json["fingerprint"]?.string
        else { throw FormatError(.invalid("a member is missing"), at: 0) }
        self.init(
            service: service, fingerprint: fingerprint, variant: json["variant"]?.string ?? "")
    }

    var recordID: String {
        let serviceHash = Hex.text(Array(SecretHash.sha256(Array(service.utf8)).prefix(8)))
        return fingerprint + variant + "-" + serviceHash
    }

    /// The first members of a record of version 1.
    var storedMembers: LogCatalog.JSONMembers {
        var json = LogCatalog.JSONMembers()
        json.set("v", 1)
        json.set("service", .text(service))
        json.set("fingerprint", .text(fingerprint))
        if !variant.isEmpty { json.set("variant", .text(variant)) }
        return json
    }
}
