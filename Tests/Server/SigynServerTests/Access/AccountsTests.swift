import Documents
import LogCatalog
import LogModel
import Logging
import ServerConfig
import TenantData
import TestSupport
import Testing

@testable import SigynServer

@Suite struct AccountsTests {
    private let folder = TemporaryFolder()

    private func accounts(at now: Timestamp, with records: [CatalogRecord] = []) throws -> Accounts
    {
        var config = Config()
        config.storage.directory = folder.path
        var change = RuleChange()
        change.records = RecordChange(putting: records)
        try SQLiteCatalog(directory: folder.path).commit(change).get()
        let documents = DocumentStore(directory: folder.path, shared: nil)
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let accounts = Accounts(config, documents: documents, clock: WallClock { now }, log: log)
        try documents.reload()
        return accounts
    }

    @Test(arguments: [(Session.Purpose.setup, 1), (.invitation, 7), (.login, 30)])
    func `a session expires, and the next one removes it`(purpose: Session.Purpose, days: Int)
        async throws
    {
        let user = Credential(secret: .bcrypt("hash"), identity: .trusted)
        let secret = try await accounts(at: 0).startSession(purpose, of: user).revealed
        let end = Int64(days) * UTCDay.nanoseconds
        #expect(try accounts(at: end - 1).session(secret) != nil)
        let later = try accounts(at: end)
        #expect(later.session(secret) == nil)
        _ = try await later.startSession(.login, of: user)
        #expect(later.snapshot.sessions.count == 1)
    }

    @Test(arguments: ["{", "{}", #"{"hash":"","grant":{"rights":["admin"]}}"#])
    func `an unreadable credential admits nobody, and closes the server`(body: String) throws {
        let key = CatalogRecord.Key(.credential, tenant: "", id: "user/root")
        let snapshot = try accounts(at: 0, with: [CatalogRecord(key: key, body: body)]).snapshot
        #expect(snapshot.isClosed)
        #expect(snapshot.credentials.all.isEmpty)
        #expect(snapshot.accounts["root"]?.problem != nil)
    }

    @Test(arguments: [
        ("logq-ann@host", #""created_by":"ann""#, "", true),
        ("logq-ann@host", #""created_by":"ann","replaced":[]"#, "", false),
        ("logq-ann@host", #""created_by":"bob""#, "", false),
        ("logq-ann@host", #""created_by":"ann""#, #","disabled":true"#, false),
        ("logq-ann@host", #""created_by":"ann""#, #","expires":9"#, false),
        ("logq-cron", #""created_by":"ann""#, "", false),
    ])
    func `only the token of an earlier init gets its creator as owner, once`(
        name: String, token: String, user: String, getsOwner: Bool
    ) {
        let grant = #""grant":{"rights":["admin"],"tenants":["*"]}"#
        func key(_ id: String) -> CatalogRecord.Key { .init(.credential, tenant: "", id: id) }
        var state = RuleState()
        RecordChange(putting: [
            CatalogRecord(key: key("user/ann"), body: "{\(grant)\(user)}"),
            CatalogRecord(key: key("token/" + name), body: "{\(grant),\(token)}"),
        ]).apply(to: &state.records)
        let change = state.initTokenChange.records
        let owned = #"{\#(grant),\#(token),"owner":"ann"}"#
        #expect(change.sorted.map(\.body) == (getsOwner ? [owned] : []))
        change.apply(to: &state.records)
        #expect(state.initTokenChange.isEmpty)
    }

    @Test func `a token that this release has written gets no owner`() throws {
        let grant = try JSONValue(parsing: #"{"rights":["admin"],"tenants":["*"]}"#)
        let credential = StoredCredential(grant: grant, createdBy: "ann")
        var state = RuleState()
        for id in ["user/ann", "token/logq-ann@host"] {
            let key = CatalogRecord.Key(.credential, tenant: "", id: id)
            state.records[key] = CatalogRecord(key: key, body: credential.stored)
        }
        #expect(state.initTokenChange.isEmpty)
        // Nodes of 0.8.0 compute the revision from this text.
        let rights =
            #"{"hash":"","grant":\#(grant.text),"invited":false,"created":0,"created_by":""}"#
        #expect(credential.revision == String(IssuedSecret.digest(rights).prefix(16)))
    }
}
