#include "jose_shims.h"

#include <cjose/cjose.h>
#include <limits.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>

shim_jose_key *shim_jose_key_import(const char *json, size_t count) {
    cjose_err error;
    cjose_jwk_t *key = cjose_jwk_import(json, count, &error);
    ERR_clear_error();
    return key;
}

void shim_jose_key_free(shim_jose_key *key) { cjose_jwk_release(key); }

size_t shim_jose_key_bits(const shim_jose_key *key) {
    cjose_err error;
    return cjose_jwk_get_keysize(key, &error);
}

bool shim_jose_verify(const char *token, size_t count, const char *algorithm, const shim_jose_key *key) {
    cjose_err error;
    cjose_jws_t *jws = cjose_jws_import(token, count, &error);
    if (jws == NULL) return false;
    // cjose follows the header, so its reading of the header must be the one that the caller has checked.
    const char *named = cjose_header_get(cjose_jws_get_protected(jws), CJOSE_HDR_ALG, &error);
    bool is_valid = named != NULL && strcmp(named, algorithm) == 0 && cjose_jws_verify(jws, key, &error);
    cjose_jws_release(jws);
    ERR_clear_error();
    return is_valid;
}

static bool read_coordinate(const EVP_PKEY *key, const char *name, uint8_t *out) {
    BIGNUM *number = NULL;
    bool is_read = EVP_PKEY_get_bn_param(key, name, &number) == 1 && BN_bn2binpad(number, out, SHIM_JOSE_P256_BYTES) > 0;
    BN_free(number);
    return is_read;
}

static bool is_p256(const EVP_PKEY *key) {
    char curve[32];
    return EVP_PKEY_get_group_name(key, curve, sizeof curve, NULL) == 1 && strcmp(curve, SN_X9_62_prime256v1) == 0;
}

bool shim_jose_p256_point(const uint8_t *pem, size_t count, uint8_t *x, uint8_t *y) {
    if (count == 0 || count > INT_MAX) return false;
    BIO *input = BIO_new_mem_buf(pem, (int)count);
    // With an empty passphrase OpenSSL never prompts for one.
    EVP_PKEY *key = input == NULL ? NULL : PEM_read_bio_PUBKEY(input, NULL, NULL, "");
    bool is_read = key != NULL && is_p256(key) && read_coordinate(key, OSSL_PKEY_PARAM_EC_PUB_X, x)
        && read_coordinate(key, OSSL_PKEY_PARAM_EC_PUB_Y, y);
    EVP_PKEY_free(key);
    BIO_free(input);
    ERR_clear_error();
    return is_read;
}
