import ArgumentParser
import LogModel
import ServerConfig
import ServerSupport
import StoreAdmin
import StoreTools

/// `sigyn inspect wal|segment|catalog FILE`, `sigyn inspect explain QUERY`: what is on disk, read only.
struct InspectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect", abstract: "Show the WAL, a segment or the catalog of a single node or a cluster, without changing it.",
        subcommands: [WAL.self, Segment.self, Catalog.self, ExplainCommand.self])

    struct WAL: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "wal", abstract: "List the records of the WAL.")
        @Argument(help: "WAL directory or file, or in a cluster an object prefix such as wal/00000012 [the whole WAL].")
        var path: String?
        @OptionGroup var options: StoreOptions

        func run() throws {
            // A path alone needs no valid configuration.
            if let path, !path.hasPrefix("wal/") { return try Inspector.wal(path) { print($0) } }
            let config = try options.load().config
            guard !config.catalog.store.isEmpty, let bucket = try config.readableBucket() else {
                return try Inspector.wal(path ?? config.storage.directory + "/wal") { print($0) }
            }
            try Inspector.wal(path ?? "wal/", in: bucket) { print($0) }
        }
    }

    struct Segment: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "segment", abstract: "List the streams and blocks of a segment, data/segments/*.seg.",
            discussion: "In a bucket: sigyn inspect segment segments/0000000000000001.seg --store s3://bucket/prefix")
        @Argument(help: "Segment file, or in a bucket the object name from `inspect catalog`.") var path: String
        @OptionGroup var options: StoreOptions

        func run() throws {
            guard let objects = try options.load().config.readableBucket() else {
                return try Inspector.segment(path) { print($0) }
            }
            try Inspector.segment(path, in: objects) { print($0) }
        }
    }

    struct Catalog: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "catalog", abstract: "List the segments in the catalog.")
        @Argument(help: "A data directory or catalog.sqlite [the catalog of the configured store].") var path: String?
        @OptionGroup var options: StoreOptions

        func run() throws {
            if let path { return try Inspector.catalog(path) { print($0) } }
            Inspector.catalog(try StoreAdmin(options.load().config).catalog()) { print($0) }
        }
    }
}
