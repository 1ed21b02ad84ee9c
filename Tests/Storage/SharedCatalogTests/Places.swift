import AWS
import LogCatalog
import ObjectStores
import SharedCatalog
import TestSupport

/// Where a shared catalog can lie, each with a place of its own.
enum Places: String, CaseIterable, Sendable {
    case memory
    /// Objects on SeaweedFS.
    case bucket
    /// Items of moto's DynamoDB, and objects on SeaweedFS.
    case table

    func make() throws -> (journal: any Journal, bytes: any NamedBytes) {
        if self == .memory {
            let bytes = MemoryBytes()
            return (BucketJournal(bytes), bytes)
        }
        let place = try S3Location(parsing: try StoreOnS3.place())
        let keys = StoreOnS3.keys
        let options = AWSOptions(region: "us-east-1", endpoint: try SeaweedServer.shared().endpoint)
        let bytes = BucketBytes(try S3Client(options, credentials: keys), place)
        if self == .bucket { return (BucketJournal(bytes), bytes) }
        let moto = try MotoServer.shared()
        let name = "t\(UInt32.random(in: 0 ... .max))"
        let schema = #""KeySchema":[{"AttributeName":"cluster","KeyType":"HASH"},{"AttributeName":"key","KeyType":"RANGE"}]"#
        let types =
            #""AttributeDefinitions":[{"AttributeName":"cluster","AttributeType":"S"},{"AttributeName":"key","AttributeType":"S"}]"#
        try moto.call(
            "dynamodb", "DynamoDB_20120810.CreateTable",
            "{\"TableName\":\"\(name)\",\(schema),\(types),\"BillingMode\":\"PAY_PER_REQUEST\"}")
        let table = try TableClient(AWSOptions(region: "us-east-1", endpoint: moto.endpoint), table: name, credentials: keys)
        return (TableJournal(table, cluster: "logs"), bytes)
    }
}
