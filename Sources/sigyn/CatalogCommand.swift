import ArgumentParser
import LogStorage
import SigynServer

/// `sigyn catalog`: recovering a catalog, and moving it between a data directory and a cluster.
struct CatalogCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "catalog", abstract: "Show, move or recover the catalog.",
        discussion: "`storage.store` and `catalog.store` say where it is. See docs/cluster.md and docs/recovery.md.",
        subcommands: [Show.self, Move.self, Export.self, Forget.self, Rebuild.self, Drop.self])

    struct Rebuild: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Recover a missing, old or corrupt catalog from the segments and the WAL. All nodes must be stopped.")
        @OptionGroup var store: StoreOptions
        @Flag(help: "Take the prefix from another data directory or catalog, which must be stopped.") var takeOver = false
        @Flag(help: "Also add objects that may hold lines of processed delete requests.") var includeErased = false

        func run() throws {
            var rebuild = CatalogRebuild(try store.load().config)
            (rebuild.takesOver, rebuild.includesErased) = (takeOver, includeErased)
            try saying { try rebuild.run().joined(separator: "\n") }
        }
    }

    struct Drop: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Give up corrupt or missing segments or WAL objects, and print what is lost. Servers may keep running.")
        @OptionGroup var store: StoreOptions
        @Argument(help: "Names as errors and `sigyn check --deep` print them, e.g. segments/0000000000000042.seg.") var objects: [String] =
            []
        @Flag(help: "Check the whole store, and give up every damaged object.") var damaged = false

        func run() throws {
            guard damaged == objects.isEmpty else {
                throw CommandFailure(sentence: "expected either object names or --damaged", isUsage: true)
            }
            try saying {
                let admin = try StoreAdmin(store.load().config)
                let names = try damaged ? Array(admin.check { _ in }.damagedObjects) : objects
                return try names.isEmpty ? "nothing to drop" : admin.drop(names).joined(separator: "\n")
            }
        }
    }

    struct Show: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Print what the shared catalog has, and which server uses it.")
        @OptionGroup var store: StoreOptions

        func run() throws {
            try saying { try CatalogMove(store.load().config).show().joined(separator: "\n") }
        }
    }

    struct Move: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Bring the catalog of a data directory there, and its segments to the bucket. The server must be stopped.")
        @OptionGroup var store: StoreOptions

        func run() throws { try saying { try CatalogMove(store.load().config).move() } }
    }

    struct Export: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Bring the catalog back to the data directory; segments stay in the bucket. The server must be stopped.")
        @OptionGroup var store: StoreOptions

        func run() throws { try saying { try CatalogMove(store.load().config).export() } }
    }

    struct Forget: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Declare a server's disk lost, so that another can go on. What it had not flushed is lost with it.")
        @OptionGroup var store: StoreOptions
        @Argument(help: "Its number, as `sigyn catalog show` and the refused start say it.") var node: UInt64

        func run() throws {
            try saying {
                try CatalogMove(store.load().config).forget(node)
                return "node \(node) is forgotten"
            }
        }
    }
}

extension ParsableCommand {
    /// Prints what was done, or fails with what was wrong.
    fileprivate func saying(_ body: () throws -> String) throws {
        print(try CommandFailure.wrapping(body))
    }
}
