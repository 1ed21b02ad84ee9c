import Glibc
import ServerConfig
import ServerSupport

extension ConfigOptions {
    /// Loads the configuration and, as root, becomes the server's user, who can open fewer files.
    func loadAsServerUser() throws -> LoadedConfig {
        let options = orInstalled
        let loaded = try options.load()
        let path = options.store.config
        let installation = Installation(config: path)
        if path != nil { warnOfSandbox(loaded.config, in: installation) }
        let user = SystemUser.ofServer(directory: loaded.config.storage.directory, configFile: path)
        if user.id == geteuid() { return loaded }
        do throws(CommandFailure) { try user.become() } catch {
            // Root in a container may lack the capability.
            StandardError.print("warning: file permissions are not checked: \(error.sentence)")
            return loaded
        }
        StandardError.print("checking as the server's user, \(user.name)")
        guard let path, access(path, R_OK) != 0 else { return loaded }
        let problem = "\(path) cannot be read by the server's user, \(user.name)"
        // A file in root's private directory is a draft.
        if installation.isPackaged || installation.config.exists && !path.hasPrefix("/dev/") {
            throw CommandFailure(sentence: problem)
        }
        StandardError.print("warning: \(problem)")
        return loaded
    }

    /// These options, with the installed configuration if nothing points to another store.
    var orInstalled: ConfigOptions {
        let variables = ["SIGYN_STORAGE_DIRECTORY", "SIGYN_STORAGE_STORE"]
        let named = [store.config, store.data, store.store] + variables.map(Installation.variable)
        let installation = Installation(config: nil)
        guard named.allSatisfy({ $0 == nil }), installation.config.isReadable else { return self }
        var options = self
        options.store.config = installation.config.path
        if installation.isPackaged { return HostFile("data/wal").exists ? self : options }
        // Any other sigyn.yaml in the current directory may be a draft, and needs `--config`.
        let directory = try? ConfigDraft(installation.config).config.storage.directory
        return directory == installation.defaultData.path ? options : self
    }

    private func warnOfSandbox(_ config: Config, in installation: Installation) {
        let paths = [
            config.storage.directory, config.backup.location, config.tls.certificateFile,
            config.tls.keyFile, config.tls.clientCAFile, config.auth.credentialsFile,
            config.oidc.rolesFile, config.ruler.receiversFile, config.ruler.directory,
            config.limits.perTenantOverrideConfig,
        ]
        for path in paths where path.hasPrefix("/") && installation.hides(HostFile(path)) {
            StandardError.print("warning: ProtectHome or PrivateTmp hides \(path) from the service")
        }
    }
}
