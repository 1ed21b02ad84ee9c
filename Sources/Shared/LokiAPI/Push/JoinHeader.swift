/// With the value `false`, it keeps the server from joining the lines of a push. With `true`, the
/// sender has joined them within its batch, so that the first entry may continue the previous push.
public enum JoinHeader {
    public static let name = "X-Sigyn-Join-Lines"
}
