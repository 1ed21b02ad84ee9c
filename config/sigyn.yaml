# Every setting with its default, commented out: take away the # in front of what you change.
# Sizes: 256KiB, 4MB (1 MB = 1024 KB, as in Loki). Durations: 500ms, 1h, 30d. `sigyn check --config FILE` shows the result.

# Every request names its tenant in the header X-Scope-OrgID; off, all data belongs to the tenant `fake`. [true or false]
# auth_enabled: false

server:
  # Where the server listens; port 0 takes a free one. [address, HOST:PORT]
  # listen: "127.0.0.1:3100"
  # The least grave of the log lines written to stderr. [trace, debug, info, notice, warning, error, critical]
  # log_level: "info"
  # Largest push as sent; above it 413. [size, e.g. 256KiB]
  # push_body_max: 100MiB
  # Largest push after decompression; above it 413. Loki's 5000 MiB would let one small gzip body take all memory. [size, e.g. 256KiB]
  # push_decoded_max: 256MiB
  # Bodies of pushes being received and stored at one time; beyond it pushes get 429 with Retry-After. [size, e.g. 256KiB]
  # push_in_flight_max: 256MiB
  # Largest form of a query sent by POST; above it 413. [size, e.g. 256KiB]
  # form_body_max: 10MiB
  # A push of more than 16 MiB may not be more than so many times as large as what was sent, above it 413; 0 is no limit. Real logs reach 50. [number]
  # decompression_ratio_max: 250
  # Largest URL and headers of a request together; above it 431. [size, e.g. 256KiB]
  # header_bytes_max: 64KiB
  # From the first byte of a request (with TLS: of the connection) to the end of its headers; then 408. 0 waits for ever. [duration, e.g. 1h]
  # header_timeout: 30s
  # Bodies that come slower than this a second, over `server.body_rate_window`, are refused with 408; 0 takes any. [size, e.g. 256KiB]
  # body_rate_min: 1KiB
  # The time over which the rate of a body is measured. [duration, e.g. 1h]
  # body_rate_window: 10s
  # Connections that take nothing of their answer for so long are closed; 0 keeps them. [duration, e.g. 1h]
  # write_timeout: 1m
  # Maximum number of connections, lowered to fit the limit of open files; further ones get 429 and are closed. 0 leaves only that limit. [number]
  # connections_max: 10000
  # Connections at one time from one address; 0 is no limit, as all agents behind a proxy share its address. [number]
  # connections_per_address_max: 0
  # Sites whose pages may push, delete and tail here; the browser of a page of any other is refused with 403. Programs need no entry. [list of origins, e.g. https://logs.example:3000]
  # origins_allowed: []
  # Host names under which browsers may reach a loopback server without credentials, besides localhost, IP addresses and the machine's name; others get 403 (DNS rebinding protection). `*` allows all. [list of host names, e.g. logs.example or *.example]
  # hosts_allowed: []
  # A page for reading logs at `/`, for browsers; it asks for credentials where there are any. Off, it is 404. [true or false]
  # page: true
  # Largest read from a connection: large pushes cost fewer system calls with more. [size, e.g. 256KiB]
  # read_buffer: 256KiB
  # Connections without a request for so long are closed; 0 keeps them. [duration, e.g. 1h]
  # idle_timeout: 5m
  # After SIGTERM requests under way have so long to finish before they are cut off; the flush comes after them. [duration, e.g. 1h]
  # stop_timeout: 5s
  # How often certificates and credentials are looked at for changes. [duration, e.g. 1h]
  # reload_interval: 5s

tls:
  # The server's certificate and those between it and its authority, PEM. With it the server speaks TLS and nothing else. [path, or nothing]
  # certificate_file: ""
  # Its private key, PEM without a passphrase. Both files are read again when they change; connections go on. [path, or nothing]
  # key_file: ""
  # Clients must show a certificate that one of these authorities has signed, PEM. [path, or nothing]
  # client_ca_file: ""
  # With `tls.client_ca_file`; optional: a client without a certificate may come too, one with a wrong one may not. [required, optional]
  # client_certificate: "required"
  # The oldest version of TLS that is spoken. [1.2, 1.3]
  # version_min: "1.2"

auth:
  # Credentials and permissions, see docs/security.md; reloaded when it changes. Empty disables authentication. [path, or nothing]
  # credentials_file: ""
  # `/ready` needs no credential, for probes. [true or false]
  # ready_open: true
  # `/metrics` needs no credential; else one with the right `metrics`. [true or false]
  # metrics_open: false

storage:
  # Data directory: catalog, segments and the write-ahead log (folder `wal`), as far as they do not lie elsewhere. One server at a time. [text]
  # directory: "data"
  # Where segments are stored: s3://bucket/prefix, or empty for the data directory. [path, or nothing]
  # store: ""
  # The head in memory is flushed to segments when its entries and labels take this much memory. [size, e.g. 256KiB]
  # head_max: 64MiB
  # … or when its oldest entry arrived so long ago. [duration, e.g. 1h]
  # head_age_max: 15m
  # Full heads that may wait for their flush, all that is held when segments cannot be written; behind them pushes get 503. [number, 1 to 64]
  # heads_waiting_max: 2
  # Pushes that may wait for the write-ahead log; beyond it they get 429 with Retry-After. [size, e.g. 256KiB]
  # push_queue_max: 64MiB
  # Raw bytes of a block, the unit of compression and of reading. [size, e.g. 256KiB]
  # block_size: 2MiB
  # zstd level of segments. [number, 1 to 19]
  # compression_level: 1
  # So many neighbouring segments of one level are merged into one of the next. [number, 2 to 1000]
  # merge_segments_min: 8
  # Most raw bytes in a merged segment. [size, e.g. 256KiB]
  # merge_max: 2GiB
  # When a UTC day is over and has had no new segment for so long, its small segments are merged and its labels summarized. [duration, e.g. 1h]
  # day_settle_time: 10m
  # How often merging, retention and the age of the head are looked at. [duration, e.g. 1h]
  # maintenance_interval: 5s
  # Memory for the directories of open segments. [size, e.g. 256KiB]
  # directory_cache: 64MiB
  # Memory for unpacked pieces of blocks, kept for the next query; 0 keeps none. [size, e.g. 256KiB]
  # block_cache: 128MiB
  # Pushes get 503 with Retry-After when the disk has less than this left. [size, e.g. 256KiB]
  # disk_reserve: 256MiB

s3:
  # Region of the bucket; nothing: AWS_REGION, the profile, the machine's metadata, and us-east-1 with `s3.endpoint`. [path, or nothing]
  # region: ""
  # Address of another server than AWS, such as http://127.0.0.1:8333. Credentials are found as AWS' own tools find them. [path, or nothing]
  # endpoint: ""
  # Where the bucket stands in the address; auto: in the path with `s3.endpoint`, else before the host. [auto, path, virtual_host]
  # addressing: "auto"
  # Authorities to trust instead of the system's, PEM. [path, or nothing]
  # ca_file: ""
  # Server-side encryption to request; `bucket` uses the bucket's default. [bucket, AES256, aws:kms]
  # encryption: "bucket"
  # ID or ARN of the key for SSE-KMS; it implies `aws:kms`. [path, or nothing]
  # kms_key_id: ""
  # Storage class of segments. New segments are soon merged, so classes with a minimum duration cost extra. [STANDARD, INTELLIGENT_TIERING, STANDARD_IA, ONEZONE_IA, GLACIER_IR]
  # storage_class: "STANDARD"
  # Send `Content-MD5` with uploads, which a bucket with Object Lock requires. [true or false]
  # content_md5: false
  # Requests at one time; further ones wait for their turn. [number, 1 to 1000]
  # connections_max: 96
  # Time for one attempt as a whole; a part of `s3.part_size` must go up within it. [duration, e.g. 1h]
  # timeout: 30s
  # An attempt in which no byte moves for so long is given up; whole seconds. [duration, e.g. 1h]
  # stall_timeout: 10s
  # Attempts of a request that fails for a while: no connection, 5xx, SlowDown. [number, 1 to 20]
  # attempts_max: 4
  # A read without an answer for so long is asked for once more, at most one read in ten; likewise the write of a WAL object, after at most 500ms. 0: never. [duration, e.g. 1h]
  # hedge_after: 1s
  # Segments of more than two such parts are uploaded part by part. [size, e.g. 256KiB]
  # part_size: 16MiB
  # Folder for what was read from the bucket; nothing: `cache` in the data directory. One server each. [path, or nothing]
  # cache_directory: ""
  # Most bytes in that folder; 0: nothing is kept. [size, e.g. 256KiB]
  # cache_size: 10GiB
  # Delay before a merged, expired or erased segment is deleted from the bucket; longer than `limits.query_timeout`. [duration, e.g. 1h]
  # orphan_grace: 1h

catalog:
  # Where the catalog lies: nothing: in the data directory; `s3`: in the bucket of `storage.store`; `dynamodb://TABLE/CLUSTER`. All servers that name the same place are one store. See docs/cluster.md. [path, or nothing]
  # store: ""
  # Address of the table's server, where it is not AWS' own. [path, or nothing]
  # endpoint: ""
  # Region of the table; nothing: that of the bucket. [path, or nothing]
  # region: ""

cluster:
  # The address for requests of other nodes, over TLS with a key from the bucket; not for clients. [address, HOST:PORT]
  # listen: "0.0.0.0:3101"
  # Under which address they find it, HOST:PORT; nothing: the one from which the bucket is reached. [path, or nothing]
  # address: ""
  # Who does not answer a query for so long has its log read from the bucket. [duration, e.g. 1h]
  # head_timeout: 1s
  # Who has given no sign of life for so long is dead: another server takes over what it had. [duration, e.g. 1h]
  # dead_after: 30s
  # Cache for the unflushed entries of other nodes that recent queries have needed. What does not fit counts as memory of its query, and the fullest node is told to flush. [size, e.g. 256KiB]
  # heads_max: 512MiB
  # A query over more raw bytes of segments, or a quarter as many if it parses lines, runs on all nodes; 0 distributes every query. [size, e.g. 256KiB]
  # distribute_above: 256MiB
  # When lines of other servers cannot be had, answer without them, with a warning, instead of 503. Grafana's log explorer is always answered so. [true or false]
  # partial_answers: false

wal:
  # Where a push lies before its 204: `disk`: in the data directory; `object`: in the bucket, so that no machine is missed; `auto`: in the bucket if the catalog is outside the data directory, too. [auto, disk, object]
  # ack: "auto"
  # always: fdatasync before each answer (group commit), survives power loss; interval: power loss may take the last `wal.sync_interval`; off: survives only the end of the process. [always, interval, off]
  # sync: "always"
  # Longest time between two fdatasyncs with `wal.sync: interval`. [duration, e.g. 1h]
  # sync_interval: 1s
  # A log in the bucket gets an object at most so often: pushes wait for company. Each is a request that costs money. [duration, e.g. 1h]
  # object_interval: 250ms
  # A WAL object is written at once when so many bytes of entries are waiting. Smaller values cost more requests. [size, e.g. 256KiB]
  # object_full: 768KiB
  # Maximum size of a WAL object with several pushes. [size, e.g. 256KiB]
  # object_max: 8MiB

retention:
  # Segments whose newest entry is older are deleted; 0 keeps all. [duration, e.g. 1h]
  # period: 0s
  # When all segments together take more, the oldest are deleted; 0 keeps all. [size, e.g. 256KiB]
  # size_max: 0B
  # Delay before a shorter retention or a clock jump deletes anything; 0 disables it. See docs/recovery.md. [duration, e.g. 1h]
  # grace_period: 1d

deletes:
  # Entries can be deleted over `/loki/api/v1/delete`; off, it answers 400 `Retention is not enabled`. [true or false]
  # enabled: true
  # Deleted entries are hidden at once, and stay in the segments for so long: a request can be cancelled meanwhile. [duration, e.g. 1h]
  # cancel_period: 1d

query:
  # Threads that read and search blocks; 0 takes one for each available core, at most one for each 64 MiB of `memory.max`. [number, 0 to 1024]
  # threads: 0
  # Queries that run at one time; more of them wait. Heavy ones, by what they would read, leave half of the places to light ones. [number, 1 to 100000]
  # concurrent_max: 16
  # Bytes of lines that the heavy queries which run may be about to read, each counted for at most a quarter; heavy is what would read more than a 64th. [size, e.g. 256KiB]
  # bytes_in_flight_max: 4GiB
  # Light queries of one tenant that may wait, and as many heavy ones; further ones get 429, `too many outstanding requests`. [number, 0 to 1000000]
  # queue_max: 200
  # Memory of all queries together and of answers that are being sent; beyond it they get 429, and 400 where one alone needs more. 0 is no limit. One query's: `limits.max_query_memory`. [size, e.g. 256KiB]
  # memory_max: 1GiB
  # Memory for what aggregations came to in the past, minute by minute, kept for the next refresh of a dashboard and the next evaluation of a rule; 0 keeps none. [size, e.g. 256KiB]
  # parts_cache: 16MiB
  # A query may name several tenants, `X-Scope-OrgID: a|b`. [true or false]
  # multi_tenant_queries_enabled: false
  # A tail that has run for so long is closed with 1011; 0 is no limit. [duration, e.g. 1h]
  # tail_max_duration: 1h
  # Lines that may wait for a tail; what comes on top is dropped and named in `dropped_entries`. [size, e.g. 256KiB]
  # tail_buffer: 8MiB

memory:
  # Maximum memory of the server; `auto` is 85% of the cgroup's limit or of the machine's memory. Defaults are scaled down to fit, and limits that are set must add up to less (operating.md). Close to it, pushes and queries get 429. 0 disables it. [size, or auto]
  # max: auto

ruler:
  # Rules can be listed and changed over HTTP; off, these routes are 404, and rules come from `ruler.directory`. [true or false]
  # enable_api: true
  # How often groups without an `interval` are evaluated. [duration, e.g. 1h]
  # evaluation_interval: 1m
  # Folder with files of rules in a folder for each tenant, `DIR/TENANT/FILE`; without `auth_enabled` also `DIR/FILE`. [path, or nothing]
  # directory: ""
  # How often that folder is looked at. Rules set over HTTP count at once, which takes Loki up to its 1m. [duration, e.g. 1h]
  # poll_interval: 10s
  # Webhook of Slack, Discord, Mattermost, Teams or a compatible chat that gets alerts. See docs/alerting.md. [URL, or empty]
  # chat_url: ""
  # ARN of an Amazon SNS topic that gets alerts, for e-mail and SMS. [path, or nothing]
  # sns_topic_arn: ""
  # Interval at which a firing alert is repeated to chats, webhooks and SNS. [duration, e.g. 1h]
  # chat_resend_delay: 4h
  # Alertmanagers: each gets every alert, at `/api/v2/alerts` below its address. [list of URLs, e.g. http://127.0.0.1:9093]
  # alertmanager_url: []
  # Alertmanagers hear again of an alert after so long. [duration, e.g. 1h]
  # resend_delay: 1m
  # Address that links in alerts begin with: Grafana's, or this server's. [path, or nothing]
  # external_url: ""
  # Labels that alerts get on their way out, where they have none of the name. [list of labels, e.g. site=lab]
  # external_labels: []
  # Grafana's data source for these links. [path, or nothing]
  # datasource_uid: ""
  # Where recorded series go by Prometheus' remote write, e.g. http://127.0.0.1:9090/api/v1/write. [URL, or empty]
  # remote_write_url: ""
  # Recorded series wait so long for company; the state of alerts is kept as often. [duration, e.g. 1h]
  # batch_send_deadline: 5s
  # Recorded series wait on the disk while nobody takes them; beyond this the oldest are dropped. [size, e.g. 256KiB]
  # queue_max: 1GiB
  # Evaluations that were missed while the server was down are made afterwards, of the last so long; 0 leaves holes. [duration, e.g. 1h]
  # catch_up_max: 1h
  # They begin so long after the start: agents first bring the lines that they have held. [duration, e.g. 1h]
  # catch_up_delay: 10s
  # File with further receivers, credentials, TLS and relabeling; see docs/alerting.md. [path, or nothing]
  # receivers_file: ""

limits:
  # Pushed bytes a second for each tenant, above it 429; 0 is no limit. Loki's 4 would refuse the first gigabyte of a new user. [MiB (a second where it is a rate)]
  # ingestion_rate_mb: 512
  # Pushed bytes that may come at once. Loki's 6 would refuse the first gigabyte of a new user. [MiB (a second where it is a rate)]
  # ingestion_burst_size_mb: 1024
  # Pushed bytes a second for each stream, above it 429; 0 is no limit. Loki's 3MB protects a chunk per stream, which is not kept here. [size, e.g. 256KiB]
  # per_stream_rate_limit: 512MiB
  # Pushed bytes of one stream that may come at once. Loki: 15MB, see above. [size, e.g. 256KiB]
  # per_stream_rate_limit_burst: 1GiB
  # Streams in memory for each tenant, above it 429; 0 is no limit. Loki's 5000 protects a chunk per stream, which is not kept here. [number]
  # max_global_streams_per_user: 100000
  # Longest line, above it 400; 0 is no limit. [size, e.g. 256KiB]
  # max_line_size: 256KiB
  # Cut longer lines instead of refusing them. [true or false]
  # max_line_size_truncate: false
  # Longest label name. [size, e.g. 256KiB]
  # max_label_name_length: 1KiB
  # Longest label value. [size, e.g. 256KiB]
  # max_label_value_length: 2KiB
  # Most labels of a stream, a discovered service_name not counted. [number]
  # max_label_names_per_series: 15
  # Refuse entries older than the next setting. [true or false]
  # reject_old_samples: true
  # Oldest age of an entry that is pushed. [duration, e.g. 1h]
  # reject_old_samples_max_age: 1w
  # How far in the future an entry may lie. [duration, e.g. 1h]
  # creation_grace_period: 10m
  # Entries may bring structured metadata. [true or false]
  # allow_structured_metadata: true
  # Most structured metadata of an entry; 0 is no limit. [size, e.g. 256KiB]
  # max_structured_metadata_size: 64KiB
  # Most structured metadata names of an entry; 0 is no limit. [number]
  # max_structured_metadata_entries_count: 128
  # The first of these labels that a stream has becomes its label service_name; an empty list switches it off. [list of names]
  # discover_service_name: [service, app, application, app_name, name, app_kubernetes_io_name, container, container_name, k8s_container_name, component, workload, job, k8s_job_name]
  # Entries without a level get detected_level as structured metadata. [true or false]
  # discover_log_levels: true
  # Pushes are refused up to this time; nothing: never. [time, e.g. 2026-08-20T10:00:00Z]
  # block_ingestion_until: ""
  # What blocked pushes are answered with; with 200 they are dropped without a word. [number, 200 to 599]
  # block_ingestion_status_code: 260
  # Per-tenant limits, retention and OTLP rules, see docs/multi-tenancy.md; reloaded when it changes. [path, or nothing]
  # per_tenant_override_config: ""
  # How often that file is looked at. [duration, e.g. 1h]
  # per_tenant_override_period: 10s
  # Largest `limit` of a log query; 0 is no limit. [number]
  # max_entries_limit_per_query: 5000
  # Longest time from start to end of a query; 0 is no limit. [duration, e.g. 1h]
  # max_query_length: 30d1h
  # Longest range in brackets, `[1h]`; 0 is no limit. [duration, e.g. 1h]
  # max_query_range: 0s
  # Data older than this is not queried; 0 is no limit. [duration, e.g. 1h]
  # max_query_lookback: 0s
  # Most series of a metric query; 0 is no limit. [number]
  # max_query_series: 500
  # Most bytes a query may read; 0 is no limit. [size, e.g. 256KiB]
  # max_query_bytes_read: 0B
  # Most memory that the parts of one answer may take, above it 400; 0 is no limit. Not a setting of Loki's. [size, e.g. 256KiB]
  # max_query_memory: 256MiB
  # Most matchers of a query; 0 is no limit. [number]
  # max_streams_matchers_per_query: 1000
  # Tails at one time for each tenant, above it 429; 0 is no limit. [number]
  # max_concurrent_tail_requests: 10
  # Answer index/volume and index/volume_range; switched off they are 404. [true or false]
  # volume_enabled: true
  # Most groups in an answer of volumes, the largest ones; 0 is no limit. Loki refuses to answer where there are more. [number]
  # volume_max_series: 1000
  # A query that takes longer ends with 504; 0 is no limit. [duration, e.g. 1h]
  # query_timeout: 1m
  # Most rules of a group; 0 is no limit. [number]
  # ruler_max_rules_per_rule_group: 0
  # Most rule groups of a tenant; 0 is no limit. [number]
  # ruler_max_rule_groups_per_tenant: 0
