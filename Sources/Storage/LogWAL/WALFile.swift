import LogModel

/// The file of the log that is being written.
public final class WALFile {
    let number: UInt64
    private let file: any DiskFile
    /// Bytes that count: header and whole records.
    public private(set) var length: Int

    /// Makes the file and its name durable before anything is written to it.
    public init(_ disk: any Disk, folder: String, number: UInt64, previous: UInt64, previousLength: Int) throws(DiskError) {
        self.number = number
        let path = folder + "/" + WALFormat.fileName(number)
        // A file of this number can only be one whose creation failed half way: nothing in it was acknowledged.
        do throws(DiskError) { try disk.remove(path) } catch { if !error.isNotFound { throw error } }
        file = try disk.create(path)
        let header = WALFormat.header(number: number, previous: previous, previousLength: previousLength)
        length = header.count
        try file.append(header)
        try file.sync()
        try disk.syncDirectory(folder)
    }

    /// After an error the file must not be used further: what the disk holds of it is not known.
    public func append(_ records: [UInt8]) throws(DiskError) {
        try file.append(records)
        length += records.count
    }

    public func sync() throws(DiskError) { try file.sync() }

    /// Best effort, to give back the space of a record that failed.
    public func cut(to length: Int) {
        try? file.truncate(to: length)
        self.length = length
    }
}
