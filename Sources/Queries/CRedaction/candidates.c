// Tests 32 positions at a time for the triggers of all presets. Swift's SIMD types cannot turn a comparison into bits.
#include "redaction.h"
#include <stdbool.h>
#include <string.h>

typedef uint8_t bytes32 __attribute__((ext_vector_type(32)));
typedef bool bits32 __attribute__((ext_vector_type(32)));

enum { STEP = 32, WINDOW = 64 };

#define LOAD(offset)                             \
    ({                                           \
        bytes32 loaded;                          \
        memcpy(&loaded, window + (offset), STEP); \
        loaded;                                  \
    })

#define BITS(test)                                                  \
    ({                                                              \
        bits32 bits = __builtin_convertvector((test) != 0, bits32); \
        uint32_t word;                                              \
        memcpy(&word, &bits, sizeof word);                          \
        word;                                                       \
    })

/// The keywords of secret names, and other fixed text. A few bytes of each are tested.
__attribute__((always_inline)) static inline uint32_t words(const uint8_t *window) {
    bytes32 b0 = LOAD(0), b1 = LOAD(1), b2 = LOAD(2), b3 = LOAD(3);
    bytes32 l0 = b0 | 0x20, l1 = b1 | 0x20, l2 = b2 | 0x20, l3 = b3 | 0x20, l4 = LOAD(4) | 0x20, l5 = LOAD(5) | 0x20;
    return BITS((b0 == '@')                                                                 // e-mail address, password in a URL
                | ((b0 == '%') & (b1 - '2' < 6))                                            // escaped ASCII
                | ((b0 == '\\') & ((b1 == 'x') | ((b1 == 'u') & (b3 == '0'))))              // escaped ASCII or Latin-1
                | ((b0 == 'e') & (((b1 == 'y') & ((b2 == 'J') | (b2 == 'A')))               // JWT
                                  | ((b1 == 'w') & (b3 == 'g'))))                           //
                | ((l0 == 'a') & (((l3 == 'a') & ((b2 == 'I') | (b2 == 'z')))               // AKIA, ASIA, ABIA, AIza
                                  | ((l2 == 'p') & (l4 == 'd') & (l5 == '='))               // appid=
                                  | ((l1 == 'u') & (l3 == 'h'))))                           // auth
                | ((b0 == '/') & (b1 == 'T') & (b2 - '0' < 43) & (b3 - '0' < 43))           // Slack's team
                | ((b0 - '0' < 10) & (b1 == ':') & (b2 == 'A') & (b3 == 'A'))               // Telegram's token
                | ((l0 == 'b') & (((l2 == 'a') & (l5 == 'r'))                               // bearer
                                  | ((l2 == 's') & (l4 == 'c') & (l5 == ' '))               // basic
                                  | ((l2 == 't') & (b3 - '0' < 10))))                       // bot and its ID
                | ((l0 == 'h') & (l1 == 'o') & (l3 == 'k'))                                 // hook
                | ((l0 == 'c') & (((l3 == 'k') & (l4 == 'i'))                               // cookie
                                  | ((l1 == 'r') & (l3 == 'd'))                             // credential, creds
                                  | ((l1 == 'o') & (l3 == 'e') & (l4 == '='))               // code=
                                  | ((l1 == 'u') & (l2 == 'r') & (l3 == 'l'))))             // curl
                | ((l0 == 'i') & (l1 == 'd') & (l4 == 't') & (l5 == 'i'))                    // identified by
                | ((l0 == 'k') & (l1 == 'e') & (l2 == 'y'))                                 // key
                | ((l0 == 'p') & ((l1 == 'w') | ((l2 == 's') & (l3 == 's'))                 // pw, pass
                                  | ((l1 == 's') & (l2 == 'k'))))                           // psk
                | ((l0 == 's') & (((l2 == 'c') & (l5 == 't'))                               // secret
                                  | ((l1 == 'i') & (l2 == 'g'))                             // sig
                                  | ((l2 == 's') & (l4 == 'i'))))                           // sessionid, sessid
                | ((l0 == 't') & (l2 == 'k') & (l4 == 'n')));                               // token
}

/// A card number starts with 2 to 6, and has 13 digits in a row, or three groups with up to three bytes between them.
__attribute__((always_inline)) static inline uint32_t cards(const uint8_t *window) {
    uint64_t digits = BITS(LOAD(0) - '0' < 10) | (uint64_t)BITS(LOAD(STEP) - '0' < 10) << STEP;
    uint64_t two = digits & digits >> 1;
    uint64_t three = two & digits >> 2;
    uint64_t four = two & two >> 2;
    uint64_t thirteen = four & four >> 4 & four >> 8 & four >> 9;
    uint64_t second = four >> 5 | four >> 6 | four >> 7;
    uint64_t third = three >> 10 | three >> 12 | three >> 14 | three >> 16 | three >> 11 | three >> 13;
    uint64_t grouped = four & ~digits >> 4 & BITS((LOAD(4) | 0x20) - 'a' > 25) & second & third;
    return (uint32_t)(thirteen | grouped) & BITS(LOAD(0) - '2' < 5);
}

/// A token has two bytes of its prefix, a separator, and more text: 16 bytes without a space, a quote, `:` or `=`.
__attribute__((always_inline)) static inline uint32_t tokens(const uint8_t *window, const uint8_t *anchors) {
    bytes32 low = LOAD(0), high = LOAD(STEP), b2 = LOAD(2);
    uint64_t run = BITS((low >= '+') & (low - ':' > 6)) | (uint64_t)BITS((high >= '+') & (high - ':' > 6)) << STEP;
    for (int length = 1; length < 16; length *= 2) run &= run >> length;
    uint32_t result = 0;
    for (uint32_t rest = (uint32_t)run & BITS((b2 - '-' < 2) | (b2 == '_') | (b2 == '~')); rest; rest &= rest - 1) {
        int at = __builtin_ctz(rest);
        uint32_t separators = anchors[window[at] | window[at + 1] << 8];
        result |= (separators >> (window[at + 2] & 7) & 1) << at;
    }
    return result;
}

/// One bit for each of the first STEP positions of WINDOW readable bytes.
__attribute__((always_inline)) static inline uint32_t triggers(const uint8_t *window, const uint8_t *anchors) {
    return words(window) | cards(window) | tokens(window, anchors);
}

__attribute__((always_inline)) static inline size_t next(const uint8_t *text, size_t count, size_t at, const uint8_t *anchors) {
    for (; at + WINDOW <= count; at += STEP) {
        uint32_t found = triggers(text + at, anchors);
        if (found) return at + (size_t)__builtin_ctz(found);
    }
    if (at >= count) return count;
    // No trigger has a zero byte.
    uint8_t rest[WINDOW + STEP] = {0};
    memcpy(rest, text + at, count - at);
    for (size_t offset = 0; at + offset < count; offset += STEP) {
        uint32_t found = triggers(rest + offset, anchors);
        if (found) return at + offset + (size_t)__builtin_ctz(found);
    }
    return count;
}

#if defined(__x86_64__)
__attribute__((target("avx2"))) static size_t next_avx2(const uint8_t *text, size_t count, size_t from, const uint8_t *anchors) {
    return next(text, count, from, anchors);
}
#endif

size_t redaction_next_candidate(const void *text, size_t count, size_t from, const uint8_t *anchors) {
#if defined(__x86_64__)
    if (__builtin_cpu_supports("avx2")) return next_avx2(text, count, from, anchors);
#endif
    return next(text, count, from, anchors);
}
