import ArgumentParser
import LogSegments
import ServerConfig
import ServerSupport
import StoreAdmin

/// `sigyn catalog`: recovering a catalog, and moving it between a data directory and a cluster.
struct CatalogCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "catalog", abstract: "Show, move or recover the catalog.",
        discussion: "`storage.store` and `catalog.store` select the catalog. See docs/reference/cluster.md and docs/how-to/recovery.md.",
        subcommands: [Show.self, Move.self, Export.self, Forget.self, Rebuild.self, Drop.self])

    struct Rebuild: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Recover a missing, old or corrupt catalog from the segments and the WAL. All nodes must be stopped.")
        @OptionGroup var store: StoreOptions
        @Flag(help: "Take ownership of the prefix from another server or cluster, which must be stopped.") var takeOver = false
        @Flag(help: "Also add objects that may hold lines of processed delete requests.") var includeErased = false

        func run() throws {
            var rebuild = CatalogRebuild(try store.load().config)
            (rebuild.takesOver, rebuild.includesErased) = (takeOver, includeErased)
            for line in try rebuild.run() { print(line) }
        }
    }

    struct Drop: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Drop corrupt or missing segments or WAL objects, and print what is lost. Servers may keep running.")
        @OptionGroup var store: StoreOptions
        @Argument(help: "Object names, from an error or `sigyn check --deep`, e.g. segments/0000000000000042.seg.") var objects: [String] =
            []
        @Flag(help: "Check the whole store, and drop every corrupt or missing object.") var damaged = false

        func run() throws {
            guard damaged == objects.isEmpty else {
                throw CommandFailure(sentence: "expected either object names or --damaged", isUsage: true)
            }
            let admin = try StoreAdmin(store.load().config)
            let names = try damaged ? Array(admin.check { _ in }.damagedObjects) : objects
            print(try names.isEmpty ? "nothing to drop" : admin.drop(names).joined(separator: "\n"))
        }
    }

    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Print the shared catalog's segment count and nodes.")
        @OptionGroup var store: StoreOptions

        func run() throws {
            for line in try SharedCatalogAdmin(store.load().config).show() { print(line) }
        }
    }

    struct Move: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "The same as `sigyn move --keep-local`, but catalog.store must be set.")
        @OptionGroup var store: StoreOptions

        func run() throws {
            let config = try store.load().config
            guard !config.catalog.store.isEmpty else {
                throw CommandFailure(sentence: "`catalog.store` is not set: set it, or move only the segments with `sigyn move`")
            }
            try MoveCommand.move(config, keepsLocalSegments: true)
        }
    }

    struct Export: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Move the shared catalog to the data directory; segments stay in the bucket. All nodes must be stopped.")
        @OptionGroup var store: StoreOptions

        func run() throws { print(try SharedCatalogAdmin(store.load().config).export()) }
    }

    struct Forget: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Remove a node whose disk is lost, so that the cluster can continue. Its unflushed entries are lost.")
        @OptionGroup var store: StoreOptions
        @Argument(help: "Node ID, from `sigyn catalog show` or the error message.") var node: UInt64

        func run() throws {
            try SharedCatalogAdmin(store.load().config).forget(node)
            print("node \(node) is forgotten")
        }
    }
}
