import LogCatalog
import LogModel
import Logging
import LokiAPI

/// The saved searches and dashboards of all tenants. Changes must run in ``DocumentStore/change(_:)``.
public struct SavedSearchTable: Sendable {
    private let searches: DocumentTable<SavedSearch>
    private let dashboards: DocumentTable<SavedSearch>
    private let clock: WallClock

    public init(store: DocumentStore, clock: WallClock, log: Logger) {
        searches = DocumentTable(kind: .savedSearch, store: store, log: log)
        dashboards = DocumentTable(kind: .dashboard, store: store, log: log)
        self.clock = clock
    }

    private func table(_ view: SavedSearchView) -> DocumentTable<SavedSearch> {
        view.kind == .search ? searches : dashboards
    }

    /// Sorted by name.
    public func all(in view: SavedSearchView) -> [SavedSearch] {
        table(view).values(of: view.tenant).filter(view.shows)
            .sorted {
                ($0.name.lowercased(), $0.name, $0.policy) < (
                    $1.name.lowercased(), $1.name, $1.policy
                )
            }
    }

    /// The IDs of rows that are corrupt, or of a newer release.
    public func unreadable(in view: SavedSearchView) -> [String] {
        view.showsAll
            ? table(view).rows(of: view.tenant).filter { $0.value == nil }.keys.sorted() : []
    }

    /// Adds a search, or replaces the one whose ID is in `edits`, or else the one of its name.
    /// Blocks until that is durable.
    ///
    /// - Throws: ``APIError`` 409 if the body's `replaces` is not the `updated` of the one that
    ///   exists, or empty for none.
    public func set(
        _ body: [UInt8], author: String, in view: SavedSearchView
    ) throws(APIError) -> SavedSearch {
        let kind = view.kind
        guard body.count <= kind.bytesMax else {
            throw APIError(400, "a \(kind.noun) may have at most \(kind.bytesMax) bytes\n")
        }
        let json: JSONValue
        do { json = try JSONValue(parsing: body) } catch {
            throw APIError(400, "invalid \(kind.noun): expected JSON: \(error)\n")
        }
        let existing = table(view).rows(of: view.tenant)
        let search = try identified(json, author: author, among: existing, in: view)
        let expected = json["replaces"]
        let cause =
            expected?.string == ""
            ? "the name is taken: choose another" : "it has changed meanwhile: try again"
        let conflict = APIError(
            409, "cannot save the \(kind.noun) \(GoQuote.quoted(search.name)): \(cause)\n")
        if let expected, expected.string != existing[search.id]??.updatedText ?? "" {
            throw conflict
        }
        if !existing.keys.contains(search.id) {
            guard existing.count < kind.tenantCountMax else {
                throw APIError(
                    400,
                    "a tenant may have at most \(kind.tenantCountMax) \(kind.plural): delete some\n"
                )
            }
            guard
                view.showsAll
                    || existing.values.count(where: { $0?.policy == view.policy })
                        < kind.policyCountMax
            else {
                throw APIError(
                    400,
                    "a restricted credential may have at most \(kind.policyCountMax) \(kind.plural): delete some\n"
                )
            }
        }
        do throws(CatalogError) {
            try table(view).commit(
                [DocumentKey(view.tenant, search.id): search], isConditional: expected != nil)
        } catch {
            throw error.message == CatalogError.changedConcurrently.message
                ? conflict : APIError(503, error.message + "\n")
        }
        return search
    }

    private func identified(
        _ json: JSONValue, author: String, among existing: [String: SavedSearch?],
        in view: SavedSearchView
    ) throws(APIError) -> SavedSearch {
        let noun = view.kind.noun
        var replaced: SavedSearch?
        if let id = json["edits"]?.string {
            replaced = existing[id].flatMap { $0.map(view.mayChange) == true ? $0 : nil }
            if replaced == nil {
                throw APIError(404, "there is no \(noun) \(GoQuote.quoted(id))\n")
            }
        }
        var search = try SavedSearch(
            json, kind: view.kind, author: author, policy: replaced?.policy ?? view.policy,
            now: clock.now())
        let namesake = existing.values.compactMap(\.self)
            .filter { $0.name == search.name && $0.policy == search.policy }.map(\.id).min()
        if let replaced, replaced.name != search.name, namesake != nil {
            let name = GoQuote.quoted(search.name)
            throw APIError(
                409, "cannot save the \(noun) \(name): the name is taken: choose another\n")
        }
        // A row that cannot be read is replaced by saving its name again.
        search.id = replaced?.id ?? namesake ?? search.firstID { existing[$0]??.id == nil }
        if let earlier = existing[search.id] ?? nil {
            let creator = earlier.creator ?? earlier.author
            if creator != author && !creator.isEmpty { search.creator = creator }
        }
        return search
    }

    /// Blocks until that is durable.
    public func remove(_ id: String, in view: SavedSearchView) throws(APIError) {
        guard let row = table(view).rows(of: view.tenant)[id], row.map(view.shows) ?? view.showsAll
        else {
            throw APIError(404, "there is no \(view.kind.noun) \(GoQuote.quoted(id))\n")
        }
        if let search = row, !view.mayChange(search) {
            throw APIError(
                403,
                "cannot delete a \(view.kind.rawValue) that was not saved under the credential's restriction\n"
            )
        }
        do throws(CatalogError) {
            try table(view).commit([:], removing: [DocumentKey(view.tenant, id)])
        } catch {
            throw APIError(503, error.message + "\n")
        }
    }
}
