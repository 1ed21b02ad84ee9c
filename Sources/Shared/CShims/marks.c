#include "shims.h"
#include <string.h>

typedef uint8_t bytes32 __attribute__((ext_vector_type(32)));
typedef bool bits32 __attribute__((ext_vector_type(32)));

#define PUT(kind, test)                                             \
    do {                                                            \
        bits32 bits = __builtin_convertvector((test) != 0, bits32); \
        memcpy(marks + (kind) * stride + at / 8, &bits, 4);         \
    } while (0)

__attribute__((always_inline)) static inline void mark(const uint8_t *text, size_t count, uint8_t *marks, size_t stride, bool keys) {
    for (size_t at = 0; at < count; at += 32) {
        __builtin_prefetch(text + at + 1024);
        bytes32 b;
        if (count - at >= 32) {
            memcpy(&b, text + at, 32);
        } else {
            uint8_t rest[32] = {0};
            memcpy(rest, text + at, count - at);
            memcpy(&b, rest, 32);
        }
        bytes32 small = b | 0x20;
        if (keys) {
            PUT(0, b - '0' < 10);
            PUT(1, (b - '0' < 10) | (small - 'a' < 6));
            PUT(2, (b - '0' < 10) | (small - 'a' < 26));
            PUT(3, (small - 'a' < 26) | (b == '_') | (b == '@'));
            PUT(4, b == '.');
            PUT(5, (b == 0x1B) | (b == '\\') | (b >= 0xC0));
            continue;
        }
        PUT(0, (b == '"') | (b == '\\') | (b == 0));
        PUT(1, (b == '"') | (b == '=') | (b == 0) | (b - '0' < 10) | (b == '\n') | (b == 0x1B));
        bytes32 word_end = (bytes32)((b <= ' ') | (b == '"') | (b == ',') | (b - '(' < 2) | (b - ';' < 4) | (small == '{') |
                                     (small == '}') | (b == '|'));
        PUT(2, word_end);
        PUT(3, b <= ' ');
        PUT(4, word_end | (bytes32)((b - '&' < 2) | (b == '?') | (b == '`') | (b == '\\') | (b >= 0x7F)));
    }
}

#if defined(__x86_64__)
__attribute__((target("avx2"))) static void mark_avx2(const uint8_t *text, size_t count, uint8_t *marks, size_t stride) {
    mark(text, count, marks, stride, false);
}

__attribute__((target("avx2"))) static void mark_keys_avx2(const uint8_t *text, size_t count, uint8_t *marks, size_t stride) {
    mark(text, count, marks, stride, true);
}
#endif

void shim_mark_keys(const void *text, size_t count, void *marks, size_t stride) {
#if defined(__x86_64__)
    if (__builtin_cpu_supports("avx2")) return mark_keys_avx2(text, count, marks, stride);
#endif
    mark(text, count, marks, stride, true);
}

void shim_mark_bytes(const void *text, size_t count, void *marks, size_t stride) {
#if defined(__x86_64__)
    if (__builtin_cpu_supports("avx2")) return mark_avx2(text, count, marks, stride);
#endif
    mark(text, count, marks, stride, false);
}
