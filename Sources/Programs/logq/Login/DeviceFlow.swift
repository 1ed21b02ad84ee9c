import APIClient
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// The OAuth device flow (RFC 8628): the user confirms a code in any browser, also on another machine.
struct DeviceFlow {
    /// RFC 8628, section 3.5.
    private static let slowDownSeconds: Int64 = 5
    private static let secondsRange: ClosedRange<Int64> = 1...3600

    private let api: SignOnAPI
    private let started: SignOnDevice

    init(_ api: SignOnAPI) throws(LokiClientError) {
        self.api = api
        started = try api.post("device")
    }

    /// - Parameter show: presents the URL to the user.
    func run(show: (String) -> Void) throws(LokiClientError) -> Login {
        show(started.url)
        StandardError.print("Enter or confirm the code \(started.userCode)")
        var interval = clamped(started.intervalSeconds)
        let deadline = WallClock.system.monotonic() + clamped(started.expiresSeconds) * .nanosecondsPerSecond
        var failure = LokiClientError(.timedOut, "the code has expired before it was confirmed")
        while WallClock.system.monotonic() < deadline {
            OwnThread.sleep(seconds: Double(interval))
            let now = WallClock.system.now()
            do throws(LokiClientError) {
                let response: SignOnToken = try api.post("token", ["device_code": started.deviceCode, "verifier": started.verifier])
                if let login = Login(response: response, now: now) { return login }
                if response.slowDown == true { interval += Self.slowDownSeconds }
            } catch {
                guard error.isTransient else { throw error }
                failure = error
            }
        }
        throw failure
    }

    private func clamped(_ seconds: Int64) -> Int64 { min(max(seconds, Self.secondsRange.lowerBound), Self.secondsRange.upperBound) }
}
