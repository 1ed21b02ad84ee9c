// Compares the vector and CRC kernels with plain loops on random input, and prints a digest that must be equal on every architecture.
#include "shims.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

static uint64_t state = 1, digest;

static uint32_t next(uint32_t bound) {
    state = state * 6364136223846793005u + 1442695040888963407u;
    return (uint32_t)(state >> 33) % bound;
}

static void expect(const char *kernel, size_t got, size_t wanted) {
    if (got != wanted) {
        fprintf(stderr, "%s: %zu instead of %zu\n", kernel, got, wanted);
        exit(1);
    }
    digest = digest * 31 + got;
}

static uint8_t fold(uint8_t c) { return c >= 'A' && c <= 'Z' ? c + 32 : c; }

static size_t find(const uint8_t *text, size_t n, size_t from, const uint8_t *needle, size_t m, bool folds) {
    for (; from + m <= n; from++) {
        size_t i = 0;
        while (i < m && (folds ? fold(text[from + i]) : text[from + i]) == needle[i]) i++;
        if (i == m) return from;
    }
    return SIZE_MAX;
}

static size_t find_gram(const uint8_t *text, size_t n, size_t from, const uint8_t *tables) {
    for (; from + 4 <= n; from++) {
        uint8_t groups = 0xFF;
        for (size_t k = 0; k < 4; k++) groups &= tables[32 * k + text[from + k] % 16] & tables[32 * k + 16 + text[from + k] / 16];
        if (groups) return from;
    }
    return SIZE_MAX;
}

int main(void) {
    // The text ends at an unreadable page, so a kernel that reads beyond it crashes.
    uint8_t *pages = mmap(NULL, 2 << 16, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (pages == MAP_FAILED || mprotect(pages + (1 << 16), 1 << 16, PROT_NONE) != 0) return 2;
    static const uint8_t letters[] = "abAB zZ@[`{=7\x80\xff\"\\\x1f";
    for (int round = 0; round < 100000; round++) {
        size_t n = next(300), from = next((uint32_t)n + 1), m = next(round % 8 ? 6 : 40), alphabet = 2 + next(sizeof letters - 1);
        uint8_t *text = pages + (1 << 16) - n, needle[40], marks[4 * 64] = {0};
        for (size_t i = 0; i < n; i++) text[i] = letters[next((uint32_t)alphabet)];
        for (size_t i = 0; i < m; i++) needle[i] = letters[next((uint32_t)alphabet)];
        if (m <= n && next(2)) memcpy(needle, text + next((uint32_t)(n - m + 1)), m);
        expect("find", shim_find(text, n, from, needle, m), find(text, n, from, needle, m, false));
        for (size_t i = 0; i < m; i++) needle[i] = fold(needle[i]);
        expect("find_folded", shim_find_folded(text, n, from, needle, m), find(text, n, from, needle, m, true));
        uint8_t tables[128];
        for (size_t i = 0; i < sizeof tables; i++) tables[i] = (uint8_t)next(256);
        expect("find_gram", shim_find_gram(text, n, from, tables), find_gram(text, n, from, tables));
        size_t end = from;
        while (end < n && text[end] != '"' && text[end] != '\\' && text[end] >= 0x20) end++;
        expect("json_string_end", shim_json_string_end(text, n, from), end);
        uint32_t seed = next(UINT32_MAX), crc = ~seed;
        for (size_t bit = 0; bit < 8 * n; bit++) crc = (crc >> 1) ^ ((crc ^ text[bit / 8] >> bit % 8) & 1 ? 0x82F63B78u : 0);
        expect("crc32c", shim_crc32c(seed, text, n), ~crc);
        shim_mark_bytes(text, n, marks, 64);
        for (size_t i = 0; i < n; i++) expect("mark_bytes", marks[3 * 64 + i / 8] >> i % 8 & 1, text[i] <= ' ');
        digest = digest * 31 + shim_crc32c(0, marks, sizeof marks);
    }
    printf("%016llx\n", (unsigned long long)digest);
    return 0;
}
