#include "shims.h"
#include <openssl/evp.h>
#include <pthread.h>

size_t shim_digest(const char *algorithm, const void *bytes, size_t count, uint8_t *out) {
    const EVP_MD *type = EVP_get_digestbyname(algorithm);
    unsigned int written = 0;
    return type && EVP_Digest(bytes, count, out, &written, type, NULL) == 1 ? written : 0;
}

bool shim_sha256(const void *bytes, size_t count, uint8_t *out) {
    return EVP_Digest(bytes, count, out, NULL, EVP_sha256(), NULL) == 1;
}

static pthread_key_t hmac_key;
static bool has_hmac_key;

static void free_hmac(void *context) { EVP_MAC_CTX_free(context); }

static void create_hmac_key(void) { has_hmac_key = pthread_key_create(&hmac_key, free_hmac) == 0; }

// Each thread keeps its context, because creating one takes longer than hashing a log line.
static EVP_MAC_CTX *thread_hmac(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, create_hmac_key);
    if (!has_hmac_key) return NULL;
    EVP_MAC_CTX *context = pthread_getspecific(hmac_key);
    if (context) return context;

    EVP_MAC *hmac = EVP_MAC_fetch(NULL, "HMAC", NULL);
    context = hmac ? EVP_MAC_CTX_new(hmac) : NULL;
    EVP_MAC_free(hmac);
    OSSL_PARAM digest[] = {OSSL_PARAM_construct_utf8_string("digest", "SHA256", 0), OSSL_PARAM_END};
    bool is_ready = context && EVP_MAC_CTX_set_params(context, digest) == 1;
    if (is_ready && pthread_setspecific(hmac_key, context) == 0) return context;
    EVP_MAC_CTX_free(context);
    return NULL;
}

bool shim_hmac_sha256(const void *key, size_t key_count, const void *bytes, size_t count, uint8_t *out) {
    EVP_MAC_CTX *context = thread_hmac();
    // A null key would mean "the key of last time".
    if (!context || EVP_MAC_init(context, key_count ? key : "", key_count, NULL) != 1) return false;
    if (EVP_MAC_update(context, bytes, count) != 1) return false;
    size_t written = 0;
    return EVP_MAC_final(context, out, &written, 32) == 1 && written == 32;
}
