import Glibc
import Rules
import ServerSupport

/// Files of rules: `DIR/TENANT/FILE`, read again when they change. A file that is wrong keeps what it said before, and touches no other.
struct RuleFolder {
    struct Found: Sendable {
        var tenant: String
        /// The file's name with its ending.
        var namespace: String
        var path: String
        var groups: [RuleGroup]
    }

    private struct Stamp: Equatable {
        var inode: UInt64
        var size: Int
        var modified: Int
        var nanoseconds: Int
    }

    private struct File {
        var stamp: Stamp
        var found: Found
        var mistake: String?
    }

    private let folder: String
    private let authEnabled: Bool
    private var files: [String: File] = [:]

    init(_ folder: String, authEnabled: Bool) {
        self.folder = folder
        self.authEnabled = authEnabled
    }

    /// What is wrong now, by file.
    var mistakes: [String] { files.sorted { $0.key < $1.key }.compactMap(\.value.mistake) }

    /// Whether a file that is invalid now may have had the groups of this namespace.
    func isInvalid(tenant: String, namespace: String) -> Bool {
        files.values.contains { $0.mistake != nil && $0.found.tenant == tenant && $0.found.namespace == namespace }
    }

    var invalidFiles: [SelfAlertSources.InvalidFile] {
        files.values.compactMap { file in
            file.mistake.map { SelfAlertSources.InvalidFile(tenant: file.found.tenant, namespace: file.found.namespace, error: $0) }
        }
    }

    /// Looks at the folder; blocks on the disk.
    ///
    /// - Returns: all groups there are, with what is newly wrong; nil where nothing has changed.
    mutating func read() -> (found: [Found], mistakes: [String])? {
        var seen: Set<String> = []
        var isChanged = false
        var mistakes: [String] = []
        for (tenant, name, path) in paths() {
            guard let stamp = Self.stamp(path) else { continue }
            seen.insert(path)
            if files[path]?.stamp == stamp { continue }
            isChanged = true
            var file = File(
                stamp: stamp, found: files[path]?.found ?? Found(tenant: tenant, namespace: name, path: path, groups: []), mistake: nil)
            do {
                file.found.groups = try RuleGroupReader().file(try WatchedFiles.read(path)).groups
            } catch let mistake as RuleMistake {
                file.mistake = "\(path): \(mistake)"
            } catch { file.mistake = "\(error)" }
            if let mistake = file.mistake { mistakes.append(mistake) }
            files[path] = file
        }
        for path in files.keys where !seen.contains(path) {
            files[path] = nil
            isChanged = true
        }
        return isChanged ? (files.values.map(\.found), mistakes) : nil
    }

    /// Returns a warning for each unreadable directory and misplaced file. Blocks on the disk.
    func warnings() -> [String] {
        let loaded = Set(paths().map(\.path))
        let subdirectories = Self.entries(folder).map { folder + "/" + $0 }.filter(Self.isFolder)
        let expected = authEnabled ? folder + "/TENANT" : folder
        return ([folder] + subdirectories.sorted()).flatMap { directory -> [String] in
            guard access(directory + "/", R_OK | X_OK) == 0 else {
                let cause = String(cString: strerror(errno))
                return ["cannot load rule files from \(directory): \(cause)"]
            }
            let files = Self.entries(directory).filter(Self.isRules).map { directory + "/" + $0 }
            let ignored = files.filter { !loaded.contains($0) && !Self.isFolder($0) }
            return ignored.sorted().map { "the rule file \($0) is ignored: move it to \(expected)" }
        }
    }

    private func paths() -> [(tenant: String, name: String, path: String)] {
        var paths: [(String, String, String)] = []
        for name in Self.entries(folder) {
            let path = folder + "/" + name
            if Self.isFolder(path) {
                // Nobody can ask for the rules of what is no tenant.
                let isTenant = (try? TenantHeader.tenants(name, authEnabled: true, severalAllowed: false)) == [name]
                guard isTenant, authEnabled || name == TenantHeader.withoutAuthentication else { continue }
                for file in Self.entries(path) where Self.isRules(file) && !Self.isFolder(path + "/" + file) {
                    paths.append((name, file, path + "/" + file))
                }
            } else if !authEnabled, Self.isRules(name) {
                paths.append((TenantHeader.withoutAuthentication, name, path))
            }
        }
        return paths.sorted { $0.2 < $1.2 }
    }

    /// Tests of rules lie beside them; editors leave copies.
    private static func isRules(_ name: String) -> Bool {
        !name.hasSuffix("~") && !name.hasSuffix(".test.yaml") && !name.hasSuffix(".test.yml") && !name.hasSuffix(".md")
    }

    private static func entries(_ folder: String) -> [String] {
        guard let directory = opendir(folder) else { return [] }
        defer { closedir(directory) }
        var names: [String] = []
        while let entry = readdir(directory) {
            let name = withUnsafeBytes(of: &entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
            if !name.hasPrefix(".") { names.append(name) }
        }
        return names
    }

    private static func isFolder(_ path: String) -> Bool {
        var info = stat()
        return stat(path, &info) == 0 && info.st_mode & S_IFMT == S_IFDIR
    }

    private static func stamp(_ path: String) -> Stamp? {
        var info = stat()
        guard stat(path, &info) == 0, info.st_mode & S_IFMT == S_IFREG else { return nil }
        return Stamp(
            inode: UInt64(info.st_ino), size: Int(info.st_size), modified: info.st_mtim.tv_sec, nanoseconds: info.st_mtim.tv_nsec)
    }
}
