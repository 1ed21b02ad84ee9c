import LogModel

/// What an application wrote, and what the envelope around it says.
public struct ExportedLine: Equatable, Sendable {
    public var text: [UInt8]
    public var time: Timestamp?
    /// Labels such as `container` and `log_group`.
    public var labels = Fields()
    /// For the journal, its fields under their own names.
    public var metadata = Fields()
    /// Of the export's line on which it begins, from 1.
    public var lineNumber = 0

    init(_ text: some Sequence<UInt8>) { self.text = Array(text) }

    /// Names a container, and its service without the number of the replica.
    mutating func name(container: String) {
        labels.set("container", container)
        // Swarm appends the replica, the task and the node: `shop_web.1.abc@node`.
        let name = container.contains("@") ? container.prefix { $0 != "." } : container[...]
        let stem = name.dropLast(name.reversed().prefix(while: \.isNumber).count)
        let isReplica =
            stem.count > 1 && (1...3).contains(name.count - stem.count)
            && stem.last.map("-_.".contains) == true
        labels.set("compose_service", String(isReplica ? stem.dropLast() : name))
    }

    /// ECS names its streams `PREFIX/CONTAINER/TASK`.
    mutating func name(logStream: String) {
        metadata.set("log_stream", logStream)
        let parts = logStream.split(separator: "/")
        guard parts.count >= 3, let task = parts.last, task.count >= 32,
            task.allSatisfy({ $0.isHexDigit || $0 == "-" }),
            !parts[parts.count - 2].allSatisfy(\.isNumber)
        else { return }
        labels.set("container", String(parts[parts.count - 2]))
    }
}
