/// Names the program that writes a log file, from the file's path.
///
///     /var/log/nginx/error.log → nginx        /var/log/shop/worker-2.log → shop-worker
///     /var/log/backup-20260820.log → backup   /srv/shop/current/log/production.log → shop
enum FileProgram {
    /// Directories whose files all belong to one program, whatever their names.
    private static let ownDirectories = set(
        "nginx apache2 httpd caddy lighttpd haproxy traefik squid varnish tomcat postgresql mysql",
        "mariadb mongodb redis rabbitmq elasticsearch opensearch kafka clickhouse-server samba",
        "exim4 apt unattended-upgrades letsencrypt chrony installer celery")
    /// Directories below that of an application.
    private static let innerDirectories = set(
        "log logs var storage current shared releases tmp data archive old")
    /// Directories that many programs share.
    private static let sharedDirectories = set(
        "apps services supervisor pm2 containers remote hosts srv opt home root usr local lib mnt")
    /// Words that tell the files of one program apart.
    private static let roles = set(
        "access error errors err out output stdout stderr slow debug info warn warning log logs",
        "json jsonl txt main current latest production prod mon tue wed thu fri sat sun")
    /// Names of a directory's main file.
    private static let mainFiles = set("app application server service django flask laravel rails")
    private static let numberedNames = set("apache2 exim4 pm2 s3 ec2 oauth2 auth0 route53 bind9")

    private static func set(_ lines: String...) -> Set<String> {
        Set(lines.flatMap { $0.split(separator: " ").map(String.init) })
    }

    static func name(ofPath path: String) -> String? {
        let directories = path.split(separator: "/").dropLast().map(words)
        let names = directories.map { $0.joined(separator: "-") }
        let nearest = names.lastIndex { !$0.isEmpty && !innerDirectories.contains($0) }
        if let nearest, ownDirectories.contains(names[nearest]) { return names[nearest] }
        // A host's /var/log may be mounted anywhere.
        let isInVarLog = names.suffix(2) == ["var", "log"]
        let owner =
            nearest.flatMap { sharedDirectories.contains(names[$0]) ? nil : directories[$0] } ?? []

        // Supervisor appends `---supervisor-RANDOM`.
        let file = Rotation.root(Rotation.name(path))
        let all = words(file[..<(file.firstRange(of: "---")?.lowerBound ?? file.endIndex)])
        let own = all.filter { !roles.contains($0) }
        let name = own.joined(separator: "-")
        if own.isEmpty { return owner.isEmpty ? all.first : owner.joined(separator: "-") }
        if owner.isEmpty || isInVarLog || own.starts(with: owner) { return name }
        return (mainFiles.contains(name) ? owner : owner + own).joined(separator: "-")
    }

    /// Splits a name, and leaves out its numbers, dates and IDs.
    private static func words(_ name: Substring) -> [String] {
        let parts = name.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
        let hasID = parts.contains { $0.count >= 8 && isID($0) }
        return parts.compactMap { word in
            if numberedNames.contains(word) { return word }
            // A group of a UUID may have only letters.
            if isID(word) || hasID && word.count >= 4 && word.allSatisfy(\.isHexDigit) {
                return nil
            }
            let stem = word.dropLast(word.reversed().prefix(while: \.isNumber).count)
            return stem.count < 2 && stem != word || stem.count(where: \.isNumber) > 1
                ? nil : String(stem)
        }
    }

    private static func isID(_ word: String) -> Bool {
        word.count >= 4 && word.allSatisfy(\.isHexDigit) && word.contains(where: \.isNumber)
    }
}
