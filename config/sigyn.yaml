# Every setting with its default. Uncomment the ones that you change.
# Sizes: 256KiB, 4MB (1 MB = 1024 KB, as in Loki). Durations: 500ms, 1h, 30d. `sigyn check --config FILE` shows the result.

# Enables multi-tenancy, which Loki enables by default: requests must have the header X-Scope-OrgID. If disabled, all data belongs to the tenant `fake`. For authentication see docs/reference/security.md. [true or false]
# auth_enabled: false

server:
  # HTTP listen address; port 0 selects a free port. [address, HOST:PORT]
  # listen: "127.0.0.1:3100"
  # Enables OTLP over gRPC, with the same certificate, credentials and limits as HTTP. [true or false]
  # otlp_grpc: false
  # Port for OTLP over gRPC, on the host of `server.listen`; 0 selects a free port. [integer, 0 to 65535]
  # otlp_grpc_port: 4317
  # Minimum level of the server's log on stderr. [trace, debug, info, notice, warning, error, critical]
  # log_level: "info"
  # Maximum size of a push body before decompression; larger ones get 413. [size, e.g. 256KiB]
  # push_body_max: 100MiB
  # Maximum size of a push after decompression; larger ones get 413. Loki's 5000 MiB would let one small gzip body exhaust memory. [size, e.g. 256KiB]
  # push_decoded_max: 256MiB
  # Maximum total size of the push bodies in flight; beyond it pushes get 429 with Retry-After. [size, e.g. 256KiB]
  # push_in_flight_max: 256MiB
  # Maximum size of a query's POST body; larger ones get 413. [size, e.g. 256KiB]
  # form_body_max: 10MiB
  # Maximum compression ratio of a push above 16 MiB; beyond it 413. Real logs reach 50, and Snappy at most 32. 0 disables the limit. [integer]
  # decompression_ratio_max: 250
  # Maximum size of a request's URL and headers; larger ones get 431. The longest query needs 384KiB. [size, e.g. 256KiB]
  # header_bytes_max: 1MiB
  # Timeout for reading request headers, including the TLS handshake; then 408. 0 disables it. [duration, e.g. 1h]
  # header_timeout: 30s
  # Minimum upload rate per second, measured over `server.body_rate_window`; slower requests get 408. 0 disables the limit. [size, e.g. 256KiB]
  # body_rate_min: 1KiB
  # Window over which `server.body_rate_min` is measured. [duration, e.g. 1h]
  # body_rate_window: 10s
  # Timeout for a client that stops reading its response; 0 disables it. Loki's 30s limits the whole response, and so cuts off long queries and exports. [duration, e.g. 1h]
  # write_timeout: 1m
  # Maximum number of connections, lowered to fit the limit of open files; further ones get 429 and are closed. 0 leaves only that limit. [integer]
  # connections_max: 10000
  # Maximum connections per client IP address. 0 disables the limit, because agents behind a proxy share an address. [integer]
  # connections_per_address_max: 0
  # Origins from which browsers may push, delete and tail; others get 403 (CSRF protection). Other clients are not affected. [list of origins, e.g. https://logs.example:3000]
  # origins_allowed: []
  # Host names under which browsers may reach an open server, besides localhost, IP addresses and the machine's name; others get 403 (DNS rebinding protection). `*` allows all, as does an empty list beyond loopback. [list of host names, e.g. logs.example or *.example]
  # hosts_allowed: []
  # Enables the web UI at `/`. [true or false]
  # page: true
  # Base URL in the snippets of Send logs, if the web UI is opened on localhost. The default is `ruler.external_url`. [URL, or empty]
  # push_url: ""
  # Maximum size of one socket read. A larger buffer saves system calls for large pushes. [size, e.g. 256KiB]
  # read_buffer: 256KiB
  # Timeout for idle keep-alive connections; 0 disables it. It is longer than Loki's 2m so that a load balancer, whose idle timeout must exceed the longest query, closes them first. [duration, e.g. 1h]
  # idle_timeout: 5m
  # Timeout for requests in flight after SIGTERM, at most 8s. The final flush follows it. Loki's 30s would not fit into the 10s after which Docker kills a container. [duration, e.g. 1h]
  # stop_timeout: 5s
  # Interval for checking the certificate and credentials files for changes. [duration, e.g. 1h]
  # reload_interval: 5s

tls:
  # PEM file with the server certificate and its intermediates. It enables TLS, and disables plain HTTP. [path, or empty]
  # certificate_file: ""
  # PEM file with the unencrypted private key. The certificate and key are reloaded when they change. [path, or empty]
  # key_file: ""
  # PEM file with the CAs for client certificates; it enables mTLS. [path, or empty]
  # client_ca_file: ""
  # Whether mTLS requires a client certificate. An invalid certificate is always rejected. [required, optional]
  # client_certificate: "required"
  # Whether HTTP clients on the server's own machine must use TLS. With `optional`, they can also bypass mTLS. [required, optional]
  # local_clients: "required"
  # Minimum TLS version. [1.2, 1.3]
  # version_min: "1.2"

auth:
  # Credentials and permissions, see docs/reference/security.md; reloaded when it changes. Setting it enables authentication. [path, or empty]
  # credentials_file: ""
  # Requires credentials even before the first user exists. `auto` does so beyond loopback, and with /etc/sigyn/sigyn.yaml. `false` opens a server without users, for a trusted network. [auto, true, false]
  # required: "auto"
  # Allows `/ready` without authentication, for probes. [true or false]
  # ready_open: true
  # Allows `/metrics` without authentication. Otherwise it needs the `metrics` permission. [true or false]
  # metrics_open: false

oidc:
  # Issuer URL of the OpenID Connect provider, see docs/reference/single-sign-on.md. Setting it enables authentication. [URL, or empty]
  # issuer: ""
  # Client ID with which the web UI and logq sign in. Empty accepts only tokens that other programs have obtained. [ID, or empty]
  # client_id: ""
  # File with the secret of `oidc.client_id`. Empty for a public client. [path, or empty]
  # client_secret_file: ""
  # ID of a separate client with which logq signs in. Empty uses `oidc.client_id` and its secret. [ID, or empty]
  # cli_client_id: ""
  # File with the secret of `oidc.cli_client_id`. Empty for a public client. [path, or empty]
  # cli_client_secret_file: ""
  # Audiences to accept besides the client IDs, such as the client ID of Grafana or of a load balancer. [list of names]
  # audiences: []
  # Scopes that the web UI and logq request. Most providers issue refresh tokens only with `offline_access`. [list of names]
  # scopes: [openid, profile, email]
  # File that maps claims to permissions, tenants and selectors; reloaded when it changes. [path, or empty]
  # roles_file: ""
  # Claim that names a user in messages and in the audit log. Empty tries the usual user name and email claims. [claim, or empty]
  # name_claim: ""
  # PEM file with the CA certificates to trust for the provider, instead of the system's. [path, or empty]
  # ca_file: ""
  # Interval at which the provider's signing keys are fetched, so that a withdrawn key stops working. [duration, e.g. 1h]
  # keys_refresh_interval: 5m
  # ARNs of the AWS load balancers whose signed identity header is accepted. Setting it enables authentication. [list of ARNs]
  # alb_signers: []
  # Base URL of the load balancers' public keys. Empty uses AWS's endpoint in the region of the signer. [URL, or empty]
  # alb_key_url: ""

storage:
  # Data directory, for the catalog, segments and WAL unless they are in object storage. Only one server can use it at a time. [string]
  # directory: "data"
  # Object storage for segments; empty uses the data directory. [s3://bucket/prefix, or empty]
  # store: ""
  # Maximum size of the head (unflushed entries and labels in memory) before it is flushed. [size, e.g. 256KiB]
  # head_max: 64MiB
  # Maximum time that an entry stays in the head before it is flushed. [duration, e.g. 1h]
  # head_age_max: 15m
  # Maximum number of full heads waiting to be flushed; beyond it pushes get 503 (backpressure). [integer, 1 to 64]
  # heads_waiting_max: 2
  # Maximum size of the pushes queued for the WAL; beyond it they get 429 with Retry-After. [size, e.g. 256KiB]
  # push_queue_max: 64MiB
  # Uncompressed size of a block, the unit of compression and reading. [size, e.g. 256KiB]
  # block_size: 2MiB
  # zstd compression level of segments. [integer, 1 to 19]
  # compression_level: 1
  # Number of adjacent segments of one level that compaction merges into one. [integer, 2 to 1000]
  # merge_segments_min: 8
  # Maximum uncompressed size of a merged segment. [size, e.g. 256KiB]
  # merge_max: 2GiB
  # Time without a new segment after which a past UTC day is compacted and its labels are summarized. [duration, e.g. 1h]
  # day_settle_time: 10m
  # Interval for checking compaction, retention and the head's age. [duration, e.g. 1h]
  # maintenance_interval: 5s
  # Size of the memory cache for segment indexes. The default scales with `memory.max`. [size, e.g. 256KiB]
  # directory_cache: 64MiB
  # Size of the memory cache for decompressed blocks and their indexes; 0 disables it. The default scales with `memory.max`. [size, e.g. 256KiB]
  # block_cache: 128MiB
  # Minimum free disk space; below it pushes get 503 with Retry-After. [size, e.g. 256KiB]
  # disk_reserve: 256MiB

s3:
  # Region of the bucket. Empty uses AWS_REGION, the profile or instance metadata, and us-east-1 with `s3.endpoint`. [region, or empty]
  # region: ""
  # Endpoint URL of an S3-compatible server, such as http://127.0.0.1:8333. Credentials come from the standard AWS chain. [URL, or empty]
  # endpoint: ""
  # Path-style or virtual-hosted bucket addressing. `auto` uses path style only with a custom endpoint. [auto, path, virtual_host]
  # addressing: "auto"
  # PEM file with the CA certificates to trust instead of the system's. [path, or empty]
  # ca_file: ""
  # Server-side encryption to request; `bucket` uses the bucket's default. [bucket, AES256, aws:kms]
  # encryption: "bucket"
  # ID or ARN of the key for SSE-KMS; it implies `aws:kms`. [ID or ARN, or empty]
  # kms_key_id: ""
  # Storage class of segments. New segments are soon merged, so classes with a minimum duration cost extra. [STANDARD, INTELLIGENT_TIERING, STANDARD_IA, ONEZONE_IA, GLACIER_IR]
  # storage_class: "STANDARD"
  # Send `Content-MD5` with uploads, which a bucket with Object Lock requires. [true or false]
  # content_md5: false
  # Maximum concurrent S3 requests; further ones are queued. [integer, 1 to 1000]
  # connections_max: 96
  # Timeout for one attempt of an S3 request. It must allow the upload of one `s3.part_size`. [duration, e.g. 1h]
  # timeout: 30s
  # Timeout for an S3 request that transfers no data, in whole seconds. A query fails after about this time if no read receives data. [duration, e.g. 1h]
  # stall_timeout: 10s
  # Maximum attempts of an S3 request after connection errors, 5xx or SlowDown. [integer, 1 to 20]
  # attempts_max: 4
  # Latency after which a read is hedged with a second request, for at most one read in ten. WAL writes are hedged after at most 500ms. 0 disables hedging. [duration, e.g. 1h]
  # hedge_after: 1s
  # Part size of multipart uploads, which are used for segments above twice this size. [size, e.g. 256KiB]
  # part_size: 16MiB
  # Directory for the cache of bucket reads, one per server. Empty uses `cache` in the data directory. [path, or empty]
  # cache_directory: ""
  # Maximum size of the disk cache of bucket reads; 0 disables it. [size, e.g. 256KiB]
  # cache_size: 10GiB
  # Delay before a merged, expired or erased segment is deleted from the bucket; longer than `limits.query_timeout`. [duration, e.g. 1h]
  # orphan_grace: 1h

catalog:
  # Catalog location: empty for the data directory, `s3` for the bucket of `storage.store`, or `dynamodb://TABLE/CLUSTER`. All nodes with the same location form one cluster. See docs/reference/cluster.md. [location, or empty]
  # store: ""
  # Endpoint URL for DynamoDB; empty uses AWS. [URL, or empty]
  # endpoint: ""
  # Region of the DynamoDB table; empty uses the bucket's region. [region, or empty]
  # region: ""

cluster:
  # Listen address for peers, over TLS with a key from the bucket; not for clients. [address, HOST:PORT]
  # listen: "0.0.0.0:3101"
  # Address advertised to peers; empty uses the local address that routes to the bucket. [HOST:PORT, or empty]
  # address: ""
  # Timeout for fetching unflushed entries from a peer. After it, the peer's WAL is read from the bucket. [duration, e.g. 1h]
  # head_timeout: 1s
  # Time without a heartbeat after which a node is declared dead, and a peer recovers its WAL (failover). [duration, e.g. 1h]
  # dead_after: 30s
  # Cache for the unflushed entries of other nodes that recent queries have needed. What does not fit counts as memory of its query, and the fullest node is told to flush. [size, e.g. 256KiB]
  # heads_max: 512MiB
  # Uncompressed size of the tenant's segments in a query's range above which it runs on all nodes; a quarter of this with a parser. 0 distributes every query. [size, e.g. 256KiB]
  # distribute_above: 256MiB
  # Returns partial results with a warning instead of 503 when a peer's unflushed entries are unavailable. Always on for Grafana Logs Drilldown. [true or false]
  # partial_answers: false

wal:
  # Where a push is stored before it is acknowledged. `disk` is the data directory. `object` is the bucket, which survives the loss of a node. `auto` is `object` if `catalog.store` is set. [auto, disk, object]
  # ack: "auto"
  # WAL durability. `always` syncs before each acknowledgement (group commit). With `interval`, a power loss can lose the last `wal.sync_interval`. `off` only survives a process crash. [always, interval, off]
  # sync: "always"
  # Maximum time between syncs with `wal.sync: interval`. [duration, e.g. 1h]
  # sync_interval: 1s
  # Minimum average interval between WAL objects; up to 240 unused intervals are saved for bursts. A shorter one lowers the push latency of a busy node, and costs more S3 requests. [duration, e.g. 1h]
  # object_interval: 250ms
  # Batch size at which a WAL object is written without waiting for the interval. Smaller values cost more requests. [size, e.g. 256KiB]
  # object_full: 768KiB
  # Maximum size of a WAL object with several pushes. [size, e.g. 256KiB]
  # object_max: 8MiB

retention:
  # Retention period: older entries are hidden immediately, and deleted in the background. 0 keeps logs forever. [duration, e.g. 1h]
  # period: 0s
  # Maximum total size of segments; beyond it the oldest lines not kept forever are deleted. 0 disables the limit. [size, e.g. 256KiB]
  # size_max: 0B
  # Delay before a shorter retention or a clock jump deletes anything; 0 disables it. See docs/how-to/recovery.md. [duration, e.g. 1h]
  # grace_period: 1d

deletes:
  # Enables delete requests at `/loki/api/v1/delete`. If disabled, the route returns 400 `Retention is not enabled`. [true or false]
  # enabled: true
  # Time during which a delete request can be cancelled. Its entries are hidden immediately, and erased afterwards. [duration, e.g. 1h]
  # cancel_period: 1d

query:
  # Number of query threads; 0 uses one per available core, and at most one per 64 MiB of `memory.max`. [integer, 0 to 1024]
  # threads: 0
  # Maximum concurrent queries; further ones are queued. Half of the slots are reserved for light queries. Loki's 4 counts subqueries per querier; here whole queries share `query.threads`. [integer, 1 to 100000]
  # concurrent_max: 16
  # Maximum estimated bytes to read for all running heavy queries. A query is heavy above 1/64 of this, and counts as at most a quarter. [size, e.g. 256KiB]
  # bytes_in_flight_max: 4GiB
  # Maximum queued queries per tenant, for light and heavy ones each; further ones get 429 `too many outstanding requests`. Loki's 32000 counts subqueries, of which one query can have hundreds; here a query counts once. [integer, 0 to 1000000]
  # queue_max: 200
  # Maximum memory for all queries and their responses; beyond it 429, or 400 if one query alone exceeds it. 0 disables the limit. [size, e.g. 256KiB]
  # memory_max: 1GiB
  # Size of the result cache, with which a repeated query reads only the time that has changed; 0 disables it. The default scales with `memory.max`. [size, e.g. 256KiB]
  # parts_cache: 16MiB
  # Allows queries across tenants, with `X-Scope-OrgID: a|b`. [true or false]
  # multi_tenant_queries_enabled: false
  # Maximum duration of a live tail, which is then closed with code 1011. 0 disables the limit. [duration, e.g. 1h]
  # tail_max_duration: 1h
  # Maximum size of the lines buffered for a live tail; further ones are reported in `dropped_entries`. [size, e.g. 256KiB]
  # tail_buffer: 8MiB

memory:
  # Maximum memory of the server; `auto` is 85% of the cgroup's limit or of the machine's memory. Defaults are scaled down to fit, and limits that are set must add up to less (operating.md). Close to it, pushes and queries get 429. 0 disables it. [size, or auto]
  # max: auto

ruler:
  # Enables the HTTP API for rule groups. If disabled, its routes return 404, and rules come from `ruler.directory`. [true or false]
  # enable_api: true
  # Evaluation interval for rule groups without an `interval`. [duration, e.g. 1h]
  # evaluation_interval: 1m
  # Directory with rule files, as `DIR/TENANT/FILE`; without `auth_enabled` also `DIR/FILE`. [path, or empty]
  # directory: ""
  # Interval for polling `ruler.directory`. Rules set over HTTP take effect immediately; Loki takes up to 1m. [duration, e.g. 1h]
  # poll_interval: 10s
  # Webhook of Slack, Discord, Mattermost, Teams or a compatible chat that gets alerts. See docs/how-to/alerting.md. [URL, or empty]
  # chat_url: ""
  # ARN of an Amazon SNS topic that gets alerts, for e-mail and SMS. [ARN, or empty]
  # sns_topic_arn: ""
  # Interval at which a firing alert is repeated to receivers other than Alertmanagers. [duration, e.g. 1h]
  # chat_resend_delay: 4h
  # Alertmanager base URLs. Each receives every alert at `/api/v2/alerts`. [list of URLs, e.g. http://127.0.0.1:9093]
  # alertmanager_url: []
  # Interval at which a firing alert is resent to Alertmanagers. [duration, e.g. 1h]
  # resend_delay: 1m
  # Base URL for links in alerts: Grafana's, or this server's. [URL, or empty]
  # external_url: ""
  # Labels added to outgoing alerts that do not already have them. [list of labels, e.g. site=lab]
  # external_labels: []
  # UID of the Grafana data source for links in alerts. [string, or empty]
  # datasource_uid: ""
  # Prometheus remote write URL for recording rules, e.g. http://127.0.0.1:9090/api/v1/write. [URL, or empty]
  # remote_write_url: ""
  # Maximum time that recorded samples are batched; also the interval for saving alert state. [duration, e.g. 1h]
  # batch_send_deadline: 5s
  # Maximum size of the remote write queue on disk; beyond it the oldest samples are dropped. [size, e.g. 256KiB]
  # queue_max: 1GiB
  # Rule groups without `max_lateness` handle late lines. If disabled, their `expr` rules miss them, as in Loki. [true or false]
  # wait_for_late_lines: true
  # Maximum time for which rules wait for missing lines and backfill evaluations; 0 waits 1h, and disables backfill. [duration, e.g. 1h]
  # catch_up_max: 1h
  # File with further receivers and their routes, reloaded when it changes; see docs/reference/receivers.md. [path, or empty]
  # receivers_file: ""

backup:
  # Location of scheduled backups; empty disables them. See docs/how-to/backup.md. [path or s3://bucket/prefix, or empty]
  # location: ""
  # Interval between scheduled backups. [duration, e.g. 1h]
  # interval: 1d
  # Number of scheduled backups to keep; fewer if that makes room for a new one. [integer, 1 to 1000]
  # keep: 7
  # How scheduled backups hold segments, which an undo needs. `auto` copies them, except from a single node's bucket into a directory. `versions` relies on the bucket's versioning. [auto, copy, versions]
  # segments: "auto"

series:
  # Retention period of series and alert history, which the `retention` settings do not affect. 0 keeps them forever. [duration, e.g. 1h]
  # retention_period: 397d
  # Maximum series of a tenant with samples on one UTC day or the day before. 0 disables the limit. [integer, 0 to 10000000]
  # count_max: 10000

audit:
  # Records queries, changes and refusals in the tenant `@audit`. `auto` enables it with credentials or single sign-on. [auto, true, false]
  # enabled: "auto"
  # Retention period of the audit log, which the `retention` settings do not affect. 0 keeps it forever. [duration, e.g. 1h]
  # retention_period: 90d
  # Maximum stored size of the audit log; beyond it the oldest records are deleted. 0 disables the limit. [size, e.g. 256KiB]
  # size_max: 0B
  # Masks the strings after a query's stream selector in the audit log, so that it keeps no search terms. [true or false]
  # redact_filters: false
  # Proxies and load balancers whose `X-Forwarded-For` header gives the client's address, for audits and sign-in limits. [list of IP addresses or networks, e.g. 10.0.0.0/8]
  # trusted_proxies: []

usage:
  # Maximum tenants with their own series in `/metrics`; further ones are added up as `@other`. [integer, 0 to 100000]
  # metric_tenants_max: 100

limits:
  # Maximum ingestion rate per tenant and second, divided among the nodes; beyond it 429. 0 disables the limit; Loki's 4 would throttle a first import. [number of MiB]
  # ingestion_rate_mb: 512
  # Maximum burst size per tenant. Loki's 6 would throttle a first import. [number of MiB]
  # ingestion_burst_size_mb: 1024
  # Maximum ingestion rate per stream and node, per second; beyond it 429. 0 disables the limit; Loki's 3MB protects per-stream chunks, which Sigyn does not have. [size, e.g. 256KiB]
  # per_stream_rate_limit: 512MiB
  # Maximum burst size per stream. Loki's 15MB protects per-stream chunks, which Sigyn does not have. [size, e.g. 256KiB]
  # per_stream_rate_limit_burst: 1GiB
  # Maximum active streams (cardinality) per tenant and node; beyond it 429. 0 disables the limit; Loki's 5000 protects per-stream chunks, which Sigyn does not have. [integer]
  # max_global_streams_per_user: 100000
  # A second maximum of active streams per tenant and node; the lower one applies. 0 disables it. [integer]
  # max_streams_per_user: 0
  # Maximum raw bytes that a tenant may push per UTC day, on all nodes together; beyond it 429. 0 disables the limit. Loki has no such setting. [size, e.g. 256KiB]
  # daily_ingestion_quota: 0B
  # Maximum size of a tenant's segments; beyond it its oldest lines not kept forever are deleted. 0 disables the limit. Loki has no such setting. [size, e.g. 256KiB]
  # max_stored_bytes: 0B
  # Labels that every pushed stream must have; other streams get 400. [list of names]
  # enforced_labels: []
  # Effect of a tenant's delete requests: `filter-only` hides lines without erasing them, and `disabled` returns 403. [filter-and-delete, filter-only, disabled]
  # deletion_mode: "filter-and-delete"
  # Repairs entries that Loki would reject, except for limits that are set. With false, every limit counts as set. [true or false]
  # repair_entries: true
  # Maximum line size. Longer lines are cut, or get 400 if this is set. 0 disables the limit. [size, e.g. 256KiB]
  # max_line_size: 256KiB
  # If set, decides whether lines above `limits.max_line_size` are cut or get 400. [true or false]
  # max_line_size_truncate: false
  # Maximum length of a label name. Longer labels move to metadata, or get 400 if this is set. [size, e.g. 256KiB]
  # max_label_name_length: 1KiB
  # Maximum length of a label value. Longer labels move to metadata, or get 400 if this is set. [size, e.g. 256KiB]
  # max_label_value_length: 2KiB
  # Maximum labels per stream, excluding service_name. Others move to metadata, or get 400 if this is set. [integer]
  # max_label_names_per_series: 15
  # If set, true rejects entries older than `limits.reject_old_samples_max_age`, and false accepts any age. [true or false]
  # reject_old_samples: true
  # Maximum age of a pushed entry. Unless this or `limits.reject_old_samples` is set, the retention period applies instead. [duration, e.g. 1h]
  # reject_old_samples_max_age: 1w
  # Maximum time that a timestamp may be in the future. Later entries are dated by arrival, or get 400 if this is set. [duration, e.g. 1h]
  # creation_grace_period: 10m
  # Allows structured metadata in pushes. [true or false]
  # allow_structured_metadata: true
  # Maximum size of an entry's structured metadata. More is truncated, or gets 400 if this is set. 0 disables the limit. [size, e.g. 256KiB]
  # max_structured_metadata_size: 64KiB
  # Maximum metadata pairs per entry. Others are folded into one, or get 400 if this is set. 0 disables the limit. [integer]
  # max_structured_metadata_entries_count: 128
  # Labels from which service_name is derived; the first one present is used. An empty list disables discovery. [list of names]
  # discover_service_name: [service, app, application, app_name, name, app_kubernetes_io_name, container, container_name, k8s_container_name, component, workload, job, k8s_job_name]
  # Adds the structured metadata detected_level to entries. [true or false]
  # discover_log_levels: true
  # Rejects pushes until this time; empty disables blocking. [time, e.g. 2026-08-20T10:00:00Z]
  # block_ingestion_until: ""
  # HTTP status for blocked pushes; 200 discards them silently. [integer, 200 to 599]
  # block_ingestion_status_code: 260
  # Per-tenant limits, retention and OTLP rules, see docs/reference/multi-tenancy.md; reloaded when it changes. [path, or empty]
  # per_tenant_override_config: ""
  # Interval for checking the overrides file for changes. [duration, e.g. 1h]
  # per_tenant_override_period: 10s
  # Maximum `limit` of a log query; 0 disables the limit. [integer]
  # max_entries_limit_per_query: 5000
  # Maximum time range of a query; 0 disables the limit. Loki's 30d1h would keep retained logs from being searched. [duration, e.g. 1h]
  # max_query_length: 0s
  # Maximum range of a range aggregation, such as `[1h]`; 0 disables the limit. [duration, e.g. 1h]
  # max_query_range: 0s
  # Maximum age of the data that queries return; 0 disables the limit. [duration, e.g. 1h]
  # max_query_lookback: 0s
  # Maximum series in the result of a metric query; 0 disables the limit. [integer]
  # max_query_series: 500
  # Maximum bytes that a query may read; 0 disables the limit. [size, e.g. 256KiB]
  # max_query_bytes_read: 0B
  # Maximum memory per query; beyond it 400. 0 disables the limit. Loki has no such setting. [size, e.g. 256KiB]
  # max_query_memory: 256MiB
  # Maximum label matchers per query; 0 disables the limit. [integer]
  # max_streams_matchers_per_query: 1000
  # Labels that every stream selector of a query must have a matcher for; other queries get 400. [list of names]
  # required_labels: []
  # Minimum matchers in every stream selector of a query; other queries get 400. [integer]
  # minimum_labels_number: 0
  # Maximum concurrent live tails per tenant; beyond it 429. 0 disables the limit. [integer]
  # max_concurrent_tail_requests: 10
  # Enables index/volume and index/volume_range. If disabled, they return 404. [true or false]
  # volume_enabled: true
  # Maximum series in a volume response. The largest are returned, whereas Loki fails. 0 disables the limit. [integer]
  # volume_max_series: 1000
  # Query timeout; then 504. 0 disables it. [duration, e.g. 1h]
  # query_timeout: 1m
  # Maximum rules per rule group; 0 disables the limit. [integer]
  # ruler_max_rules_per_rule_group: 0
  # Maximum rule groups per tenant; existing groups keep running and can be edited. 0 disables the limit. Loki's 0 would let one tenant's rules use unbounded memory. [integer]
  # ruler_max_rule_groups_per_tenant: 1000
  # Labels, metadata names and JSON or logfmt keys that state a line's level, in the order of precedence. [list of fields]
  # log_level_fields: ["level", "LEVEL", "Level", "log.level", "severity", "SEVERITY", "Severity", "SeverityText", "lvl", "LVL", "Lvl", "severity_text", "Severity_Text", "SEVERITY_TEXT", "levelname", "level_name", "log_level", "loglevel", "LogLevel", "@l", "levelno", "PRIORITY"]
  # Stores equal entries of one push a nanosecond apart, and a retried push once. With `false` they count once, as in Loki. [true or false]
  # keep_duplicate_entries: true
  # Joins the lines of a stack trace, and the parts of a long line. With `false`, each pushed line is an entry, as in Loki. [true or false]
  # join_lines: true
  # Fields of a `_bulk` document, of which the first one present is the line. Without one, the document is the line. [list of fields]
  # bulk_message_fields: ["message", "log"]
  # Fields of a `_bulk` document, of which the first valid one is the timestamp. Without one, the arrival time is used. [list of fields]
  # bulk_time_fields: ["@timestamp", "timestamp"]
  # Fields of a `_bulk` document that become labels, each as `field` or `label=field`. [list of fields]
  # bulk_label_fields: ["index=_index", "service.name", "service.environment", "host.name", "dataset=data_stream.dataset", "dataset=event.dataset", "namespace=kubernetes.namespace", "namespace=kubernetes.namespace_name", "namespace=kubernetes.pod_namespace", "container=kubernetes.container.name", "container=container.name"]
