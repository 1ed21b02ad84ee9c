#include "shims.h"

// Each half of a byte selects, in a table for its place in the gram, the groups that admit it. A table lookup is one
// instruction for all bytes of a vector.
enum { GRAM = 4, TABLE = 16 };

static size_t find_plain(const uint8_t *p, size_t n, size_t i, const uint8_t *tables) {
    for (; i + GRAM <= n; i++) {
        uint8_t groups = 0xFF;
        for (size_t k = 0; k < GRAM && groups; k++)
            groups &= tables[2 * k * TABLE + (p[i + k] & 15)] & tables[(2 * k + 1) * TABLE + (p[i + k] >> 4)];
        if (groups) return i;
    }
    return SIZE_MAX;
}

#if defined(__x86_64__)
#include <immintrin.h>
// Returns a bit for each of 32 starts. It reads 35 bytes.
__attribute__((target("avx2"), always_inline)) static inline uint32_t starts_avx2(const uint8_t *p, const uint8_t *tables) {
    const __m256i half = _mm256_set1_epi8(15);
    __m256i groups = _mm256_set1_epi8(-1);
    for (size_t k = 0; k < GRAM; k++) {
        __m256i bytes = _mm256_loadu_si256((const __m256i *)(p + k));
        __m256i low = _mm256_broadcastsi128_si256(_mm_loadu_si128((const __m128i *)(tables + 2 * k * TABLE)));
        __m256i high = _mm256_broadcastsi128_si256(_mm_loadu_si128((const __m128i *)(tables + (2 * k + 1) * TABLE)));
        groups = _mm256_and_si256(groups, _mm256_shuffle_epi8(low, _mm256_and_si256(bytes, half)));
        groups = _mm256_and_si256(groups, _mm256_shuffle_epi8(high, _mm256_and_si256(_mm256_srli_epi16(bytes, 4), half)));
    }
    return ~(uint32_t)_mm256_movemask_epi8(_mm256_cmpeq_epi8(groups, _mm256_setzero_si256()));
}

__attribute__((target("avx2,bmi"))) static size_t find_avx2(const uint8_t *p, size_t n, size_t i, const uint8_t *tables) {
    size_t starts = n - GRAM + 1;
    if (starts < 32) return find_plain(p, n, i, tables);
    for (; i < starts; i += 32) {
        // The last step overlaps the one before.
        size_t at = i + 32 <= starts ? i : starts - 32;
        uint32_t found = starts_avx2(p + at, tables) >> (i - at);
        if (found) return i + (size_t)__builtin_ctz(found);
    }
    return SIZE_MAX;
}
#elif defined(__aarch64__)
#include <arm_neon.h>
// Returns four bits for each of 16 starts. It reads 19 bytes.
static inline uint64_t starts_neon(const uint8_t *p, const uint8_t *tables) {
    uint8x16_t groups = vdupq_n_u8(0xFF);
    for (size_t k = 0; k < GRAM; k++) {
        uint8x16_t bytes = vld1q_u8(p + k);
        groups = vandq_u8(groups, vqtbl1q_u8(vld1q_u8(tables + 2 * k * TABLE), vandq_u8(bytes, vdupq_n_u8(15))));
        groups = vandq_u8(groups, vqtbl1q_u8(vld1q_u8(tables + (2 * k + 1) * TABLE), vshrq_n_u8(bytes, 4)));
    }
    return vget_lane_u64(vreinterpret_u64_u8(vshrn_n_u16(vreinterpretq_u16_u8(vtstq_u8(groups, groups)), 4)), 0);
}
#endif

size_t shim_find_gram(const void *bytes, size_t n, size_t from, const uint8_t *tables) {
    if (from > n || n - from < GRAM) return SIZE_MAX;
    const uint8_t *p = bytes;
#if defined(__x86_64__)
    if (__builtin_cpu_supports("avx2")) return find_avx2(p, n, from, tables);
#elif defined(__aarch64__)
    for (size_t starts = n - GRAM + 1; starts >= 16 && from < starts; from += 16) {
        size_t at = from + 16 <= starts ? from : starts - 16;
        uint64_t found = starts_neon(p + at, tables) >> 4 * (from - at);
        if (found) return from + (size_t)__builtin_ctzll(found) / 4;
    }
#endif
    return find_plain(p, n, from, tables);
}
