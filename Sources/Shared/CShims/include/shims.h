// Everything in C that Sigyn calls: see README.md of this folder for why each exists.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <iconv.h>
#include <zstd.h>
#include <zstd_errors.h>
#include <lz4.h>
#include <snappy-c.h>

#ifdef __cplusplus
extern "C" {
#endif
#pragma clang assume_nonnull begin

// ---- checksum.c
uint32_t shim_crc32c(uint32_t seed, const void *_Nullable bytes, size_t count);

// ---- grams.c: the search for any of several sequences of four bytes
// Offset of the first four bytes at or after `from` that one of eight groups admits, or SIZE_MAX. For each of the four places,
// `tables` has 16 bytes by the lower half of a byte, then 16 by its upper half, with a bit for each group.
size_t shim_find_gram(const void *_Nullable bytes, size_t count, size_t from, const uint8_t *_Nonnull tables);

// ---- search.c: substring search over a whole block of concatenated lines
// Offset of the first occurrence of needle in haystack at or after `from`, or SIZE_MAX.
size_t shim_find(const void *_Nullable haystack, size_t count, size_t from, const void *_Nullable needle, size_t needle_count);
// Rows (of rows [0, row_count), row i being bytes ends[i-1]..<ends[i]) that contain the needle: ascending, written to
// `rows_out` (room for row_count). Returns how many. A hit that crosses a row's end does not count.
size_t shim_rows_containing(const void *_Nullable lines, const uint32_t *_Nullable ends, size_t row_count,
                            const void *_Nullable needle, size_t needle_count, uint32_t *_Nullable rows_out);
// The same without regard to case for ASCII letters; the needle is in lower case and has ASCII bytes only.
size_t shim_rows_containing_folded(const void *_Nullable lines, const uint32_t *_Nullable ends, size_t row_count,
                                   const void *_Nullable needle, size_t needle_count, uint32_t *_Nullable rows_out);
// Offset of the first such occurrence at or after `from`, or SIZE_MAX.
size_t shim_find_folded(const void *_Nullable haystack, size_t count, size_t from, const void *_Nullable needle, size_t needle_count);
// First byte at or after `from` that ends a plain run of a JSON string: '"', '\\' or below 0x20. Returns count if none.
size_t shim_json_string_end(const void *_Nullable bytes, size_t count, size_t from);

// ---- regex.cpp: RE2
typedef struct shim_re2 shim_re2;
// NULL on a bad pattern; the reason, worded as Go's regexp words it, goes to `message`.
shim_re2 *_Nullable shim_re2_new(const uint8_t *_Nullable pattern, size_t count, bool dot_matches_newline,
                                 char *message, size_t message_capacity);
void shim_re2_free(shim_re2 *);
int shim_re2_groups(const shim_re2 *);
// Instructions of the compiled form: how dear the pattern was to compile, and is to hold.
int shim_re2_program_size(const shim_re2 *);
// The worst-case steps of one search in `count` bytes.
size_t shim_re2_steps(const shim_re2 *, size_t count);
const char *_Nullable shim_re2_group_name(const shim_re2 *, int group);
// Called before a match, on its thread, whenever a few milliseconds of work may have been done; `slow_bytes` is not 0 if a match over
// so many bytes would exceed SHIM_RE2_STEPS_MAX. A match finds nothing if it returns true.
void shim_re2_set_interrupt(bool (*should_stop)(size_t slow_bytes));
#define SHIM_RE2_STEPS_MAX (1 << 28)
bool shim_re2_match(const shim_re2 *, const void *_Nullable bytes, size_t count);
// Writes start, end of each of `groups` groups (0 is the whole match), -1 for one that took no part.
bool shim_re2_captures(const shim_re2 *, const void *_Nullable bytes, size_t count, size_t from,
                       int64_t *bounds, int groups);

// ---- inflate.c: zlib, whole buffers
// window_bits: 31 gzip (also several members), -15 raw deflate. Returns 0, or a negative zlib error; -100: more than `limit` bytes.
// On success *out is malloc'ed (free it) and *out_count set.
int shim_inflate(const void *_Nullable bytes, size_t count, int window_bits, size_t limit,
                 uint8_t *_Nullable *_Nonnull out, size_t *out_count);
// gzip of a whole buffer at `level`; *out is malloc'ed.
int shim_gzip(const void *_Nullable bytes, size_t count, int level, uint8_t *_Nullable *_Nonnull out, size_t *out_count);

// ---- unpacker.c: packed files piece by piece, several members one after another
typedef enum { SHIM_GZIP, SHIM_ZSTD, SHIM_XZ, SHIM_BZIP2 } shim_packing;
typedef struct shim_unpacker shim_unpacker;
shim_unpacker *_Nullable shim_unpacker_new(shim_packing);
void shim_unpacker_free(shim_unpacker *);
// Unpacks from `bytes` into `out`: *used and *made say how far it got. *between is true where a member has just ended or none has begun.
// Returns 0, or the library's own number of the error. Zeros behind the last member are padding and pass.
int shim_unpacker_step(shim_unpacker *, const void *_Nullable bytes, size_t count, void *out, size_t capacity,
                       size_t *used, size_t *made, bool *between);

// ---- unpack.c: zstd and lz4 frames, whole buffers, also several frames
// Returns 0, or -1: damaged, -2: the input ends early, -3: no memory, -100: more than `limit` bytes. On success *out is malloc'ed.
int shim_unzstd(const void *_Nullable bytes, size_t count, size_t limit, uint8_t *_Nullable *_Nonnull out, size_t *out_count);
int shim_unlz4(const void *_Nullable bytes, size_t count, size_t limit, uint8_t *_Nullable *_Nonnull out, size_t *out_count);

// gzip piece by piece: what each call puts out is malloc'ed and may be nothing; `last` ends the text. NULL, or a negative zlib error.
typedef struct shim_gzip_stream shim_gzip_stream;
shim_gzip_stream *_Nullable shim_gzip_stream_new(int level);
int shim_gzip_stream_write(shim_gzip_stream *, const void *_Nullable bytes, size_t count, bool last,
                           uint8_t *_Nullable *_Nonnull out, size_t *out_count);
void shim_gzip_stream_free(shim_gzip_stream *);

// ---- stream.c: libcurl as a connection, plain or TLS, for what is no HTTP once it is open. Calls answer 0 or a CURLcode.
typedef struct shim_stream shim_stream;
shim_stream *_Nullable shim_stream_new(void);
void shim_stream_free(shim_stream *);
// url: only scheme, host and port count. Files and the proxy's URL may be NULL.
int shim_stream_connect(shim_stream *, const char *url, long timeout_ms, const char *_Nullable ca_file,
                        const char *_Nullable cert_file, const char *_Nullable key_file, const char *_Nullable proxy,
                        bool skip_verify);
// Why a call failed; lives as long as the stream.
const char *shim_stream_error(const shim_stream *, int code);
// Sends all; CURLE_OPERATION_TIMEDOUT (28) when the peer takes nothing for so long.
int shim_stream_send(shim_stream *, const void *_Nullable bytes, size_t count, int timeout_ms);
// Waits for bytes; 28 when none come for so long. *count 0 is the end.
int shim_stream_receive(shim_stream *, void *into, size_t capacity, int timeout_ms, size_t *count);

// ---- digest.c: libcrypto
// Writes the digest named by OpenSSL's `algorithm` to `out`, which has room for 64 bytes. Returns its length, or 0 on failure.
size_t shim_digest(const char *algorithm, const void *_Nullable bytes, size_t count, uint8_t *out);
// `out` has room for 32 bytes; false only when the library refuses.
bool shim_sha256(const void *_Nullable bytes, size_t count, uint8_t *out);
bool shim_hmac_sha256(const void *_Nullable key, size_t key_count, const void *_Nullable bytes, size_t count, uint8_t *out);

// ---- tls.c: a server's end of TLS with libssl; bytes of the socket go in and out by hand
typedef struct ssl_ctx_st shim_tls_context;
typedef struct ssl_st shim_tls;
// PEM. Without authorities clients are not asked for a certificate.
typedef struct {
    const void *_Nullable chain;
    size_t chain_count;
    const void *_Nullable key;
    size_t key_count;
    const void *_Nullable authorities;
    size_t authorities_count;
    bool requires_client;
    bool only_13;
} shim_tls_files;
typedef enum { SHIM_TLS_NO_CERTIFICATE, SHIM_TLS_NO_KEY, SHIM_TLS_NO_AUTHORITY, SHIM_TLS_UNUSABLE } shim_tls_problem;
// NULL: `problem` says why. `not_after`: seconds since 1970 when the certificate ends. To be used by any thread.
shim_tls_context *_Nullable shim_tls_context_new(const shim_tls_files *files, int64_t *not_after, shim_tls_problem *problem);
// A TLS 1.3 server whose Ed25519 key is the 32 bytes of `seed`, with a self-signed certificate. `pin` gets the SHA-256 of its public key info.
shim_tls_context *_Nullable shim_tls_context_from_seed(const uint8_t *seed, uint8_t *pin);
// Sends no TLS 1.3 session tickets. Call it before the context is shared.
void shim_tls_context_disable_tickets(shim_tls_context *);
void shim_tls_context_free(shim_tls_context *);
// One connection; the context may be freed before it. NULL: no memory.
shim_tls *_Nullable shim_tls_new(shim_tls_context *);
// Before the handshake: selects `h2` instead of `http/1.1`, and rejects a client that offers only other protocols. False: no memory.
bool shim_tls_require_http2(shim_tls *);
void shim_tls_free(shim_tls *);
// Whether the handshake is over.
bool shim_tls_is_agreed(const shim_tls *);
// Bytes that came from the socket; false: no memory.
bool shim_tls_feed(shim_tls *, const void *_Nullable bytes, size_t count);
enum { SHIM_TLS_WAITS = 0, SHIM_TLS_ENDED = -1, SHIM_TLS_FAILED = -2 };
// What the client said, as far as it came, and the handshake before it. Count, or one of the three above.
ptrdiff_t shim_tls_read(shim_tls *, void *out, size_t capacity);
// Seals all of at least one byte, once the handshake is over. Count, or one of the three above.
ptrdiff_t shim_tls_write(shim_tls *, const void *bytes, size_t count);
// Says goodbye.
void shim_tls_end(shim_tls *);
// Bytes for the socket.
size_t shim_tls_sealed(shim_tls *);
size_t shim_tls_take(shim_tls *, void *out, size_t capacity);

// From now on, this thread reads zeros where a mapped file was truncated, instead of ending the process with SIGBUS.
void shim_guard_mapped_files(void);
// Whether that has happened since the last call.
bool shim_take_mapped_file_fault(void);

// ---- exchange.c: libcurl easy, one blocking request whose answer comes in parts
// Trusts only `own`, or else SSL_CERT_FILE: a package that brings its own libcurl runs where the built-in path is wrong. False: neither is set.
bool shim_set_authorities(void *curl, const char *_Nullable own);
// Uses `own`, or the proxy of the environment as Go does: also HTTP_PROXY in uppercase, and never for loopback.
void shim_set_proxy(void *curl, const char *url, const char *_Nullable own);
#define SHIM_EXCHANGE_ERROR_MAX 256
typedef struct {
    const char *method;                                    // "GET", "HEAD", "PUT", "POST", "DELETE"; "MAIL": see exchange.c
    const char *url;                                       // sent as it is
    const char *_Nullable const *_Nullable headers;        // "Name: value" lines, NULL-terminated
    const void *_Nullable body;
    size_t body_count;
    long timeout_ms;                                       // of the whole exchange; 0: none
    long connect_timeout_ms;
    long stall_seconds;                                    // no byte for so long ends it; 0: never
    const char *_Nullable ca_file;
    const char *_Nullable cert_file;
    const char *_Nullable key_file;
    const char *_Nullable proxy;                           // a URL; NULL: what the environment says
    const char *_Nullable unix_socket;                     // the path to connect to, instead of the URL's host
    const char *_Nullable pinned_key;                      // "sha256//BASE64"; it replaces the verification of the certificate
    bool skip_verify;
    bool no_proxy;                                         // whatever the environment says of proxies
    // One header line with its line break, the status line too. Answering false ends the exchange with CURLE_WRITE_ERROR (23).
    bool (*on_header)(void *_Nullable context, const char *line, size_t count);
    bool (*on_body)(void *_Nullable context, const char *bytes, size_t count);
    bool (*on_progress)(void *_Nullable context);          // at least once a second; false ends the exchange
    void *_Nullable context;
} shim_exchange_request;
typedef struct shim_exchange shim_exchange;
shim_exchange *_Nullable shim_exchange_new(void);
void shim_exchange_free(shim_exchange *);
// 0 or a CURLcode; `error` has room for SHIM_EXCHANGE_ERROR_MAX bytes.
int shim_exchange_perform(shim_exchange *, const shim_exchange_request *request, long *status, char *error);
// ---- secrets.c: libcrypt and libcrypto
// Hashes a NUL-terminated phrase as `setting` (a stored hash, or a fresh setting) says; false when the setting is none that libcrypt knows.
bool shim_crypt(const char *phrase, const char *setting, char *out, size_t capacity);
// A fresh `$2y$` setting from 16 random bytes; cost 4 to 31.
bool shim_bcrypt_setting(int cost, const uint8_t *random16, char *out, size_t capacity);
// In a time that does not depend on where the bytes differ.
bool shim_equal(const void *a, const void *b, size_t count);

// ---- trigrams.c
// Sets the bit of each trigram of a text in a filter of 2^17 bits, as GramFilter computes it.
void shim_add_trigrams(const uint8_t *text, size_t count, uint64_t *filter);

// ---- marks.c
// Five sets of a bit for each byte, `stride` bytes apart, written four bytes at a time: the kinds of ByteMarks, in their order.
void shim_mark_bytes(const void *text, size_t count, void *marks, size_t stride);
// Likewise six sets: the classes of KeyScanner.
void shim_mark_keys(const void *text, size_t count, void *marks, size_t stride);

// ---- files.c
// The creation time of an open file; false if the file system does not record it.
bool shim_file_birth(int descriptor, int64_t *seconds, uint32_t *nanoseconds);
// Sends what was written on its way to the medium, and does not wait for it.
void shim_begin_sync(int descriptor);
// Whether the file system there is one whose counts of names and readers can be trusted: not one of a network, or one that lies over another.
bool shim_knows_holders(const char *path);
// Whether the file has no name and is open nowhere else; false in doubt.
bool shim_is_last_holder(int descriptor);

// ---- threads.c
// Of the calling thread, whose share of the CPU stays: threads with shorter slices come first when they wake. Linux before 6.12 ignores it.
void shim_set_time_slice(uint64_t nanoseconds);
// The number of cores in the CPU affinity mask.
int shim_affinity_cores(void);
// Raises the soft limit of open files to the hard limit, and returns the limit in effect.
int shim_raise_open_file_limit(void);

// ---- memory.c
// Gives back to the system what the allocator keeps.
void shim_malloc_trim(void);
// A trim leaves the free end of each further arena. While this is on, an arena releases its end when it frees a block.
void shim_malloc_shrink_arenas(bool is_on);
// Limits the allocator's arenas; with `eager`, large blocks go back to the system as soon as they are freed.
void shim_malloc_configure(int arenas, bool eager);
// Makes 24 MiB of this thread's arena writable without touching them. glibc otherwise calls mprotect for every few pages of growth.
void shim_malloc_extend_arena(void);
// Asks for memory that is needed soon; any address will do.
static inline void shim_prefetch(const void *address) { __builtin_prefetch(address); }

#pragma clang assume_nonnull end
#ifdef __cplusplus
}
#endif
