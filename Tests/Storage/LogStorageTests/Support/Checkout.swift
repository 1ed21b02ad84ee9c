import LogModel
import ObjectStores
import TestSupport

/// Files of the checkout the tests were built from.
enum Checkout {
    static let root = Repository.root

    static func bytes(_ path: String) throws -> [UInt8] { try SystemDisk().open(root + "/" + path).readAll() }

    static func text(_ path: String) throws -> String { String(decoding: try bytes(path), as: UTF8.self) }
}
