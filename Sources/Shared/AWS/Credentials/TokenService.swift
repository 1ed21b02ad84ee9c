import Delivery
import HTTPTransport
import LogModel

/// The Security Token Service: takes roles.
struct TokenService: Sendable {
    static let sessionNameDefault = "sigyn"

    let surroundings: Surroundings
    let http: HTTPClient
    /// `http://host:port`; nil: that of the region.
    let endpoint: String?
    let clock: ClockCorrection

    /// `AssumeRoleWithWebIdentity`, which is not signed: the token says who asks. The file is read each time, since it is renewed in place.
    func assume(role: String, session: String, tokenFile: String, region: String?) throws(AWSError) -> Credentials {
        guard let token = surroundings.text(ofFile: tokenFile), !token.isEmpty else {
            throw AWSError(.credentials, "cannot read the web identity token file \(tokenFile)")
        }
        return try call(
            [
                ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"), ("RoleArn", role), ("RoleSessionName", session),
                ("WebIdentityToken", token),
            ], signedWith: nil, region: region)
    }

    /// `AssumeRole` with the keys of somebody who may.
    func assume(role: String, session: String, externalID: String?, with base: Credentials, region: String?) throws(AWSError) -> Credentials
    {
        var form = [("Action", "AssumeRole"), ("Version", "2011-06-15"), ("RoleArn", role), ("RoleSessionName", session)]
        if let externalID { form.append(("ExternalId", externalID)) }
        return try call(form, signedWith: base, region: region)
    }

    private func call(_ form: [(String, String)], signedWith base: Credentials?, region: String?) throws(AWSError) -> Credentials {
        let region = region ?? Region.find(surroundings) ?? "us-east-1"
        let address = endpoint ?? SharedSettings(surroundings).endpoint(of: "sts", region: region)
        var call = AWSCaller.Call(
            what: "STS AssumeRole", method: .post, endpoint: try Endpoint(address), region: region, path: "/")
        call.headers = [HTTPHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")]
        call.body = Array(form.map { "\(PercentEncoding.encode($0.0))=\(PercentEncoding.encode($0.1))" }.joined(separator: "&").utf8)
        call.isSigned = base != nil
        let chain = CredentialChain(base.map { [FixedCredentials($0)] } ?? [], surroundings: surroundings, clock: clock)
        let options = AWSOptions(region: region, retry: RetryPolicy(attemptsMax: 3), connectionsMax: 1, timeoutSeconds: 10)
        let answer: HTTPResponse
        do throws(AWSError) {
            answer = try AWSCaller(options, service: "sts", chain: chain, surroundings: surroundings).send(call, bodyMax: 1 << 20)
        } catch {
            var error = error
            // Whoever asked for keys has none.
            if !error.isTransient { error.kind = .credentials }
            throw error
        }
        guard let found = (try? XMLElement(parsing: answer.body))?.first("Credentials"), let key = found["AccessKeyId"]?.text,
            let secret = found["SecretAccessKey"]?.text, let token = found["SessionToken"]?.text
        else {
            throw AWSError(.badAnswer, "STS returned no access keys")
        }
        return Credentials(
            accessKeyID: key, secretAccessKey: secret, sessionToken: token,
            expiration: found["Expiration"].flatMap { AmazonTime.parse(iso: $0.text) })
    }
}
