import LogModel

/// Decides whether an entry ends a request or a job, and how. Its buffers are reused.
public struct OutcomeReader: Sendable {
    /// The structured metadata that can describe a request or a job beside the line.
    public static let attributeNames: [String] = []

    /// The route with its method, or the job's name, of the last outcome. It may be empty.
    public private(set) var name: [UInt8] = []

    public init() {}

    /// Notes metadata for the next entry that is read.
    ///
    /// - Parameter attribute: a position in ``attributeNames``.
    public mutating func add(_ attribute: Int, _ value: UnsafeRawBufferPointer) {}

    public mutating func read(_ line: UnsafeRawBufferPointer) -> Outcome? {
        name.removeAll(keepingCapacity: true)
        guard let request = LineStructure(line).request, request.level(in: line) != nil else {
            return nil
        }
        if let method = request.method, let target = request.target {
            name += line[method]
            name.append(0x20)
            Request.writeRoute(of: line[target], placeholder: ":id") { name += $0 }
        }
        let status = line[request.status]
        if status.equals("499") { return Outcome(.request, .abandoned) }
        return Outcome(.request, status.begins("5") ? .failed : status.begins("4") ? .rejected : .ok)
    }
}
