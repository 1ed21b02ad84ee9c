#include "shims.h"
#include <limits.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <time.h>

// Without it OpenSSL asks the terminal for the passphrase of a key.
static int no_passphrase(char *out, int capacity, int writing, void *context) { return 0; }

static BIO *reader(const void *bytes, size_t count) { return count && count <= INT_MAX ? BIO_new_mem_buf(bytes, (int)count) : NULL; }

static STACK_OF(X509) *certificates(const void *pem, size_t count) {
    BIO *bio = reader(pem, count);
    STACK_OF(X509) *found = sk_X509_new_null();
    X509 *next;
    ERR_clear_error();
    while (bio && found && (next = PEM_read_bio_X509(bio, NULL, no_passphrase, NULL))) sk_X509_push(found, next);
    // The end of the text is the one good reason to stop.
    bool whole = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
    ERR_clear_error();
    BIO_free(bio);
    if (whole && sk_X509_num(found) > 0) return found;
    sk_X509_pop_free(found, X509_free);
    return NULL;
}

static int64_t seconds(const ASN1_TIME *time) {
    struct tm parts;
    return ASN1_TIME_to_tm(time, &parts) ? timegm(&parts) : 0;
}

// ALPN names, each after its length.
static const unsigned char HTTP1[] = "\x08http/1.1";
static const unsigned char HTTP2[] = "\x02h2";

static int choose_protocol(SSL *tls, const unsigned char **out, unsigned char *out_count, const unsigned char *offered,
                           unsigned offered_count, void *context) {
    bool is_http2 = SSL_get_app_data(tls) == HTTP2;
    const unsigned char *ours = is_http2 ? HTTP2 : HTTP1;
    int chosen = SSL_select_next_proto((unsigned char **)out, out_count, ours, ours[0] + 1u, offered, offered_count);
    if (chosen == OPENSSL_NPN_NEGOTIATED) return SSL_TLSEXT_ERR_OK;
    return is_http2 ? SSL_TLSEXT_ERR_ALERT_FATAL : SSL_TLSEXT_ERR_NOACK;
}

static bool show(SSL_CTX *context, STACK_OF(X509) *chain, EVP_PKEY *key) {
    if (SSL_CTX_use_certificate(context, sk_X509_value(chain, 0)) != 1) return false;
    for (int i = 1; i < sk_X509_num(chain); i++) {
        if (SSL_CTX_add1_chain_cert(context, sk_X509_value(chain, i)) != 1) return false;
    }
    return SSL_CTX_use_PrivateKey(context, key) == 1 && SSL_CTX_check_private_key(context) == 1;
}

static bool ask(SSL_CTX *context, STACK_OF(X509) *authorities, bool required) {
    for (int i = 0; i < sk_X509_num(authorities); i++) {
        X509 *authority = sk_X509_value(authorities, i);
        if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority) != 1) return false;
        if (SSL_CTX_add_client_CA(context, authority) != 1) return false;
    }
    // An intermediate authority in the file is trusted without its root.
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | (required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0), NULL);
    return true;
}

static void configure(SSL_CTX *context) {
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_CIPHER_SERVER_PREFERENCE);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    // Clients come back with tickets: nothing of them is kept here. Who shows a certificate needs the name.
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_session_id_context(context, (const unsigned char *)"sigyn", 5);
    SSL_CTX_set_alpn_select_cb(context, choose_protocol, NULL);
}

shim_tls_context *shim_tls_context_new(const shim_tls_files *files, int64_t *not_after, shim_tls_problem *problem) {
    STACK_OF(X509) *chain = certificates(files->chain, files->chain_count);
    STACK_OF(X509) *authorities = files->authorities ? certificates(files->authorities, files->authorities_count) : NULL;
    BIO *bio = reader(files->key, files->key_count);
    EVP_PKEY *key = bio ? PEM_read_bio_PrivateKey(bio, NULL, no_passphrase, NULL) : NULL;
    SSL_CTX *context = SSL_CTX_new(TLS_server_method());
    *problem = !chain                              ? SHIM_TLS_NO_CERTIFICATE
               : !key                              ? SHIM_TLS_NO_KEY
               : files->authorities && !authorities ? SHIM_TLS_NO_AUTHORITY
                                                   : SHIM_TLS_UNUSABLE;
    bool good = context && *problem == SHIM_TLS_UNUSABLE;
    // Ciphers of TLS 1.2; those of 1.3 are all good. Level 1 takes certificates of small or old authorities, as many companies have.
    good = good && SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20:!aNULL:@SECLEVEL=1") == 1;
    good = good && SSL_CTX_set_min_proto_version(context, files->only_13 ? TLS1_3_VERSION : TLS1_2_VERSION) == 1;
    good = good && show(context, chain, key) && (!authorities || ask(context, authorities, files->requires_client));
    if (good) {
        *not_after = seconds(X509_get0_notAfter(sk_X509_value(chain, 0)));
        configure(context);
    }
    sk_X509_pop_free(chain, X509_free);
    sk_X509_pop_free(authorities, X509_free);
    EVP_PKEY_free(key);
    BIO_free(bio);
    ERR_clear_error();
    if (good) return context;
    SSL_CTX_free(context);
    return NULL;
}

static X509 *self_signed(EVP_PKEY *key) {
    X509 *made = X509_new();
    X509_NAME *name = made ? X509_get_subject_name(made) : NULL;
    bool good = name && X509_set_version(made, 2) && ASN1_INTEGER_set(X509_get_serialNumber(made), 1);
    good = good && X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, (const unsigned char *)"sigyn cluster", -1, -1, 0);
    good = good && X509_set_issuer_name(made, name) && ASN1_TIME_set(X509_getm_notBefore(made), 0);
    // RFC 5280, 4.1.2.5: no expiry.
    good = good && ASN1_TIME_set_string(X509_getm_notAfter(made), "99991231235959Z");
    if (good && X509_set_pubkey(made, key) && X509_sign(made, key, NULL)) return made;
    X509_free(made);
    return NULL;
}

shim_tls_context *shim_tls_context_from_seed(const uint8_t *seed, uint8_t *pin) {
    EVP_PKEY *key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, seed, 32);
    X509 *certificate = key ? self_signed(key) : NULL;
    SSL_CTX *context = certificate ? SSL_CTX_new(TLS_server_method()) : NULL;
    unsigned char *info = NULL;
    int count = context ? i2d_PUBKEY(key, &info) : 0;
    bool good = count > 0 && shim_sha256(info, (size_t)count, pin) && SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1;
    good = good && SSL_CTX_use_certificate(context, certificate) == 1 && SSL_CTX_use_PrivateKey(context, key) == 1;
    if (good) configure(context);
    OPENSSL_free(info);
    X509_free(certificate);
    EVP_PKEY_free(key);
    ERR_clear_error();
    if (good) return context;
    SSL_CTX_free(context);
    return NULL;
}

void shim_tls_context_disable_tickets(shim_tls_context *context) { SSL_CTX_set_num_tickets(context, 0); }

void shim_tls_context_free(shim_tls_context *context) { SSL_CTX_free(context); }

shim_tls *shim_tls_new(shim_tls_context *context) {
    SSL *tls = SSL_new(context);
    BIO *in = BIO_new(BIO_s_mem()), *out = BIO_new(BIO_s_mem());
    if (!tls || !in || !out) {
        SSL_free(tls);
        BIO_free(in);
        BIO_free(out);
        return NULL;
    }
    SSL_set_bio(tls, in, out);
    SSL_set_accept_state(tls);
    return tls;
}

bool shim_tls_require_http2(shim_tls *tls) { return SSL_set_app_data(tls, (void *)HTTP2) == 1; }

void shim_tls_free(shim_tls *tls) { SSL_free(tls); }

bool shim_tls_is_agreed(const shim_tls *tls) { return SSL_is_init_finished(tls); }

bool shim_tls_feed(shim_tls *tls, const void *bytes, size_t count) {
    return count <= INT_MAX && BIO_write(SSL_get_rbio(tls), bytes, (int)count) == (int)count;
}

static ptrdiff_t outcome(SSL *tls) {
    switch (SSL_get_error(tls, 0)) {
    case SSL_ERROR_WANT_READ: return SHIM_TLS_WAITS;
    case SSL_ERROR_ZERO_RETURN: return SHIM_TLS_ENDED;
    default: return SHIM_TLS_FAILED;
    }
}

ptrdiff_t shim_tls_read(shim_tls *tls, void *out, size_t capacity) {
    size_t count = 0;
    ERR_clear_error();
    return SSL_read_ex(tls, out, capacity, &count) ? (ptrdiff_t)count : outcome(tls);
}

ptrdiff_t shim_tls_write(shim_tls *tls, const void *bytes, size_t count) {
    size_t written = 0;
    ERR_clear_error();
    return SSL_write_ex(tls, bytes, count, &written) ? (ptrdiff_t)written : outcome(tls);
}

void shim_tls_end(shim_tls *tls) {
    ERR_clear_error();
    if (SSL_is_init_finished(tls)) SSL_shutdown(tls);
}

size_t shim_tls_sealed(shim_tls *tls) { return BIO_ctrl_pending(SSL_get_wbio(tls)); }

size_t shim_tls_take(shim_tls *tls, void *out, size_t capacity) {
    int count = BIO_read(SSL_get_wbio(tls), out, capacity > INT_MAX ? INT_MAX : (int)capacity);
    return count > 0 ? (size_t)count : 0;
}
