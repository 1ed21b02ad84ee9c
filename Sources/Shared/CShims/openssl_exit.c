#include <openssl/crypto.h>

// OpenSSL's exit handler frees memory that threads which are still ending also free. The process is about to end, so it is not needed.
__attribute__((constructor)) static void disable_openssl_exit_handler(void) { OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL); }
