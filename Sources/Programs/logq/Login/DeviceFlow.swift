import APIClient
import LogModel
import LogqLines

/// The OAuth device flow (RFC 8628): the user confirms a code in any browser, also on another machine.
struct DeviceFlow {
    /// RFC 8628, section 3.5.
    private static let slowDownSeconds: Int64 = 5
    private static let secondsRange: ClosedRange<Int64> = 1...3600

    private let api: SignOnAPI
    private let started: JSONValue

    init(_ api: SignOnAPI) throws(LokiClientError) {
        self.api = api
        started = try api.post("device")
    }

    /// - Parameter show: presents the URL to the user.
    func run(show: (String) -> Void) throws(LokiClientError) -> Login {
        let (code, verifier) = (try api.text("deviceCode", in: started), try api.text("verifier", in: started))
        show(try api.text("url", in: started))
        StandardError.print("Enter or confirm the code \(try api.text("userCode", in: started))")
        var interval = seconds("intervalSeconds")
        let deadline = WallClock.system.monotonic() + seconds("expiresSeconds") * .nanosecondsPerSecond
        var failure = LokiClientError(.timedOut, "the code has expired before it was confirmed")
        while WallClock.system.monotonic() < deadline {
            OwnThread.sleep(seconds: Double(interval))
            let now = WallClock.system.now()
            do throws(LokiClientError) {
                let response = try api.post("token", ["device_code": code, "verifier": verifier])
                if let login = Login(response: response, now: now) { return login }
                if response["slowDown"] == .boolean(true) { interval += Self.slowDownSeconds }
            } catch {
                guard error.isTransient else { throw error }
                failure = error
            }
        }
        throw failure
    }

    private func seconds(_ name: String) -> Int64 {
        min(max(started[name]?.integer ?? 0, Self.secondsRange.lowerBound), Self.secondsRange.upperBound)
    }
}
