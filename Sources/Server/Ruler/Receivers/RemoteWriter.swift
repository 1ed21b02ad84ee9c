import Delivery
import HTTPTransport
import LogModel
import ObjectStores
import Rules

/// Sends recorded series to one receiver from a queue on disk, in order for each tenant.
final class RemoteWriter: Sendable {
    struct Request: QueuedMessage, Equatable {
        var tenant: String
        var body: [UInt8]

        var lane: String { tenant }
        var byteCount: Int { body.count }
        var http: ReceiverRequest {
            ReceiverRequest(tenant: tenant, body: body, headers: WriteRequestBody.headers.map { HTTPHeader($0.name, $0.value) })
        }
    }

    /// docs/format/rules.md
    struct Format: QueueFormat {
        let suffix = ".write"

        func encode(_ requests: [Request]) -> (magic: String, payload: [UInt8]) {
            var payload: [UInt8] = []
            for request in requests {
                payload.append(string: request.tenant)
                payload.append(counted: request.body)
            }
            return ("SGW1", payload)
        }

        func decode(magic: String, _ reader: inout ByteReader) throws(FormatError) -> [Request] {
            guard magic == "SGW1" else { throw FormatError(.badMagic, at: 0) }
            var requests: [Request] = []
            while !reader.atEnd {
                requests.append(Request(tenant: try reader.string(), body: Array(try reader.bytes(count: reader.varintCount()))))
            }
            return requests
        }
    }

    static let samplesMax = 2000
    /// The queue keeps this much on a full disk, so that a working receiver loses nothing.
    private static let keptBytes = 256 << 10
    private static let diskFull = "the disk is full (storage.disk_reserve)"

    let channel: ReceiverChannel
    let queue: DeliveryQueue<Request>
    private let plan: DiskPlan
    private let bytesMax: Int

    init(_ channel: ReceiverChannel, disk: any Disk, plan: DiskPlan, directory: String, bytesMax: Int) throws(DiskError) {
        (self.channel, self.plan, self.bytesMax) = (channel, plan, bytesMax)
        let files = try QueueFiles(Format(), on: disk, directory: directory)
        queue = try channel.makeQueue(files: files, retry: .unlimited(baseSeconds: 0.05, capSeconds: 5))
        let backlog = DiskPlan.Expendable(
            .backlog, bytes: { [weak queue = queue] in max(0, (queue?.bytes ?? 0) - Self.keptBytes) },
            release: { [weak self] in self?.release(bytes: $0, files: $1) })
        plan.add(backlog)
    }

    private func release(bytes: Int, files: Int) {
        var dropped = queue.dropOldest(above: max(Self.keptBytes, queue.bytes - bytes))
        for _ in 0..<files { dropped += queue.dropOldest(above: max(Self.keptBytes, queue.bytes - 1)) }
        channel.drop(dropped, .queueFull, Self.diskFull)
    }

    func start() { OwnThread.start { [self] in queue.run { request, _ in send(request) } } }

    /// Makes samples durable; they are sent from now on. Blocks on the disk.
    ///
    /// - Parameter batches: two never share a request, since a receiver rejects all of one for a single sample.
    func add(_ batches: [(tenant: String, samples: [RecordedSample])]) throws(DiskError) {
        var requests: [Request] = []
        for (tenant, samples) in batches where channel.receiver.isFor(tenant) {
            let wanted = samples.compactMap { sample in
                Relabeling.apply(channel.receiver.relabeling, to: sample.labels).map { labels in
                    var sample = sample
                    sample.labels = labels
                    return sample
                }
            }
            for start in stride(from: 0, to: wanted.count, by: Self.samplesMax) {
                requests.append(Request(tenant: tenant, body: WriteRequestBody.snappy(Array(wanted[start...].prefix(Self.samplesMax)))))
            }
        }
        if requests.isEmpty { return }
        if let shortage = plan.makeRoom(for: .record) { throw shortage }
        let before = queue.bytes
        try queue.append(requests)
        channel.drop(queue.dropOldest(above: bytesMax), .queueFull, "the queue exceeds ruler.queue_max")
        if plan.makeRoom(for: .backlog) != nil {
            channel.drop(queue.dropOldest(above: max(Self.keptBytes, before)), .queueFull, Self.diskFull)
        }
    }

    private func send(_ request: Request) -> DeliveryOutcome<Request> {
        let response = channel.record(channel.endpoint.post(request.http), tenant: request.tenant, lane: request.lane)
        switch response.kind {
        case .accepted: break
        // Thanos returns 409 for samples that are out of order.
        case .failed where response.status != 409, .limited: return response.retry(isPerTenant: true)
        case .rejected, .tooLarge, .failed: channel.giveUp(lane: request.lane, after: response)
        }
        return .done
    }
}

extension Receiver {
    /// Whether it has a queue of up to `ruler.queue_max` in the data directory.
    public var hasDiskQueue: Bool { kind == .remoteWrite }

    /// The queue's directory below `ruler/`. Those of stored receivers are apart, so that checks of the configuration do not call them orphans.
    var queuePath: String { isStored ? ".stored/" + name : name }
}
