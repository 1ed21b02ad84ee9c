import HTTPServer
import LogModel
import LokiAPI
import Synchronization

/// Reasons why a response may be incomplete, for routes whose body has no `warnings` member of its own.
final class ResponseWarnings: Sendable {
    private let texts = Mutex<[String]>([])

    func add(_ warnings: [String]) {
        texts.withLock { texts in for warning in warnings where !texts.contains(warning) { texts.append(warning) } }
    }

    /// Removes and returns them, for a response that writes them itself.
    func take() -> [String] { texts.withLock { exchange(&$0, with: []) } }

    /// Appends the member `warnings` to a JSON object.
    func added(to reply: Reply) -> Reply {
        let texts = texts.withLock { $0 }
        guard !texts.isEmpty, reply.contentType == Reply.json, case .bytes(let body) = reply.body,
            let end = body.lastIndex(of: UInt8(ascii: "}"))
        else { return reply }
        let member = (end > 1 ? "," : "") + "\"warnings\":" + JSONValue.array(texts.map { .text($0) }).text
        var reply = reply
        reply.body = .bytes(Array(body[..<end]) + Array(member.utf8) + Array(body[end...]))
        return reply
    }
}

extension Reply {
    static func pieces(_ list: ListResponse, warnings: ResponseWarnings) -> Reply {
        var list = list
        list.warnings = warnings.take()
        return pieces(list)
    }
}
