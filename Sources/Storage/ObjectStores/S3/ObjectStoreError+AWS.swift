import AWS

extension ObjectStoreError {
    /// A bucket that is missing is not an object that is missing: somebody has to make it, and then all is well.
    init(_ error: AWSError) {
        let isObject = error.kind == .notFound && error.code != "NoSuchBucket"
        let remedy =
            "; the object is archived: restore it with `aws s3api restore-object`, and exclude the prefix from the bucket's archive rules"
        self.init(isObject ? .notFound : .unavailable, error.description + (error.code == "InvalidObjectState" ? remedy : ""))
    }
}
