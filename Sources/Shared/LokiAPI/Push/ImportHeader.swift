/// With the value `1`, it marks a push as an import of old logs, which late evaluation of rules does not notify.
public enum ImportHeader {
    public static let name = "X-Sigyn-Import"
}
