import LogModel

/// Reads a secret of Secrets Manager or a parameter of SSM. Blocks.
public enum SecretReader {
    /// - Parameter arn: `arn:aws:secretsmanager:eu-west-1:123456789012:secret:logs-AbCdEf`, or `arn:aws:ssm:…:parameter/logs`.
    public static func value(
        of arn: String, credentials: CredentialChain = .standard(), surroundings: Surroundings = .system
    ) throws(AWSError) -> String {
        let parts = arn.split(separator: ":", maxSplits: 5, omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 6, ["secretsmanager", "ssm"].contains(parts[2]), !parts[3].isEmpty,
            parts[3].allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") })
        else { throw AWSError(.refused, "invalid ARN: expected a Secrets Manager secret or an SSM parameter") }
        let (service, region, isParameter) = (parts[2], parts[3], parts[2] == "ssm")
        let address = SharedSettings(surroundings).endpoint(of: service, region: region)
        let caller = AWSCaller(
            AWSOptions(region: region, timeoutSeconds: 5), service: service, chain: credentials, surroundings: surroundings)
        let response = try caller.perform(
            isParameter ? "AmazonSSM.GetParameter" : "secretsmanager.GetSecretValue", "1.1", on: arn, at: try Endpoint(address),
            isParameter ? [("Name", .text(arn)), ("WithDecryption", .boolean(true))] : [("SecretId", .text(arn))])
        guard let value = (isParameter ? response["Parameter"]?["Value"] : response["SecretString"])?.string else {
            throw AWSError(.badAnswer, "\(arn) has no string value")
        }
        return value
    }
}
