#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Every function leaves OpenSSL's error queue empty: TLS connections on the same thread would misread what remains there.

// A public key of cjose. Several threads may verify with it at once.
typedef struct _cjose_jwk_int shim_jose_key;

// Imports a JSON Web Key. Returns NULL if it is invalid.
shim_jose_key *shim_jose_key_import(const char *json, size_t count);

void shim_jose_key_free(shim_jose_key *key);

// The size of an RSA modulus or of a curve.
size_t shim_jose_key_bits(const shim_jose_key *key);

// Whether a JWS in compact form names this algorithm, and has a valid signature of this key.
bool shim_jose_verify(const char *token, size_t count, const char *algorithm, const shim_jose_key *key);

#define SHIM_JOSE_P256_BYTES 32

// Reads the coordinates of a P-256 public key in PEM, which cjose cannot import. Both have SHIM_JOSE_P256_BYTES bytes.
bool shim_jose_p256_point(const uint8_t *pem, size_t count, uint8_t *x, uint8_t *y);
