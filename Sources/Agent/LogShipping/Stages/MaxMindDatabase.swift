import CMaxMind

/// A database of IP addresses, read with libmaxminddb.
final class MaxMindDatabase: @unchecked Sendable {
    // Sendable: the library does not change a database after opening it.
    struct Failure: Error, CustomStringConvertible {
        var status: Int32
        var description: String { String(cString: MMDB_strerror(status)) }
    }

    private let database: UnsafeMutablePointer<MMDB_s>

    init(_ bytes: [UInt8]) throws(Failure) {
        let database = UnsafeMutablePointer<MMDB_s>.allocate(capacity: 1)
        let status = shim_mmdb_open(bytes, bytes.count, database)
        guard status == MMDB_SUCCESS else {
            database.deallocate()
            throw Failure(status: status)
        }
        self.database = database
    }

    deinit {
        MMDB_close(database)
        database.deallocate()
    }

    /// Returns the string or number at each path of map keys in the record of an address, or nil if it has no record.
    func values(of address: String, at paths: [[String]]) throws(Failure) -> [String?]? {
        defer { withExtendedLifetime(self) {} }
        var result = MMDB_lookup_result_s()
        let status = shim_mmdb_find(database, address, &result)
        guard status == MMDB_SUCCESS else { throw Failure(status: status) }
        guard result.found_entry else { return nil }
        return try paths.map { (path) throws(Failure) in try text(in: result.entry, at: path[...]) }
    }

    /// In an array, the path continues in the last element. The recursion ends because the record was validated.
    private func text(in entry: MMDB_entry_s, at path: ArraySlice<String>) throws(Failure) -> String? {
        guard let key = path.first else { return nil }
        var value = shim_mmdb_value()
        let status = shim_mmdb_get(entry, key, &value)
        if status == MMDB_LOOKUP_PATH_DOES_NOT_MATCH_DATA_ERROR { return nil }
        guard status == MMDB_SUCCESS else { throw Failure(status: status) }
        switch value.type {
        case MMDB_DATA_TYPE_MAP: return try text(in: value.entry, at: path.dropFirst())
        case MMDB_DATA_TYPE_ARRAY: return try text(in: value.entry, at: ["-1"] + path.dropFirst())
        case MMDB_DATA_TYPE_UTF8_STRING:
            return String(decoding: UnsafeRawBufferPointer(start: value.text, count: value.text_count), as: UTF8.self)
        case MMDB_DATA_TYPE_DOUBLE: return Int(exactly: value.real).map { "\($0)" } ?? "\(value.real)"
        case MMDB_DATA_TYPE_UINT64: return "\(value.integer)"
        default: return nil
        }
    }
}
