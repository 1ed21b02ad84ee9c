import LogModel
import LogParsing

/// Reads lines from somewhere into a flow, on a thread of its own.
package protocol Source: AnyObject {
    /// Reads until the flow is over, or there is no more.
    func run()
    /// Commits what was stored, after the delivery has ended.
    func finish()
}

extension Source {
    package func finish() {}
}

/// A type of source: its settings, what it says of itself, and how it is opened. A further one is a file with this and an entry in
/// ``SourceTypes``.
package protocol SourceType: Sendable {
    /// As it stands in the YAML file: `type: file`.
    static var type: String { get }
    /// A sentence for the manual.
    static var meaning: String { get }
    static var settings: [Setting<Self>] { get }
    init()
    /// Looks at what was read as a whole, after all settings.
    mutating func check(_ section: Section) throws(ConfigError)
    /// How its lines are read.
    var format: FormatOptions { get }
    /// For people: `files /var/log/*.log as raw`.
    var summary: String { get }
    /// Whether a dry run may read it: nothing changes by that.
    var isReadOnly: Bool { get }
    /// Whether it reads again, after a restart, what was not stored.
    var comesAgain: Bool { get }
    /// Whether AWS keeps its lines until they are stored. That is safer than a local disk, which may go with its host.
    var isRetained: Bool { get }
    /// Whether it reads text that programs have logged, so that detection applies.
    var hasLogText: Bool { get }
    /// Whether its lines arrive in batches that may end within an entry.
    var dividesEntries: Bool { get }
    /// Whether it knows when each line was written, rather than when it was read.
    var hasOwnTimes: Bool { get }
    /// Whether its lines come from local files, and have the label `filename`.
    var followsFiles: Bool { get }
    /// Labels the files that `logship once` and `logship test` read in its place.
    func backfillLabeler(_ flow: SourceFlow) -> BackfillLabeler
    func open(_ place: SourcePlace) throws -> any Source
}

extension SourceType {
    package mutating func check(_ section: Section) throws(ConfigError) {}
    package var isReadOnly: Bool { true }
    package var comesAgain: Bool { true }
    package var isRetained: Bool { false }
    package var hasLogText: Bool { true }
    package var dividesEntries: Bool { false }
    package var hasOwnTimes: Bool { false }
    package var followsFiles: Bool { false }
    package func backfillLabeler(_ flow: SourceFlow) -> BackfillLabeler { { [labels = flow.baseLabels] _ in BackfillLabels(labels) } }
}

/// What a source gets of the agent.
package struct SourcePlace {
    package var flow: SourceFlow
    /// Where it may keep what it knows.
    package var stateFolder: String
    var lineBytesMax: Int
    /// Whether the delivery has ended: nothing will be stored any more.
    var isDelivered: @Sendable () -> Bool
    /// Whether the agent stops for another one, which continues with the shared resources.
    var isReloading: @Sendable () -> Bool = { false }
    var resources = SharedResources()

    /// Returns the listener on an address, which may be open from before a reload.
    func listener<Listener: SharedResource>(_ kind: String, _ address: String, open: () throws -> Listener) throws -> Listener {
        // Port 0 is another port for each source.
        try resources.claim("\(kind) on \(address)" + (address.hasSuffix(":0") ? " of \(flow.name)" : ""), open: open)
    }
}
