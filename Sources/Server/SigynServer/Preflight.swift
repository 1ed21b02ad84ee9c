import Glibc
import LogModel
import Logging
import NIOCore
import ObjectStores
import Ruler
import ServerConfig
import ServerSupport

/// The checks of a start that touch neither the store nor a port. `sigyn serve` and `sigyn check` both run them.
enum Preflight {
    static func check(_ context: ServerContext) throws(ConfigError) {
        let config = context.loaded.config
        try context.tenants.load()
        let receivers = try [Receiver](config.ruler)
        receivers.warnOfMistakes(context.log)
        // These are only warnings, because earlier releases start with them.
        for warning in Ruler.ruleFiles(config).warnings { context.log.warning("\(warning)") }
        for warning in config.monthMistakes { context.log.warning("\(warning)") }
        for warning in Ruler.queueWarnings(config, receivers: receivers) {
            context.log.warning("\(warning)")
        }
        if !config.ruler.externalURL.isEmpty, !config.ruler.externalURL.contains("://") {
            context.log.warning("ruler.external_url lacks http:// or https://, so links in alerts will not work")
        }
        try checkAddress(config.server.listen, key: "server.listen")
        try checkGRPCPort(config)
        try checkDirectory(config.storage.directory, key: "storage.directory")
        warnOfDiskSpace(context)
        guard !config.storage.store.isEmpty else { return }
        if config.s3.cacheSize > 0 && !config.s3.cacheDirectory.isEmpty {
            try checkDirectory(config.s3.cacheDirectory, key: "s3.cache_directory")
        }
        if !config.s3.caFile.isEmpty { _ = try WatchedFiles.read(config.s3.caFile) }
        do {
            _ = try config.segmentStore(isCached: false)
            _ = try config.journal()
        } catch { throw ConfigError("storage.store", "\(error)") }
        guard !config.catalog.store.isEmpty else { return }
        try checkAddress(config.cluster.listen, key: "cluster.listen")
        if let outer = ListenAddress(config.server.listen), let inner = ListenAddress(config.cluster.listen), outer.overlaps(inner) {
            throw ConfigError("cluster.listen", "port \(inner.port) is also that of server.listen: choose another")
        }
    }

    /// Only warnings: a server must start on a full disk, and `sigyn check` may run on another machine.
    private static func warnOfDiskSpace(_ context: ServerContext) {
        do throws(DiskError) {
            for finding in try DiskDiagnosis(context.loaded.config).findings where finding.grade != .fine {
                context.log.warning("\(finding.text)")
            }
        } catch { context.log.warning("cannot check the disk space", metadata: ["error": "\(error)"]) }
    }

    private static func checkGRPCPort(_ config: Config) throws(ConfigError) {
        guard config.server.otlpGRPC, var address = ListenAddress(config.server.listen) else { return }
        address.port = config.server.otlpGRPCPort
        var others = [("server.listen", config.server.listen)]
        if !config.catalog.store.isEmpty { others.append(("cluster.listen", config.cluster.listen)) }
        for (key, text) in others where ListenAddress(text)?.overlaps(address) == true {
            throw ConfigError("server.otlp_grpc_port", "port \(address.port) is also that of \(key): choose another")
        }
    }

    /// With port 0, because a running server may have the real one.
    private static func checkAddress(_ text: String, key: String) throws(ConfigError) {
        guard let host = ListenAddress(text)?.host, host != "::" else { return }
        let address: SocketAddress
        do { address = try SocketAddress.makeAddressResolvingHost(host, port: 0) } catch {
            throw ConfigError(key, "cannot listen on \(text): cannot resolve the host name")
        }
        let descriptor = socket(address.protocol.rawValue, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(descriptor) }
        guard address.withSockAddr({ bind(descriptor, $0, socklen_t($1)) }) == 0 else {
            throw ConfigError(key, "cannot listen on \(text): this machine has no such address")
        }
    }

    private static func checkDirectory(_ path: String, key: String) throws(ConfigError) {
        var (existing, status) = (path, stat())
        while stat(existing, &status) != 0 {
            // Another user's directory cannot be judged.
            guard errno == ENOENT || errno == ENOTDIR, existing != "." else { return }
            if lstat(existing, &status) == 0 { throw ConfigError(key, "cannot use \(path): \(existing) is a broken symbolic link") }
            existing = existing.lastIndex(of: "/").map { $0 == existing.startIndex ? "/" : String(existing[..<$0]) } ?? "."
        }
        guard status.st_mode & S_IFMT == S_IFDIR else { throw ConfigError(key, "cannot use \(path): \(existing) is not a directory") }
        if existing != path || status.st_uid == geteuid(), access(existing, W_OK) != 0 {
            throw ConfigError(key, "cannot use \(path): cannot write to \(existing): \(String(cString: strerror(errno)))")
        }
    }
}
