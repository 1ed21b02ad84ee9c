#include "shims.h"
#include <bzlib.h>
#include <lzma.h>
#include <stdlib.h>
#include <zlib.h>

struct shim_unpacker {
    shim_packing packing;
    bool between, any;
    z_stream gzip;
    bz_stream bzip2;
    lzma_stream xz;
    ZSTD_DCtx *zstd;
};

// What `xz -9` needs to unpack is 65 MiB.
#define XZ_MEMORY_MAX (128ull << 20)

// Begins with a member: 0, or why not.
static int begin(shim_unpacker *s) {
    switch (s->packing) {
    case SHIM_GZIP: return s->any ? inflateReset(&s->gzip) : inflateInit2(&s->gzip, 31);
    case SHIM_ZSTD: return s->zstd || (s->zstd = ZSTD_createDCtx()) ? 0 : -1;
    case SHIM_XZ: return lzma_stream_decoder(&s->xz, XZ_MEMORY_MAX, 0);
    case SHIM_BZIP2:
        if (s->any) BZ2_bzDecompressEnd(&s->bzip2);
        return BZ2_bzDecompressInit(&s->bzip2, 0, 0);
    }
    return -1;
}

shim_unpacker *shim_unpacker_new(shim_packing packing) {
    shim_unpacker *s = calloc(1, sizeof *s);
    if (!s) return NULL;
    s->packing = packing;
    s->between = true;
    if (begin(s)) { free(s); return NULL; }
    return s;
}

void shim_unpacker_free(shim_unpacker *s) {
    switch (s->packing) {
    case SHIM_GZIP: inflateEnd(&s->gzip); break;
    case SHIM_ZSTD: ZSTD_freeDCtx(s->zstd); break;
    case SHIM_XZ: lzma_end(&s->xz); break;
    case SHIM_BZIP2: BZ2_bzDecompressEnd(&s->bzip2); break;
    }
    free(s);
}

// Each moves both ends and says whether the member has ended, or why it cannot go on.
static int step_gzip(z_stream *z, const uint8_t **in, size_t *left, uint8_t **out, size_t *room, bool *ended) {
    z->next_in = (Bytef *)*in; z->avail_in = (uInt)*left;
    z->next_out = *out; z->avail_out = (uInt)*room;
    int code = inflate(z, Z_NO_FLUSH);
    *in = z->next_in; *left = z->avail_in; *out = z->next_out; *room = z->avail_out;
    *ended = code == Z_STREAM_END;
    return code == Z_OK || code == Z_BUF_ERROR || *ended ? 0 : code;
}

static int step_bzip2(bz_stream *z, const uint8_t **in, size_t *left, uint8_t **out, size_t *room, bool *ended) {
    z->next_in = (char *)*in; z->avail_in = (unsigned)*left;
    z->next_out = (char *)*out; z->avail_out = (unsigned)*room;
    int code = BZ2_bzDecompress(z);
    *in = (uint8_t *)z->next_in; *left = z->avail_in; *out = (uint8_t *)z->next_out; *room = z->avail_out;
    *ended = code == BZ_STREAM_END;
    return code == BZ_OK || *ended ? 0 : code;
}

static int step_xz(lzma_stream *x, const uint8_t **in, size_t *left, uint8_t **out, size_t *room, bool *ended) {
    x->next_in = *in; x->avail_in = *left;
    x->next_out = *out; x->avail_out = *room;
    lzma_ret code = lzma_code(x, LZMA_RUN);
    *in = x->next_in; *left = x->avail_in; *out = x->next_out; *room = x->avail_out;
    *ended = code == LZMA_STREAM_END;
    return code == LZMA_OK || code == LZMA_BUF_ERROR || *ended ? 0 : (int)code;
}

static int step_zstd(ZSTD_DCtx *context, const uint8_t **in, size_t *left, uint8_t **out, size_t *room, bool *ended) {
    ZSTD_inBuffer from = {*in, *left, 0};
    ZSTD_outBuffer to = {*out, *room, 0};
    size_t code = ZSTD_decompressStream(context, &to, &from);
    *in += from.pos; *left -= from.pos; *out += to.pos; *room -= to.pos;
    *ended = code == 0;
    return ZSTD_isError(code) ? (int)ZSTD_getErrorCode(code) : 0;
}

int shim_unpacker_step(shim_unpacker *s, const void *bytes, size_t count, void *out, size_t capacity, size_t *used, size_t *made, bool *between) {
    const size_t most = 1u << 30;
    const uint8_t *in = bytes;
    uint8_t *to = out;
    size_t left = count > most ? most : count, room = capacity > most ? most : capacity;
    // Behind a member there may be zeros: padding.
    if (s->between && s->any) while (left > 0 && *in == 0) { in++; left--; }
    int code = 0;
    if (left > 0 || !s->between) {
        bool ended = false;
        s->between = false;
        switch (s->packing) {
        case SHIM_GZIP: code = step_gzip(&s->gzip, &in, &left, &to, &room, &ended); break;
        case SHIM_BZIP2: code = step_bzip2(&s->bzip2, &in, &left, &to, &room, &ended); break;
        case SHIM_XZ: code = step_xz(&s->xz, &in, &left, &to, &room, &ended); break;
        case SHIM_ZSTD: code = step_zstd(s->zstd, &in, &left, &to, &room, &ended); break;
        }
        if (ended) {
            // Several members make one text (RFC 1952, 2.2), and so in the others.
            s->between = s->any = true;
            code = begin(s);
        }
    }
    *used = (size_t)(in - (const uint8_t *)bytes);
    *made = (size_t)(to - (uint8_t *)out);
    *between = s->between;
    return code;
}
