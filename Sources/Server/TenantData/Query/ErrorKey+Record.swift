import LogEngine
import LogModel

/// How the catalog's records name a group of errors.
extension ErrorKey {
    var recordID: String {
        let serviceHash = Hex.text(Array(CryptoHash.sha256.digest(Array(service.utf8)).prefix(8)))
        return fingerprint + variant + "-" + serviceHash
    }
}
