import APIClient
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

extension ServerOptions {
    /// Gets a response, and prints its warnings. Parameters that are nil are left out.
    func get<Response: APIResponse>(_ path: String, _ parameters: [(name: String, value: String?)] = []) throws(CommandFailure) -> Response
    {
        var form = FormValues()
        for case (let name, let value?) in parameters { form.append(name, value) }
        let client = try client()
        defer { warn(client.listingWarnings) }
        return try answered { () throws(LokiClientError) -> Response in try client.decode(client.listing(path, form)) }
    }

    /// Gets a response that has no type, and prints its warnings.
    func json(_ path: String) throws(CommandFailure) -> JSONValue {
        let client = try client()
        defer { warn(client.listingWarnings) }
        return try answered { () throws(LokiClientError) in try client.json(client.listing(path, FormValues())) }
    }
}
