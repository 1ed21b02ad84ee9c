#include "shims.h"
#include <malloc.h>

enum { trim_threshold_min = 128 << 10 };
static int trim_threshold = trim_threshold_min;

void shim_malloc_trim(void) { malloc_trim(0); }

void shim_malloc_shrink_arenas(bool is_on) { mallopt(M_TRIM_THRESHOLD, is_on ? trim_threshold_min : trim_threshold); }

void shim_malloc_configure(int arenas, bool eager) {
    mallopt(M_ARENA_MAX, arenas);
    // Where memory is plentiful, the buffers of a block are reused instead of being unmapped and faulted in again.
    mallopt(M_MMAP_THRESHOLD, eager ? 512 << 10 : 4 << 20);
    trim_threshold = eager ? 2 << 20 : 8 << 20;
    mallopt(M_TRIM_THRESHOLD, trim_threshold);
}

void shim_malloc_extend_arena(void) {
    // Below the threshold for mmap where memory is plentiful.
    enum { block_bytes = 3 << 20, block_count = 8 };
    void *volatile blocks[block_count];
    for (int i = 0; i < block_count; i++) blocks[i] = malloc(block_bytes);
    for (int i = 0; i < block_count; i++) free(blocks[i]);
}
