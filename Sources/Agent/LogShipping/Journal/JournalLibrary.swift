import Glibc
import LogModel

/// The system's library for the journal, libsystemd, found when it is needed: machines without systemd need no such file.
final class JournalLibrary: @unchecked Sendable {
    // Sendable: functions that never change.
    typealias Journal = OpaquePointer
    let open: @convention(c) (UnsafeMutablePointer<Journal?>, Int32) -> Int32
    let openDirectory: @convention(c) (UnsafeMutablePointer<Journal?>, UnsafePointer<CChar>, Int32) -> Int32
    let close: @convention(c) (Journal) -> Void
    let addMatch: @convention(c) (Journal, UnsafeRawPointer, Int) -> Int32
    let seekHead: @convention(c) (Journal) -> Int32
    let seekTime: @convention(c) (Journal, UInt64) -> Int32
    let seekCursor: @convention(c) (Journal, UnsafePointer<CChar>) -> Int32
    let testCursor: @convention(c) (Journal, UnsafePointer<CChar>) -> Int32
    let next: @convention(c) (Journal) -> Int32
    let time: @convention(c) (Journal, UnsafeMutablePointer<UInt64>) -> Int32
    let cursor: @convention(c) (Journal, UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>) -> Int32
    let restartData: @convention(c) (Journal) -> Void
    let enumerateData: @convention(c) (Journal, UnsafeMutablePointer<UnsafeRawPointer?>, UnsafeMutablePointer<Int>) -> Int32
    let setThreshold: @convention(c) (Journal, Int) -> Int32
    let wait: @convention(c) (Journal, UInt64) -> Int32

    /// - Throws: ``ConfigError`` where the library is not there.
    init() throws(ConfigError) {
        guard let handle = dlopen("libsystemd.so.0", RTLD_NOW) else {
            throw ConfigError("cannot load libsystemd.so.0, which the journal source needs: install it (Debian: libsystemd0)")
        }
        func find<Function>(_ name: String, as type: Function.Type) throws(ConfigError) -> Function {
            guard let symbol = dlsym(handle, "sd_journal_\(name)") else { throw ConfigError("libsystemd has no sd_journal_\(name)") }
            // A pointer to a function of C, as the header declares it (man 3 sd-journal).
            return unsafeBitCast(symbol, to: type)
        }
        open = try find("open", as: (@convention(c) (UnsafeMutablePointer<Journal?>, Int32) -> Int32).self)
        openDirectory = try find(
            "open_directory", as: (@convention(c) (UnsafeMutablePointer<Journal?>, UnsafePointer<CChar>, Int32) -> Int32).self)
        close = try find("close", as: (@convention(c) (Journal) -> Void).self)
        addMatch = try find("add_match", as: (@convention(c) (Journal, UnsafeRawPointer, Int) -> Int32).self)
        seekHead = try find("seek_head", as: (@convention(c) (Journal) -> Int32).self)
        seekTime = try find("seek_realtime_usec", as: (@convention(c) (Journal, UInt64) -> Int32).self)
        seekCursor = try find("seek_cursor", as: (@convention(c) (Journal, UnsafePointer<CChar>) -> Int32).self)
        testCursor = try find("test_cursor", as: (@convention(c) (Journal, UnsafePointer<CChar>) -> Int32).self)
        next = try find("next", as: (@convention(c) (Journal) -> Int32).self)
        time = try find("get_realtime_usec", as: (@convention(c) (Journal, UnsafeMutablePointer<UInt64>) -> Int32).self)
        cursor = try find("get_cursor", as: (@convention(c) (Journal, UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>) -> Int32).self)
        restartData = try find("restart_data", as: (@convention(c) (Journal) -> Void).self)
        enumerateData = try find(
            "enumerate_data",
            as: (@convention(c) (Journal, UnsafeMutablePointer<UnsafeRawPointer?>, UnsafeMutablePointer<Int>) -> Int32).self)
        setThreshold = try find("set_data_threshold", as: (@convention(c) (Journal, Int) -> Int32).self)
        wait = try find("wait", as: (@convention(c) (Journal, UInt64) -> Int32).self)
    }
}
