// What bundled libraries of Debian 12 use beyond glibc 2.34. A newer glibc is searched first, so its own versions are used.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <link.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/random.h>

void arc4random_buf(void *buffer, size_t count) {
    for (char *at = buffer; count > 0;) {
        ssize_t got = getrandom(at, count, 0);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) abort();
        at += got;
        count -= (size_t)got;
    }
}

uint32_t arc4random(void) {
    uint32_t value;
    arc4random_buf(&value, sizeof value);
    return value;
}

#ifdef DLFO_EH_SEGMENT_TYPE
struct search {
    uintptr_t address;
    struct dl_find_object *result;
};

static int examine(struct dl_phdr_info *info, size_t size, void *context) {
    (void)size;
    struct search *search = context;
    struct dl_find_object found = {0};
    for (const ElfW(Phdr) *header = info->dlpi_phdr; header < info->dlpi_phdr + info->dlpi_phnum; header++) {
        uintptr_t start = info->dlpi_addr + header->p_vaddr;
        if (header->p_type == DLFO_EH_SEGMENT_TYPE) found.dlfo_eh_frame = (void *)start;
        if (header->p_type == PT_LOAD && search->address - start < header->p_memsz) {
            found.dlfo_map_start = (void *)start;
            found.dlfo_map_end = (void *)(start + header->p_memsz);
        }
    }
    if (found.dlfo_map_start) *search->result = found;
    return found.dlfo_map_start != NULL;
}

// libgcc finds the unwind tables with it.
int _dl_find_object(void *address, struct dl_find_object *result) {
    return dl_iterate_phdr(examine, &(struct search){(uintptr_t)address, result}) ? 0 : -1;
}
#endif
