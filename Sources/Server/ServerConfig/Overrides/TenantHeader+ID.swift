import ServerSupport

extension TenantHeader {
    /// Whether a restriction for this name can apply to a request. `*` is a valid ID, but likely meant as all tenants.
    public static func isPlainID(_ name: String) -> Bool {
        name != "*" && (try? tenants(name, authEnabled: true, severalAllowed: false)) == [name]
    }
}
