#include "shims.h"
#include <arpa/inet.h>
#include <curl/curl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

struct shim_exchange { CURL *curl; };

shim_exchange *shim_exchange_new(void) {
    curl_global_init(CURL_GLOBAL_DEFAULT);
    CURL *curl = curl_easy_init();
    if (!curl) return NULL;
    shim_exchange *x = malloc(sizeof *x);
    if (!x) { curl_easy_cleanup(curl); return NULL; }
    x->curl = curl;
    return x;
}

void shim_exchange_free(shim_exchange *x) {
    curl_easy_cleanup(x->curl);
    free(x);
}

bool shim_set_authorities(void *curl, const char *own) {
    const char *file = own ? own : getenv("SSL_CERT_FILE");
    // A libcurl from Debian, in a tarball on Amazon Linux or RHEL.
    static const char red_hat[] = "/etc/pki/tls/certs/ca-bundle.crt";
    char *built_in = NULL;
    if (!file && curl_easy_getinfo(curl, CURLINFO_CAINFO, &built_in) == CURLE_OK && built_in && access(built_in, R_OK) != 0 &&
        access(red_hat, R_OK) == 0)
        file = red_hat;
    if (file) curl_easy_setopt(curl, CURLOPT_CAINFO, file);
    // Otherwise libcurl would also trust the system's directory.
    if (own) curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
    return file != NULL;
}

static bool is_loopback(const char *url) {
    CURLU *parts = curl_url();
    char *host = NULL;
    struct in_addr address;
    bool result = parts && curl_url_set(parts, CURLUPART_URL, url, 0) == CURLUE_OK && curl_url_get(parts, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
                  (strcasecmp(host, "localhost") == 0 || strcmp(host, "[::1]") == 0 ||
                   (inet_pton(AF_INET, host, &address) == 1 && ntohl(address.s_addr) >> 24 == 127));
    curl_free(host);
    curl_url_cleanup(parts);
    return result;
}

// Go's programs also accept "*.example" and "host:port" in no_proxy; libcurl needs ".example" and "host".
static void set_no_proxy(CURL *curl, const char *url) {
    const char *variable = getenv("no_proxy") ? getenv("no_proxy") : getenv("NO_PROXY");
    if (!variable || !strpbrk(variable, "*:")) return;
    CURLU *parsed = curl_url();
    char *entries = strdup(variable), *list = calloc(strlen(variable) + 2, 1), *port = NULL, *rest = NULL;
    if (parsed && entries && list && curl_url_set(parsed, CURLUPART_URL, url, 0) == CURLUE_OK
        && curl_url_get(parsed, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) == CURLUE_OK) {
        for (char *entry = strtok_r(entries, ", ", &rest); entry; entry = strtok_r(NULL, ", ", &rest)) {
            char *colon = strchr(entry, ':');
            if (colon && colon == strrchr(entry, ':')) {
                if (strcmp(colon + 1, port) != 0) continue;
                *colon = 0;
            }
            if (*list) strcat(list, ",");
            strcat(list, entry + (strncmp(entry, "*.", 2) == 0));
        }
        curl_easy_setopt(curl, CURLOPT_NOPROXY, list);
    }
    curl_free(port);
    curl_url_cleanup(parsed);
    free(entries);
    free(list);
}

void shim_set_proxy(void *curl, const char *url, const char *own) {
    set_no_proxy(curl, url);
    // libcurl reads the other variables itself.
    const char *uppercase = strncasecmp(url, "http:", 5) == 0 && !getenv("http_proxy") ? getenv("HTTP_PROXY") : NULL;
    if (own || uppercase) curl_easy_setopt(curl, CURLOPT_PROXY, own ? own : uppercase);
    if (!own && is_loopback(url)) curl_easy_setopt(curl, CURLOPT_NOPROXY, "*");
}

struct upload { const uint8_t *bytes; size_t count, sent; };

static size_t send_part(char *out, size_t size, size_t n, void *context) {
    struct upload *u = context;
    size_t part = size * n;
    if (part > u->count - u->sent) part = u->count - u->sent;
    memcpy(out, u->bytes + u->sent, part);
    u->sent += part;
    return part;
}

// curl rewinds when it sends a body again over a fresh connection.
static int rewind_upload(void *context, curl_off_t offset, int origin) {
    struct upload *u = context;
    if (origin != SEEK_SET || offset < 0 || (size_t)offset > u->count) return CURL_SEEKFUNC_CANTSEEK;
    u->sent = (size_t)offset;
    return CURL_SEEKFUNC_OK;
}

struct receiver { const shim_exchange_request *request; };

static size_t header_line(char *line, size_t size, size_t n, void *context) {
    const shim_exchange_request *r = ((struct receiver *)context)->request;
    return r->on_header(r->context, line, size * n) ? size * n : 0;
}

static size_t body_part(char *bytes, size_t size, size_t n, void *context) {
    const shim_exchange_request *r = ((struct receiver *)context)->request;
    return r->on_body(r->context, bytes, size * n) ? size * n : 0;
}

static int progress(void *context, curl_off_t down_total, curl_off_t down, curl_off_t up_total, curl_off_t up) {
    const shim_exchange_request *r = ((struct receiver *)context)->request;
    return r->on_progress(r->context) ? 0 : 1;
}

// libcurl parses its whole bundle of authorities for each connection, which takes longer than a request to S3. The system's directory has the
// same ones and is searched by hash; so the bundle is used only once the directory has proved insufficient.
static atomic_bool needs_bundle;

static CURLcode perform_with_system_authorities(CURL *c, char *error) {
    char *bundle = NULL, *directory = NULL;
    curl_easy_getinfo(c, CURLINFO_CAINFO, &bundle);
    curl_easy_getinfo(c, CURLINFO_CAPATH, &directory);
    if (!bundle || !directory || atomic_load(&needs_bundle)) return curl_easy_perform(c);
    curl_easy_setopt(c, CURLOPT_CAINFO, NULL);
    CURLcode code = curl_easy_perform(c);
    if (code != CURLE_PEER_FAILED_VERIFICATION && code != CURLE_SSL_CACERT_BADFILE) return code;
    // The request has not been sent.
    curl_easy_setopt(c, CURLOPT_CAINFO, bundle);
    error[0] = 0;
    code = curl_easy_perform(c);
    if (code == CURLE_OK) atomic_store(&needs_bundle, true);
    return code;
}

// Ubuntu 22.04 has libcurl 7.81, which lacks CURLOPT_PROTOCOLS_STR.
static CURLcode allow_protocols(CURL *c, long protocols) {
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    return curl_easy_setopt(c, CURLOPT_PROTOCOLS, protocols);
#pragma GCC diagnostic pop
}

// The method "MAIL" submits the body over SMTP. Its `headers` are "from:ADDRESS", "to:ADDRESS", "user:NAME", "password:TEXT" and "tls:",
// which requires STARTTLS. `recipients` must outlive the transfer.
static CURLcode set_envelope(CURL *c, const shim_exchange_request *r, struct curl_slist **recipients) {
    CURLcode code = allow_protocols(c, CURLPROTO_SMTP | CURLPROTO_SMTPS);
    for (const char *const *line = r->headers; code == CURLE_OK && line && *line; line++) {
        const char *value = strchr(*line, ':') + 1;
        if (strncmp(*line, "from:", 5) == 0) code = curl_easy_setopt(c, CURLOPT_MAIL_FROM, value);
        if (strncmp(*line, "to:", 3) == 0 && !(*recipients = curl_slist_append(*recipients, value))) code = CURLE_OUT_OF_MEMORY;
        if (strncmp(*line, "user:", 5) == 0) code = curl_easy_setopt(c, CURLOPT_USERNAME, value);
        if (strncmp(*line, "password:", 9) == 0) code = curl_easy_setopt(c, CURLOPT_PASSWORD, value);
        if (strncmp(*line, "tls:", 4) == 0) code = curl_easy_setopt(c, CURLOPT_USE_SSL, (long)CURLUSESSL_ALL);
    }
    // libcurl would prefer any other mechanism that the server offers, even one that needs a Kerberos ticket or a cleartext password store.
    curl_easy_setopt(c, CURLOPT_LOGIN_OPTIONS, "AUTH=PLAIN;AUTH=LOGIN");
    curl_easy_setopt(c, CURLOPT_HTTPHEADER, NULL);
    curl_easy_setopt(c, CURLOPT_MAIL_RCPT, *recipients);
    // QUIT is then part of this transfer. The overall timeout does not apply to it.
    curl_easy_setopt(c, CURLOPT_FORBID_REUSE, 1L);
    curl_easy_setopt(c, CURLOPT_SERVER_RESPONSE_TIMEOUT, r->timeout_ms < 3600000 ? r->timeout_ms / 1000 + 1 : 3600L);
    return code;
}

int shim_exchange_perform(shim_exchange *x, const shim_exchange_request *r, long *status, char *error) {
    CURL *c = x->curl;
    curl_easy_reset(c);  // keeps connections
    error[0] = 0;
    *status = 0;
    struct curl_slist *list = curl_slist_append(NULL, "Expect:");
    for (const char *const *line = r->headers; line && *line; line++) list = curl_slist_append(list, *line);
    struct receiver receiver = {r};
    struct upload upload = {r->body, r->body_count, 0};
    curl_easy_setopt(c, CURLOPT_URL, r->url);
    curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    // A signed path must arrive as it was signed: no `..` and `.` taken out.
    curl_easy_setopt(c, CURLOPT_PATH_AS_IS, 1L);
    allow_protocols(c, CURLPROTO_HTTP | CURLPROTO_HTTPS);
    curl_easy_setopt(c, CURLOPT_HTTPHEADER, list);
    curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, r->timeout_ms);
    curl_easy_setopt(c, CURLOPT_CONNECTTIMEOUT_MS, r->connect_timeout_ms);
    if (r->stall_seconds > 0) {
        curl_easy_setopt(c, CURLOPT_LOW_SPEED_LIMIT, 1L);
        curl_easy_setopt(c, CURLOPT_LOW_SPEED_TIME, r->stall_seconds);
    }
    curl_easy_setopt(c, CURLOPT_BUFFERSIZE, 64L << 10);
    curl_easy_setopt(c, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(c, CURLOPT_ERRORBUFFER, error);
    curl_easy_setopt(c, CURLOPT_HEADERFUNCTION, header_line);
    curl_easy_setopt(c, CURLOPT_HEADERDATA, &receiver);
    curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, body_part);
    curl_easy_setopt(c, CURLOPT_WRITEDATA, &receiver);
    curl_easy_setopt(c, CURLOPT_XFERINFOFUNCTION, progress);
    curl_easy_setopt(c, CURLOPT_XFERINFODATA, &receiver);
    curl_easy_setopt(c, CURLOPT_NOPROGRESS, 0L);
    // Without the pin, what follows would trust anybody.
    if (r->pinned_key && curl_easy_setopt(c, CURLOPT_PINNEDPUBLICKEY, r->pinned_key) != CURLE_OK) {
        curl_slist_free_all(list);
        curl_easy_reset(c);
        return CURLE_NOT_BUILT_IN;
    }
    bool has_authorities = shim_set_authorities(c, r->ca_file);
    if (r->cert_file) curl_easy_setopt(c, CURLOPT_SSLCERT, r->cert_file);
    if (r->key_file) curl_easy_setopt(c, CURLOPT_SSLKEY, r->key_file);
    if (r->skip_verify || r->pinned_key) {
        curl_easy_setopt(c, CURLOPT_SSL_VERIFYPEER, 0L);
        curl_easy_setopt(c, CURLOPT_SSL_VERIFYHOST, 0L);
    }
    shim_set_proxy(c, r->url, r->proxy);
    if (r->unix_socket) curl_easy_setopt(c, CURLOPT_UNIX_SOCKET_PATH, r->unix_socket);
    if (r->no_proxy) curl_easy_setopt(c, CURLOPT_NOPROXY, "*");
    bool is_mail = strcmp(r->method, "MAIL") == 0;
    if (strcmp(r->method, "HEAD") == 0) {
        curl_easy_setopt(c, CURLOPT_NOBODY, 1L);
    } else if (strcmp(r->method, "PUT") == 0 || is_mail) {
        curl_easy_setopt(c, CURLOPT_UPLOAD, 1L);
        curl_easy_setopt(c, CURLOPT_INFILESIZE_LARGE, (curl_off_t)r->body_count);
        curl_easy_setopt(c, CURLOPT_READFUNCTION, send_part);
        curl_easy_setopt(c, CURLOPT_READDATA, &upload);
        curl_easy_setopt(c, CURLOPT_SEEKFUNCTION, rewind_upload);
        curl_easy_setopt(c, CURLOPT_SEEKDATA, &upload);
    } else if (strcmp(r->method, "POST") == 0) {
        curl_easy_setopt(c, CURLOPT_POST, 1L);
        curl_easy_setopt(c, CURLOPT_POSTFIELDS, r->body_count ? (const char *)r->body : "");
        curl_easy_setopt(c, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)r->body_count);
    } else if (strcmp(r->method, "GET") != 0) {
        curl_easy_setopt(c, CURLOPT_CUSTOMREQUEST, r->method);
    }
    struct curl_slist *recipients = NULL;
    CURLcode code = is_mail ? set_envelope(c, r, &recipients) : CURLE_OK;
    if (code == CURLE_OK) code = has_authorities ? curl_easy_perform(c) : perform_with_system_authorities(c, error);
    curl_easy_getinfo(c, CURLINFO_RESPONSE_CODE, status);
    // The last response is that to EHLO, so the server offers neither PLAIN nor LOGIN.
    if (is_mail && code == CURLE_LOGIN_DENIED && *status == 250) {
        curl_easy_setopt(c, CURLOPT_LOGIN_OPTIONS, "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM");
        error[0] = 0;
        code = has_authorities ? curl_easy_perform(c) : perform_with_system_authorities(c, error);
        curl_easy_getinfo(c, CURLINFO_RESPONSE_CODE, status);
    }
    if (code != CURLE_OK && error[0] == 0) strncpy(error, curl_easy_strerror(code), SHIM_EXCHANGE_ERROR_MAX - 1);
    curl_slist_free_all(list);
    curl_slist_free_all(recipients);
    // What is on this stack and in the request goes away now.
    curl_easy_setopt(c, CURLOPT_ERRORBUFFER, NULL);
    curl_easy_setopt(c, CURLOPT_NOPROGRESS, 1L);
    return (int)code;
}
