/// With the value `false`, it keeps the server from joining the lines of a push. A client needs it
/// if it may send lines again in other batches, which would be joined differently and stored twice.
public enum JoinHeader {
    public static let name = "X-Sigyn-Join-Lines"
}
