import LogModel
import Testing

@Suite struct SecretTests {
    @Test(arguments: [
        ("https://user:hidden@logs.example:3100/push", false, "https://user:********@logs.example:3100/push"),
        ("https://hidden@logs.example/", false, "https://********@logs.example/"),
        ("http://user:hid/d@en@host/path", false, "http://user:********@host/path"),
        ("http://user:hid?den@host/path", false, "http://********"),
        ("http://host/write?token=hidden", false, "http://host/write?********"),
        ("https://chat.example/hooks/T1/hidden", true, "https://chat.example/********"),
        ("https://chat.example/hooks/a@hidden/b", true, "https://********"), ("user:hidden@host:3100", false, "********"),
        ("chat.example/hidden", true, "********"), ("http://127.0.0.1:9093/prefix", false, "http://127.0.0.1:9093/prefix"), ("", true, ""),
    ])
    func `a URL is printed without its secrets`(url: String, isWebhook: Bool, shown: String) {
        let secret = Secret(url: url, isWebhook: isWebhook)
        var dumped = ""
        dump([secret], to: &dumped)
        #expect("\(secret)" == shown && secret.revealed == url)
        #expect(!"\(dumped) \([secret]) \(String(reflecting: Optional(secret)))".contains("hid"))
    }

    @Test func `URLs inside a message lose their secrets and nothing else`() {
        #expect(
            Secret.redactingURLs(in: "expected s3://bucket, not `s3://id:hid/den@bucket/p` or 'http://h?k=hidden' (ask a@b)")
                == "expected s3://bucket, not `s3://id:********@bucket/p` or 'http://h?********' (ask a@b)")
    }
}
