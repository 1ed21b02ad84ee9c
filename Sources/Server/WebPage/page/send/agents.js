// Configurations for agents other than logship.
import { headerMap, lines, quoted } from "./target.js";

/** @typedef {import("./target.js").Snippet} Snippet */

/** @type {(title: string, label: string, anchor: string, text: Snippet["text"]) => Snippet} */
const agent = (title, label, anchor, text) => ({
    title,
    label,
    text,
    asks: ["service", "files"],
    manual: `how-to/agents:${anchor}`,
    note: "A complete configuration. If the agent already runs, add only the output to its own.",
});

/** @type {Snippet["text"]} */
function fluentBit({ url, token, tenant, service, files }) {
    const { protocol, hostname, port, pathname } = new URL(`${url}/loki/api/v1/push`);
    const hasTLS = protocol === "https:";
    return lines(
        `pipeline:
  inputs:
    - name: tail
      path: ${quoted(files)}
      db: fluent-bit-${service}.db
      read_from_head: true
      buffer_max_size: 256k
      skip_long_lines: on
  outputs:
    - name: loki
      match: "*"
      host: ${quoted(hostname.replace(/[[\]]/g, ""))}
      port: ${port || (hasTLS ? 443 : 80)}
      uri: ${quoted(pathname)}
      labels: service=${service}
      drop_single_key: raw
      retry_limit: no_limits`,
        hasTLS && ["      tls: on", "      tls.verify_hostname: on"],
        token && `      bearer_token: ${quoted(token)}`,
        tenant && `      tenant_id: ${quoted(tenant)}`,
    );
}

/** @type {Snippet["text"]} */
const vector = ({ url, token, tenant, service, files }) =>
    lines(
        `data_dir: .
sources:
  files:
    type: file
    include: [${quoted(files)}]
sinks:
  sigyn:
    type: loki
    inputs: [files]
    endpoint: ${quoted(url)}
    encoding: {codec: text}
    labels: {service: ${quoted(service)}}`,
        token && `    auth: {strategy: bearer, token: ${quoted(token)}}`,
        tenant && `    tenant_id: ${quoted(tenant)}`,
    );

/** @type {Snippet["text"]} */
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
    url = ${quoted(`${url}/loki/api/v1/push`)}`,
        token && `    bearer_token = ${quoted(token)}`,
        tenant && `    tenant_id = ${quoted(tenant)}`,
        "  }\n}",
    );

/** @type {Snippet["text"]} */
const collector = (target) => `receivers:
  filelog:
    include: [${quoted(target.files)}]
    resource: {service.name: ${quoted(target.service)}}
exporters:
  otlphttp:
    endpoint: ${quoted(`${target.url}/otlp`)}
    headers: ${headerMap(target)}
service:
  pipelines:
    logs: {receivers: [filelog], exporters: [otlphttp]}`;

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
