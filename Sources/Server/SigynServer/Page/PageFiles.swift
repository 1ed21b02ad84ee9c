import HTTPServer
import LogModel
import ServerSupport
import Synchronization
import WebPage

/// The files of the page for browsers: as the program carries them or, while somebody works on them, as they lie in a folder.
struct PageFiles: Sendable {
    struct File: Sendable {
        let type: String
        let bytes: [UInt8]
        /// The same by gzip: packed once, as small as it gets.
        let packed: [UInt8]
        /// Changes with the bytes: the browser asks with it whether what it has is still right.
        let tag: String

        /// Nil: no page is made of files that end so.
        init?(name: String, bytes: [UInt8]) {
            let ending = name.split(separator: ".", omittingEmptySubsequences: false).last.map(String.init) ?? ""
            guard let type = Self.types[ending], let packed = try? Compression(level: 9).pack(bytes, isLast: true) else { return nil }
            self.type = type
            self.bytes = bytes
            self.packed = packed
            // FNV-1a, 64 bits.
            let hash = bytes.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
            // Weak: packed or not, it is the same file.
            tag = "W/\"" + String(hash, radix: 16) + "\""
        }

        private static let types = [
            "html": "text/html; charset=utf-8", "css": "text/css; charset=utf-8", "js": "text/javascript; charset=utf-8",
            "svg": "image/svg+xml", "json": "application/json", "md": "text/markdown; charset=utf-8",
        ]
    }

    private let folder: String?

    /// - Parameter folder: files are read from there, anew for each request.
    init(folder: String? = nil) {
        self.folder = folder
    }

    /// Nil where there is none of this name.
    func file(_ name: String) async -> File? {
        guard let folder else { return Self.carried(name) }
        // A name comes from outside: it must not lead out of the folder.
        let parts = name.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
        guard parts.allSatisfy({ !$0.isEmpty && $0.first != UInt8(ascii: ".") && !$0.contains(0) }) else { return nil }
        let read = await Blocking.run { () throws(ConfigError) in try WatchedFiles.read(folder + "/" + name) }
        // The manual is not in that folder.
        let isElsewhere = name.hasSuffix(".md")
        guard case .success(let bytes) = read else { return isElsewhere ? Self.carried(name) : nil }
        return File(name: name, bytes: bytes)
    }

    private static let compressed = Mutex<[String: File]>([:])

    /// Each file is compressed on its first use: the first view needs few of them.
    private static func carried(_ name: String) -> File? {
        if let file = compressed.withLock({ $0[name] }) { return file }
        guard let bytes = embedded[name], let file = File(name: name, bytes: bytes) else { return nil }
        compressed.withLock { $0[name] = file }
        return file
    }

    /// Includes the rule files, which are not served.
    static let embedded: [String: [UInt8]] = {
        var files: [String: [UInt8]] = [:]
        var index = 0
        while true {
            let file = web_page_file_at(index)
            guard let name = file.name.map({ String(cString: $0) }) else { return files }
            files[name] = Array(UnsafeBufferPointer(start: file.bytes, count: file.count))
            index += 1
        }
    }()
}
