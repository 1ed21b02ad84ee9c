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
        "For scripts and jobs: this waits for the server, and retries for ten minutes if it is " +
        "down. A long-running application should log to its console or a file, and leave the " +
        "sending to logship.",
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

/** @type {Text} The exporter makes at most six attempts, so its session does the retrying. */
const pythonSDK = (target) => `# pip install 'opentelemetry-exporter-otlp-proto-http>=1.46' \\
#   opentelemetry-instrumentation-logging requests
import logging

import requests
from opentelemetry.exporter.otlp.proto.http.log_exporter import OTLPLogExporter
from opentelemetry.instrumentation.logging.handler import LoggingHandler
from opentelemetry.sdk.logs import LoggerProvider
from opentelemetry.sdk.logs.export import BatchLogRecordProcessor
from opentelemetry.sdk.resources import Resource
from urllib3 import Retry

url = ${quoted(`${target.url}/otlp/v1/logs`)}
retry = Retry(360, backoff_factor=1, backoff_max=10, allowed_methods=["POST"],
              status_forcelist=[429, 502, 503, 504], respect_retry_after_header=False)
session = requests.Session()
session.mount(url, requests.adapters.HTTPAdapter(max_retries=retry))
exporter = OTLPLogExporter(url, session=session, headers=${headerMap(target)})
provider = LoggerProvider(Resource({"service.name": ${quoted(target.service)}}))
provider.add_log_record_processor(
    BatchLogRecordProcessor(exporter, schedule_delay_millis=1000, max_queue_size=50_000))
handler = LoggingHandler(logger_provider=provider)
handler.addFilter(lambda record: not record.name.startswith(("opentelemetry", "urllib3")))
logging.basicConfig(level=logging.INFO)
logging.getLogger().addHandler(handler)`;

/** @type {Text} */
const python = (target) => `import json
import logging
import time
from datetime import datetime, timezone
from urllib.request import Request, urlopen

URL = ${quoted(pushURL(target))}
HEADERS = ${headerMap(target)}

def send(line):
    for retries in range(120, -1, -1):
        try:
            return urlopen(Request(URL, line.encode(), HEADERS), timeout=10).close()
        except OSError as error:
            status = getattr(error, "code", 503)
            if not retries or (status < 500 and status != 429):
                raise
            time.sleep(5)

class SigynHandler(logging.Handler):
    def emit(self, record):
        try:
            at = datetime.fromtimestamp(record.created, timezone.utc).isoformat()
            send(json.dumps({"time": at, "level": record.levelname, "message": self.format(record)}))
        except Exception:
            self.handleError(record)

logging.basicConfig(level=logging.INFO, format="%(message)s", handlers=[SigynHandler()])
logging.info("hello, Sigyn")`;

/** @type {Text} */
const node = (target) => `async function log(level, message) {
  const body = JSON.stringify({ time: new Date(), level, message });
  for (let retries = 120; ; retries--) {
    const response = await fetch(${quoted(pushURL(target))}, {
      method: "POST",
      headers: ${headerMap(target)},
      body,
    }).catch((error) => new Response(String(error.cause ?? error), { status: 503 }));
    if (response.ok) return;
    const reason = await response.text();
    if (!retries || (response.status < 500 && response.status !== 429)) throw new Error(reason);
    await new Promise((resolve) => setTimeout(resolve, 5000));
  }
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
	"errors"
	"log"
	"net/http"
	"strings"
	"time"
)

func send(line string) error {
	url := ${quoted(pushURL(target))}
	for retries := 120; ; retries-- {
		request, _ := http.NewRequest("POST", url, strings.NewReader(line))${headerCalls(target, "\t\trequest.Header.Set")}
		status := http.StatusServiceUnavailable
		response, err := http.DefaultClient.Do(request)
		if err == nil {
			response.Body.Close()
			status, err = response.StatusCode, errors.New(response.Status)
		}
		if status == http.StatusNoContent {
			return nil
		}
		if retries == 0 || (status < 500 && status != 429) {
			return err
		}
		time.Sleep(5 * time.Second)
	}
}

func main() {
	if err := send("hello, Sigyn"); err != nil {
		log.Fatal(err)
	}
}`;

/** @type {Text} */
const java = (target) => `import java.io.IOException;
import java.net.URI;
import java.net.http.*;

public class Hello {
  static final HttpClient client = HttpClient.newHttpClient();

  static void send(String line) throws Exception {
    var url = URI.create(${quoted(pushURL(target))});
    var request = HttpRequest.newBuilder(url)${headerCalls(target, "        .header")}
        .POST(HttpRequest.BodyPublishers.ofString(line))
        .build();
    for (int retries = 120; ; retries--) {
      try {
        var response = client.send(request, HttpResponse.BodyHandlers.ofString());
        int status = response.statusCode();
        if (status == 204) return;
        if (status < 500 && status != 429) throw new RuntimeException(response.body());
        throw new IOException(response.body());
      } catch (IOException error) {
        if (retries == 0) throw error;
        Thread.sleep(5000);
      }
    }
  }

  public static void main(String[] args) throws Exception {
    send("hello, Sigyn");
  }
}`;

/** @type {Text} */
const ruby = (target) => `require "json"
require "net/http"
require "time"

def log(level, message)
  url = URI(${quoted(pushURL(target))})
  headers = ${headerMap(target, " => ")}
  line = {time: Time.now.iso8601(6), level: level, message: message}.to_json
  retries = 120
  begin
    response = Net::HTTP.post(url, line, headers)
    raise IOError, response.body if response.code.to_i >= 500 || response.code == "429"
    raise response.body unless response.is_a?(Net::HTTPSuccess)
  rescue IOError, SocketError, SystemCallError, Timeout::Error
    raise if (retries -= 1) < 0
    sleep 5
    retry
  end
end

log("info", "hello, Sigyn")`;

/** @type {Text} */
function php(target) {
    const all = [["Content-Type", "text/plain"], ...headers(target)];
    return `<?php
function send_log(string $level, string $message): void {
    $url = ${quoted(pushURL(target))};
    $time = date_create()->format("Y-m-d\\TH:i:s.uP");
    $context = stream_context_create(["http" => [
        "method" => "POST",
        "header" => [${all.map((pair) => quoted(pair.join(": "))).join(", ")}],
        "content" => json_encode(["time" => $time, "level" => $level, "message" => $message]),
        "ignore_errors" => true,
    ]]);
    for ($retries = 120; ; $retries--) {
        $response = @fopen($url, "r", false, $context);
        $reason = $response ? stream_get_meta_data($response)["wrapper_data"][0] : "no response";
        $status = $response ? (int) explode(" ", $reason)[1] : 503;
        if ($status == 204) return;
        if (!$retries || ($status < 500 && $status != 429)) break;
        sleep(5);
    }
    trigger_error("cannot send a log line: $reason", E_USER_WARNING);
}

send_log("info", "hello, Sigyn");`;
}

/** @type {Record<string, Snippet>} */
export const languages = {
    opentelemetry: {
        title: "OpenTelemetry",
        note:
            "For an application, in any language, whose OpenTelemetry SDK or agent exports logs. " +
            "Sigyn takes only logs: if you send traces or metrics elsewhere, omit their lines. " +
            "With the variables alone, an SDK discards lines while the server is down. To keep " +
            "them, use the code for Python, or run the OTel Collector snippet and set the " +
            "endpoint to http://127.0.0.1:4318/v1/logs.",
        manual: "how-to/send-logs:without-an-agent",
        asks: () => ["service", "url", "token"],
        blocks: (target) => [
            { label: "For Python: run at the application's start", text: pythonSDK(target) },
            { label: "For other languages: set before the start", text: openTelemetry(target) },
        ],
    },
    python: program("Python", "python3 hello.py", "python-and-django", python),
    node: program("Node.js", "node hello.js", "nodejs", node),
    go: program("Go", "go run hello.go", "go", go),
    java: program("Java", "java Hello.java", "java", java),
    ruby: program("Ruby", "ruby hello.rb", "ruby", ruby),
    php: program("PHP", "php hello.php", "php", php),
};
