import ArgumentParser
import ServerConfig
import ServerSupport
import StoreAdmin
import TenantData

/// `sigyn move`: from a disk to a bucket, and from a single node to a cluster.
struct MoveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move", abstract: "Move a single node's store to a bucket, or into a cluster. The server must be stopped.",
        discussion: """
            Run it with the new configuration. Segments go to storage.store, and the WAL and catalog to catalog.store if that is set. Every \
            copy is verified before the switch, and local files are deleted after it. If it is interrupted, run it again. \
            See docs/how-to/move-to-s3.md.
            """)

    @OptionGroup var store: StoreOptions

    @Flag(help: "Do not delete the segment files in the data directory.")
    var keepLocal = false

    @Flag(help: "Only measure a sample, and print how long the move would take. The server may be running.")
    var estimate = false

    func run() throws {
        let config = try store.load().config
        guard estimate else { return try Self.move(config, keepsLocalSegments: keepLocal) }
        let move = StoreMove(config) { StandardError.print($0) }
        print(try move.estimate())
    }

    static func move(_ config: Config, keepsLocalSegments: Bool) throws {
        var move = StoreMove(config) { StandardError.print($0) }
        move.tagKeys = RewriteLedger.tagKeys
        move.keepsLocalSegments = keepsLocalSegments
        for line in try move.run() { print(line) }
    }
}
