class Partner
  class Error < StandardError; end

  def initialize(host)
    @host = host
  end

  def get(path)
    parse(Net::HTTP.get_response(URI("https://#{@host}#{path}")))
  end

  def post(path, body)
    parse(Net::HTTP.post(URI("https://#{@host}#{path}"), body.to_json, "Content-Type" => "application/json"))
  end

  private

  def parse(response)
    body = JSON.parse(response.body)
    raise Error, "#{@host} answered #{response.code}: #{body["error"]}" unless response.is_a?(Net::HTTPSuccess)

    body
  end
end
