import APIClient
import Glibc
import LogModel
import LogqLines

extension LoginFile {
    /// Returns nil without a home directory.
    init?(address: Secret) {
        // A service or a boot script has no $HOME. `sigyn init` then uses the account's too.
        let account = getpwuid(geteuid())?.pointee.pw_dir.map { String(cString: $0) }
        let home = (Environment.value("HOME") ?? account).map { $0 + "/.local/state" }
        guard let state = Environment.value("XDG_STATE_HOME") ?? home else { return nil }
        self.init(address: address, state: state)
    }

    func read() throws(LokiClientError) -> Login? {
        try read { StandardError.print("logq: " + $0) }
    }

    func store(_ login: Login) throws {
        try withLock { () throws(LokiClientError) in try write(login) }
    }
}
