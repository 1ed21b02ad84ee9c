/// The kinds of work that the server admits. Every route names one; ``WorkScheduler`` gives each its queue, memory, deadline and threads.
public enum WorkClass: Sendable {
    /// Takes constant time and reads no stored data, such as `/ready`. It never waits.
    case status
    /// Reads stored data or parses a query. It is cancelled when its client disconnects.
    case query
    /// Decodes and stores entries. Like `admin`, it completes when its client disconnects, as scripts expect.
    case push
    /// Rules, delete requests and flushes; queued apart from queries, so that an overloaded server can still be operated.
    case admin
    /// The live part of a tail; each delivery has a deadline.
    case tail
    /// The evaluation of a rule group around its queries, which are admitted as queries.
    case rule
    /// Selects unflushed entries for a peer. It never waits: the peer's admission bounds it, and a late response counts as a failure.
    case peerRows
    /// A share of a peer's query. It is declined when there is no free slot, and the peer runs it itself.
    case peerShare
}
