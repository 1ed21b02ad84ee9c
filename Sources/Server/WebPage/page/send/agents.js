// Configurations for agents other than logship. So that the server can join stack traces, each
// names the file of a line, keeps its indentation, and adds nothing that differs from line to line.
// Each retries until the server is back, and passes on more of a long line than the server keeps,
// so that the server marks and counts the cut.
import { headerMap, lines, lokiAddress, quoted } from "./target.js";

/**
 * @typedef {import("./target.js").Snippet} Snippet
 * @typedef {(target: import("./target.js").Target) => string} Text
 */

/** @type {(title: string, label: string, anchor: string, text: Text) => Snippet} */
const agent = (title, label, anchor, text) => ({
    title,
    blocks: (target) => [{ label, text: text(target) }],
    asks: () => ["service", "files", "url", "token"],
    manual: `how-to/agents:${anchor}`,
    note: "A complete configuration. If the agent already runs, add these parts to its own.",
});

/** @type {Text} Without `skip_long_lines`, the rest of a truncated line can stop its file. */
function fluentBit(target) {
    const { token, tenant, service, files } = target;
    const { host, port, path, hasTLS } = lokiAddress(target);
    return lines(
        `# For Fluent Bit 4.2 or later.
service:
  scheduler.cap: 30
pipeline:
  inputs:
    - name: tail
      path: ${quoted(files)}
      path_key: filename
      db: fluent-bit-${service}.db
      read_from_head: true
      buffer_max_size: 1m
      truncate_long_lines: on
      skip_long_lines: on
  outputs:
    - name: loki
      match: "*"
      host: ${quoted(host)}
      port: ${port}
      uri: ${quoted(path)}
      labels: service=${service}, filename=$filename
      remove_keys: filename
      drop_single_key: raw
      retry_limit: no_limits`,
        hasTLS && ["      tls: on", "      tls.verify_hostname: on"],
        token && `      bearer_token: ${quoted(token)}`,
        tenant && `      tenant_id: ${quoted(tenant)}`,
    );
}

/**
 * Vector discards a line above `max_line_bytes`, and has no limit on retries by default.
 * Version 0.57 rejects a template without a literal prefix.
 * @type {Text}
 */
const vector = ({ url, token, tenant, service, files }) =>
    lines(
        `data_dir: .
sources:
  files:
    type: file
    include: [${quoted(files)}]
    max_line_bytes: 16777216
sinks:
  sigyn:
    type: loki
    inputs: [files]
    endpoint: ${quoted(url)}
    encoding: {codec: text}
    acknowledgements: {enabled: true}
    labels: {service: ${quoted(service)}, source: "file:{{ file }}"}`,
        token && `    auth: {strategy: bearer, token: ${quoted(token)}}`,
        tenant && `    tenant_id: ${quoted(tenant)}`,
    );

/** @type {Text} */
const alloy = ({ url, token, tenant, service, files }) =>
    lines(
        `local.file_match "files" {
  path_targets = [{"__path__" = ${quoted(files)}, "service" = ${quoted(service)}}]
}

loki.source.file "files" {
  targets    = local.file_match.files.targets
  forward_to = [loki.write.sigyn.receiver]
}

loki.write "sigyn" {
  endpoint {
    url = ${quoted(`${url}/loki/api/v1/push`)}
    max_backoff_retries = 0 // no limit
    max_backoff_period = "30s"`,
        token && `    bearer_token = ${quoted(token)}`,
        tenant && `    tenant_id = ${quoted(tenant)}`,
        "  }\n}",
    );

/** @type {Text} */
const collector = (target) => `extensions:
  file_storage: {directory: collector-state, create_directory: true}
receivers:
  file_log:
    include: [${quoted(target.files)}]
    start_at: beginning
    storage: file_storage
    include_file_path: true
    preserve_leading_whitespaces: true
    resource: {service.name: ${quoted(target.service)}}
  otlp:
    protocols: {http: {endpoint: "127.0.0.1:4318"}}
exporters:
  otlp_http:
    endpoint: ${quoted(`${target.url}/otlp`)}
    headers: ${headerMap(target)}
    retry_on_failure: {max_elapsed_time: 0}
    sending_queue: {storage: file_storage, block_on_overflow: true, batch: {}}
service:
  extensions: [file_storage]
  pipelines:
    logs: {receivers: [file_log, otlp], exporters: [otlp_http]}`;

/** @type {Record<string, Snippet>} */
export const agents = {
    "fluent-bit": agent("Fluent Bit", "fluent-bit -c fluent-bit.yaml", "fluent-bit", fluentBit),
    vector: agent("Vector", "vector --config vector.yaml", "vector-alloy-and-promtail", vector),
    alloy: agent("Alloy", "alloy run config.alloy", "vector-alloy-and-promtail", alloy),
    collector: agent(
        "OTel Collector",
        "otelcol-contrib --config collector.yaml",
        "opentelemetry-collector",
        collector,
    ),
};
