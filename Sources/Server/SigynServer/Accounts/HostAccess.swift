import Documents
import LogCatalog
import LogModel
import ObjectStores
import ServerConfig
import ServerSupport
import StoreAdmin

/// What a command on the server's host can do about access, while servers run or not. Being able
/// to write the catalog is its authorization. All calls block.
public struct HostAccess {
    private let config: Config
    private let clock: WallClock

    public init(_ config: Config, clock: WallClock = .system) {
        self.config = config
        self.clock = clock
    }

    /// The URL at which this machine reaches the server.
    public var serverURL: String {
        var authority = config.server.listen
        if let address = ListenAddress(authority), ["", "0.0.0.0", "::"].contains(address.host) {
            authority = "127.0.0.1:\(address.port)"
        }
        return (config.tls.isOn ? "https://" : "http://") + authority
    }

    /// `ruler.external_url`, unless a data source shows that it is Grafana's, as for notifications.
    public var publicURL: String? {
        let ruler = config.ruler
        return ruler.externalURL.isEmpty || !ruler.datasourceUID.isEmpty ? nil : ruler.externalBase
    }

    /// Whether the server requires credentials.
    public func isClosed() throws -> Bool { try config.requiresAccounts || isSetUp() }

    /// Whether the server has a source of credentials.
    public func isSetUp() throws -> Bool {
        if config.hasAuthentication || AccessRecords.isDirectoryMarked(config) { return true }
        guard config.catalog.store.isEmpty else {
            return AccessRecords.isClosed(try StoreAdmin(config).records())
        }
        let path = config.storage.directory + "/catalog.sqlite"
        guard SystemDisk().exists(path) else { return false }
        return AccessRecords.isClosed(try SQLiteCatalog.readRules(path: path))
    }

    /// Stores a new setup link in place of the last one, and returns its secret.
    public func newSetupSecret() throws -> Secret {
        try store(IssuedSecret.link.generate(), .setup)
    }

    /// Stores an administrator's session of one hour that belongs to no user, and returns its
    /// secret. A single node sees it when it next verifies a link.
    public func newHostSession() throws -> Secret {
        try store(IssuedSecret.session.generate(), .host)
    }

    private func store(_ secret: Secret, _ purpose: Session.Purpose) throws -> Secret {
        let session = Session(purpose, secret: secret, of: nil, now: clock.now())
        let key = CatalogRecord.Key(.session, tenant: "", id: session.key.id)
        try StoreAdmin.store(CatalogRecord(key: key, body: session.stored), in: config)
        return secret
    }

    /// Returns the URL of a new setup link.
    public func newSetupLink(at base: String) throws -> String {
        base + (base.hasSuffix("/") ? "" : "/") + IssuedSecret.fragment(try newSetupSecret())
    }
}
