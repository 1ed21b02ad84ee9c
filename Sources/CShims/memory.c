#include "shims.h"
#include <malloc.h>

void shim_malloc_trim(void) { malloc_trim(0); }

void shim_malloc_configure(int arenas, bool eager) {
    mallopt(M_ARENA_MAX, arenas);
    if (!eager) return;
    mallopt(M_MMAP_THRESHOLD, 512 << 10);
    mallopt(M_TRIM_THRESHOLD, 2 << 20);
}
