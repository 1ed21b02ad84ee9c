import AWS
import LogModel

/// The cause of one failed attempt of a source, and what an operator can do about it.
package struct SourceProblem: Sendable {
    /// For errors that usually end by themselves.
    static let longPatience = 120 * Timestamp.nanosecondsPerSecond

    let error: String
    let remedy: String
    /// How long attempts must keep failing before it is reported.
    var patience = 10 * Timestamp.nanosecondsPerSecond

    package init(_ error: String, remedy: String) {
        self.error = error
        self.remedy = remedy
    }

    /// - Parameter permissions: the IAM actions that the call needs.
    init(aws error: any Error, needs permissions: String) {
        let cause = error as? AWSError
        self.error = "\(error)"
        remedy =
            switch cause?.kind {
            case .denied: "Check that logship's AWS credentials are valid and allow \(permissions)"
            case .credentials: "Give logship an IAM role or other AWS credentials"
            case .unreachable, .unavailable: "Check the network, the endpoint and AWS's quotas"
            default: "Check the name and the region, or remove it from logship's configuration"
            }
        if cause?.kind == .unavailable { patience = Self.longPatience }
    }

    static func object(_ error: String) -> SourceProblem {
        SourceProblem(
            error, remedy: "Check the object, and that logship has s3:GetObject and kms:Decrypt")
    }

    static func state(_ error: any Error) -> SourceProblem {
        SourceProblem("\(error)", remedy: "Free space in logship's state_dir, or make it writable")
    }
}
