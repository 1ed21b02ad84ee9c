import LogModel
import ServerConfig

/// A step of docs/how-to/upgrade.md that concerns only some configurations.
struct UpgradeNote: Sendable {
    /// The last release from which an upgrade needs the step.
    let release: String
    let text: String
    let applies: @Sendable (Config) -> Bool

    private static let all = [
        UpgradeNote(
            release: "0.2.0", text: "allow the prefix labels/ in the bucket's policy",
            applies: hasBucket),
        UpgradeNote(
            release: "0.2.0", text: "leave room for a day's logs, because retention pauses",
            applies: { $0.retention.period > 0 || $0.retention.sizeMax > 0 }),
        UpgradeNote(
            release: "0.3.0", text: "pushes fail if lines kept forever exceed retention.size_max",
            applies: { $0.retention.sizeMax > 0 }),
        UpgradeNote(
            release: "0.4.0", text: "review single sign-on roles, which may match more users",
            applies: { $0.oidc.isOn }),
        UpgradeNote(
            release: "0.4.0", text: "if an ingest rule redacts with all presets, it masks more",
            applies: { !$0.limits.perTenantOverrideConfig.isEmpty }),
        UpgradeNote(
            release: "0.5.0",
            text: "allow the prefixes ids/ and error-index/ in the bucket's policy",
            applies: hasBucket),
        UpgradeNote(
            release: "0.5.0", text: "check your routing, because self-alerts about lost logs page",
            applies: hasReceivers),
        UpgradeNote(
            release: "0.5.0",
            text: "replace any copy of errors.yaml or aws.yaml in ruler.directory",
            applies: { !$0.ruler.directory.isEmpty }),
    ]

    /// Returns the notes that concern a configuration, as YAML comments.
    static func comments(for config: Config) -> String {
        let notes = all.filter { $0.applies(config) }
        if notes.isEmpty { return "" }
        let heading =
            "\n# Upgrade notes for these settings; docs/how-to/upgrade.md has the others.\n"
        return heading + notes.map { "# From \($0.release) or earlier, \($0.text).\n" }.joined()
    }

    private static func hasBucket(_ config: Config) -> Bool {
        config.storage.store.hasPrefix("s3://")
    }

    private static func hasReceivers(_ config: Config) -> Bool {
        let ruler = config.ruler
        let hasURL = !ruler.alertmanagerURL.isEmpty || ruler.chatURL != Config().ruler.chatURL
        return hasURL || !ruler.receiversFile.isEmpty || !ruler.snsTopicARN.isEmpty
    }
}
