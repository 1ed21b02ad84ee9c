import CSQLite
import Glibc
import LogModel

/// One SQLite connection: text in, typed rows out, errors with the file and SQLite's words.
final class Connection: @unchecked Sendable {
    // Sendable: SQLiteCatalog uses it under its lock only.
    enum Value {
        case integer(Int64)
        case text(String)
    }

    struct Row {
        let statement: OpaquePointer

        func integer(_ column: Int32) -> Int64 { sqlite3_column_int64(statement, column) }

        func text(_ column: Int32) -> String {
            guard let text = sqlite3_column_text(statement, column) else { return "" }
            return String(cString: text)
        }

        var texts: [String] { (0..<sqlite3_column_count(statement)).map(text) }
    }

    private let handle: OpaquePointer
    let path: String

    convenience init(path: String, isReadOnly: Bool = false) throws(CatalogError) {
        // A crash before a new file is in WAL mode leaves a journal, which only a writer can roll back.
        let reading = access(path + "-journal", F_OK) == 0 ? SQLITE_OPEN_READWRITE : SQLITE_OPEN_READONLY
        try self.init(opening: path, mode: isReadOnly ? reading : SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, path: path)
    }

    /// Copies one state of a database into memory.
    convenience init(copying source: Connection) throws(CatalogError) {
        try self.init(opening: ":memory:", mode: SQLITE_OPEN_READWRITE, path: source.path)
        guard let backup = sqlite3_backup_init(handle, "main", source.handle, "main") else {
            throw CatalogError(.unavailable, "catalog \(path): \(String(cString: sqlite3_errmsg(handle)))")
        }
        let step = sqlite3_backup_step(backup, -1)
        try check(sqlite3_backup_finish(backup))
        if step != SQLITE_DONE { throw CatalogError(.unavailable, "catalog \(path): \(String(cString: sqlite3_errstr(step)))") }
    }

    private init(opening name: String, mode: Int32, path: String) throws(CatalogError) {
        var opened: OpaquePointer?
        let code = sqlite3_open_v2(name, &opened, mode | SQLITE_OPEN_NOMUTEX, nil)
        guard code == SQLITE_OK, let opened else {
            sqlite3_close(opened)
            throw CatalogError(.unavailable, "catalog \(path): \(String(cString: sqlite3_errstr(code)))")
        }
        handle = opened
        self.path = path
        let rowChecksum: @convention(c) (OpaquePointer?, Int32, UnsafeMutablePointer<OpaquePointer?>?) -> Void = { context, count, values in
            var checksum: UInt32 = 0
            for value in UnsafeBufferPointer(start: values, count: Int(count)) {
                guard let text = sqlite3_value_text(value) else { continue }
                // The terminating zero separates the columns.
                checksum = CRC32C.checksum(UnsafeRawBufferPointer(start: text, count: Int(sqlite3_value_bytes(value)) + 1), seed: checksum)
            }
            sqlite3_result_int64(context, Int64(checksum))
        }
        try check(sqlite3_create_function(handle, "row_checksum", -1, SQLITE_UTF8 | SQLITE_DETERMINISTIC, nil, rowChecksum, nil, nil))
    }

    deinit { sqlite3_close(handle) }

    func execute(_ sql: String) throws(CatalogError) {
        try check(sqlite3_exec(handle, sql, nil, nil, nil))
    }

    func run(_ sql: String, _ values: [Value]) throws(CatalogError) {
        try each(sql, values) { _ in }
    }

    func query(_ sql: String, _ row: (Row) -> Void) throws(CatalogError) {
        try each(sql, [], row)
    }

    /// First column of the first row; 0 when there is none.
    func number(_ sql: String) throws(CatalogError) -> Int {
        var result = 0
        try each(sql, []) { result = Int($0.integer(0)) }
        return result
    }

    func each(_ sql: String, _ values: [Value], _ body: (Row) -> Void) throws(CatalogError) {
        var prepared: OpaquePointer?
        try check(sqlite3_prepare_v2(handle, sql, -1, &prepared, nil))
        guard let statement = prepared else { return }
        defer { sqlite3_finalize(statement) }
        for (index, value) in values.enumerated() {
            switch value {
            case .integer(let number): try check(sqlite3_bind_int64(statement, Int32(index + 1), number))
            case .text(let text): try check(shim_sqlite_bind_text(statement, Int32(index + 1), text, Int32(text.utf8.count)))
            }
        }
        while true {
            switch sqlite3_step(statement) {
            case SQLITE_ROW: body(Row(statement: statement))
            case SQLITE_DONE: return
            case let code: try check(code)
            }
        }
    }

    private func check(_ code: Int32) throws(CatalogError) {
        if code == SQLITE_OK { return }
        let message = "catalog \(path): \(String(cString: sqlite3_errmsg(handle)))"
        // The statements are constant, so SQLITE_ERROR means that the schema is damaged.
        let isCorrupt = [SQLITE_CORRUPT, SQLITE_NOTADB, SQLITE_ERROR].contains(code & 0xFF)
        throw isCorrupt ? .needsRebuild(message) : CatalogError(.unavailable, message)
    }
}
