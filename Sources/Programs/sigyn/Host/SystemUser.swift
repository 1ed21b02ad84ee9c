import Glibc
import ServerConfig
import ServerSupport

/// An account of this machine, on whose behalf root works.
struct SystemUser {
    let id: uid_t
    let group: gid_t
    let name: String
    let home: String

    static var current: SystemUser { SystemUser(id: geteuid(), group: getegid()) }

    /// - Parameter group: applies if the user has no account, as in a container.
    init(id: uid_t, group: gid_t) {
        let account = getpwuid(id)?.pointee
        self.id = id
        self.group = account?.pw_gid ?? group
        name = account.map { String(cString: $0.pw_name) } ?? "\(id)"
        home = account.map { String(cString: $0.pw_dir) } ?? "/"
    }

    init?(named name: String) {
        guard let account = getpwnam(name)?.pointee else { return nil }
        self.init(id: account.pw_uid, group: account.pw_gid)
    }

    /// Returns the user who runs a server: the owner of its data directory, or the package's user.
    /// Only root can act as another user, so all others get themselves.
    static func ofServer(directory: String, configFile: String?) -> SystemUser {
        guard geteuid() == 0 else { return current }
        if let status = HostFile(directory).status, status.st_uid != 0 {
            return SystemUser(id: status.st_uid, group: status.st_gid)
        }
        let isPackaged = configFile.map { HostFile($0).path } == LoadedConfig.packagedFile
        return isPackaged ? SystemUser(named: "sigyn") ?? current : current
    }

    /// Gives up root's privileges for the rest of the process.
    func become() throws(CommandFailure) {
        if id == geteuid() { return }
        guard initgroups(name, group) == 0, setgid(group) == 0, setuid(id) == 0 else {
            throw failure
        }
        setenv("HOME", home, 1)
    }

    /// Opens and creates files with this user's permissions while `body` runs.
    func acting<Value>(_ body: () throws -> Value) throws -> Value {
        let own = Self.current
        if id == own.id { return try body() }
        guard initgroups(name, group) == 0, setegid(group) == 0, seteuid(id) == 0 else {
            throw failure
        }
        let result = Result(catching: body)
        guard seteuid(own.id) == 0, setegid(own.group) == 0 else { throw own.failure }
        return try result.get()
    }

    private var failure: CommandFailure {
        CommandFailure(sentence: "cannot act as user \(name): \(String(cString: strerror(errno)))")
    }
}
