import LogModel

extension StorageError {
    /// Wraps an error of a lower layer, preserving whether a retry can help.
    public init(wrapping error: any Error) {
        switch error {
        case let error as StorageError: self = error
        case let error as CatalogError: self.init(error.kind == .unavailable ? .unavailable : .cannotOpen, error.message)
        default: self.init(.unavailable, "\(error)")
        }
    }

    /// Repeats `body` when its commit was based on a catalog state that another process has changed.
    public static func retryingConflicts(_ body: () throws(StorageError) -> Void) throws(StorageError) {
        for _ in 0..<10 {
            do throws(StorageError) { return try body() } catch {
                if error.message != CatalogError.changedConcurrently.message { throw error }
            }
        }
        try body()
    }
}

extension CatalogError {
    /// Runs storage code for a caller that throws catalog errors, preserving whether a retry can help.
    public static func wrapping<T>(_ body: () throws -> T) throws(CatalogError) -> T {
        do { return try body() } catch let error as CatalogError { throw error } catch let error as StorageError {
            throw CatalogError(error.kind == .unavailable ? .unavailable : .incompatible, error.message)
        } catch { throw CatalogError(.unavailable, "\(error)") }
    }
}
