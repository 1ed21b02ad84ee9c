// Snippets for applications. Except for OpenTelemetry, they need only the standard library.
import { headerMap, headers, lines, pushURL, quoted, shellWord } from "./target.js";

/**
 * @typedef {import("./target.js").Snippet} Snippet
 * @typedef {(target: import("./target.js").Target) => string} Text
 */

/** @type {(title: string, label: string, anchor: string, text: Text) => Snippet} */
const program = (title, label, anchor, text) => ({
    title,
    blocks: (target) => [{ label, text: text(target) }],
    asks: () => ["service", "url", "token"],
    manual: `how-to/send-logs:${anchor}`,
    note:
        "For scripts and jobs: this waits for the server, and does not retry. A long-running " +
        "application should log to its console or a file, and leave the sending to logship.",
});

/** @type {Text} */
function openTelemetry(target) {
    const pairs = headers(target).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    return lines(
        `export OTEL_SERVICE_NAME=${shellWord(target.service)}`,
        "export OTEL_TRACES_EXPORTER=none",
        "export OTEL_METRICS_EXPORTER=none",
        "export OTEL_LOGS_EXPORTER=otlp",
        "export OTEL_EXPORTER_OTLP_LOGS_PROTOCOL=http/protobuf",
        `export OTEL_EXPORTER_OTLP_LOGS_ENDPOINT=${shellWord(`${target.url}/otlp/v1/logs`)}`,
        pairs.length > 0 && `export OTEL_EXPORTER_OTLP_LOGS_HEADERS=${shellWord(pairs.join(","))}`,
    );
}

/** @type {Text} */
const python = (target) => `import json
import logging
from urllib.request import Request, urlopen

URL = ${quoted(pushURL(target))}
HEADERS = ${headerMap(target)}

class SigynHandler(logging.Handler):
    def emit(self, record):
        try:
            line = json.dumps({"level": record.levelname, "message": self.format(record)})
            urlopen(Request(URL, line.encode(), HEADERS), timeout=10).close()
        except Exception:
            self.handleError(record)

logging.basicConfig(level=logging.INFO, format="%(message)s", handlers=[SigynHandler()])
logging.info("hello, Sigyn")`;

/** @type {Text} */
const node = (target) => `async function log(level, message) {
  const response = await fetch(${quoted(pushURL(target))}, {
    method: "POST",
    headers: ${headerMap(target)},
    body: JSON.stringify({ level, message }),
  });
  if (!response.ok) throw new Error(await response.text());
}

log("info", "hello, Sigyn");`;

/** @type {(target: import("./target.js").Target, method: string) => string} */
const headerCalls = (target, method) =>
    headers(target)
        .map((pair) => `\n${method}(${pair.map(quoted).join(", ")})`)
        .join("");

/** @type {Text} */
const go = (target) => `package main

import (
	"log"
	"net/http"
	"strings"
)

func main() {
	url := ${quoted(pushURL(target))}
	request, _ := http.NewRequest("POST", url, strings.NewReader("hello, Sigyn"))${headerCalls(target, "\trequest.Header.Set")}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusNoContent {
		log.Fatal(response.Status)
	}
}`;

/** @type {Text} */
const java = (target) => `import java.net.URI;
import java.net.http.*;

public class Hello {
  public static void main(String[] args) throws Exception {
    var url = URI.create(${quoted(pushURL(target))});
    var request = HttpRequest.newBuilder(url)${headerCalls(target, "        .header")}
        .POST(HttpRequest.BodyPublishers.ofString("hello, Sigyn"))
        .build();
    var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 204) throw new RuntimeException(response.body());
  }
}`;

/** @type {Text} */
const ruby = (target) => `require "json"
require "net/http"

def log(level, message)
  url = URI(${quoted(pushURL(target))})
  headers = ${headerMap(target, " => ")}
  response = Net::HTTP.post(url, {level: level, message: message}.to_json, headers)
  raise response.body unless response.is_a?(Net::HTTPSuccess)
end

log("info", "hello, Sigyn")`;

/** @type {Text} */
function php(target) {
    const all = [["Content-Type", "text/plain"], ...headers(target)];
    return `<?php
function send_log(string $level, string $message): void {
    $url = ${quoted(pushURL(target))};
    file_get_contents($url, false, stream_context_create(["http" => [
        "method" => "POST",
        "header" => [${all.map((pair) => quoted(pair.join(": "))).join(", ")}],
        "content" => json_encode(["level" => $level, "message" => $message]),
    ]]));
}

send_log("info", "hello, Sigyn");`;
}

/** @type {Record<string, Snippet>} */
export const languages = {
    opentelemetry: {
        title: "OpenTelemetry",
        note:
            "For an application, in any language, whose OpenTelemetry SDK or agent exports logs. " +
            "Sigyn takes only logs: if you send traces or metrics elsewhere, omit their lines.",
        manual: "how-to/send-logs:without-an-agent",
        asks: () => ["service", "url", "token"],
        blocks: (target) => [
            { label: "Set before starting the application", text: openTelemetry(target) },
        ],
    },
    python: program("Python", "python3 hello.py", "python-and-django", python),
    node: program("Node.js", "node hello.js", "nodejs", node),
    go: program("Go", "go run hello.go", "go", go),
    java: program("Java", "java Hello.java", "java", java),
    ruby: program("Ruby", "ruby hello.rb", "ruby", ruby),
    php: program("PHP", "php hello.php", "php", php),
};
