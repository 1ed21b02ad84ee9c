import APIClient
import LogModel
import LogqLines
import LokiAPI

extension ServerOptions {
    /// Gets a JSON response, and prints its warnings. Parameters that are nil are left out.
    func json(_ path: String, _ parameters: [(name: String, value: String?)] = []) throws(CommandFailure) -> JSONValue {
        var form = FormValues()
        for case (let name, let value?) in parameters { form.append(name, value) }
        let client = try client()
        let response = try answered { () throws(LokiClientError) in try client.json(client.get(path, form)) }
        warn(response["warnings"]?.array?.compactMap(\.string) ?? [])
        return response
    }
}
