#include "maxmind_shims.h"

#include <arpa/inet.h>
#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

static bool write_all(int descriptor, const char *bytes, size_t count) {
    while (count > 0) {
        ssize_t written = write(descriptor, bytes, count);
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return false;
        bytes += written;
        count -= (size_t)written;
    }
    return true;
}

int shim_mmdb_open(const void *bytes, size_t count, MMDB_s *database) {
    if (count == 0) return MMDB_INVALID_METADATA_ERROR;
    int descriptor = memfd_create("geoip", MFD_CLOEXEC);
    if (descriptor < 0) return MMDB_IO_ERROR;
    char path[32];
    snprintf(path, sizeof path, "/proc/self/fd/%d", descriptor);
    int status = write_all(descriptor, bytes, count) ? MMDB_open(path, MMDB_MODE_MMAP, database) : MMDB_IO_ERROR;
    close(descriptor);
    return status;
}

int shim_mmdb_find(const MMDB_s *database, const char *address, MMDB_lookup_result_s *result) {
    // Not MMDB_lookup_string, whose getaddrinfo takes a plain number for an address.
    struct sockaddr_in version4 = {.sin_family = AF_INET};
    struct sockaddr_in6 version6 = {.sin6_family = AF_INET6};
    int status = MMDB_SUCCESS;
    result->found_entry = false;
    if (inet_pton(AF_INET, address, &version4.sin_addr) == 1) {
        *result = MMDB_lookup_sockaddr(database, (struct sockaddr *)&version4, &status);
    } else if (database->metadata.ip_version == 6 && inet_pton(AF_INET6, address, &version6.sin6_addr) == 1) {
        *result = MMDB_lookup_sockaddr(database, (struct sockaddr *)&version6, &status);
    }
    if (status != MMDB_SUCCESS || !result->found_entry) return status;
    // Only this call limits the nesting; in version 1.7, MMDB_get_value can overflow the stack on a corrupt record.
    MMDB_entry_data_list_s *list = NULL;
    status = MMDB_get_entry_data_list(&result->entry, &list);
    if (status == MMDB_SUCCESS && list->entry_data.type != MMDB_DATA_TYPE_MAP) status = MMDB_INVALID_DATA_ERROR;
    MMDB_free_entry_data_list(list);
    return status;
}

int shim_mmdb_get(MMDB_entry_s entry, const char *key, shim_mmdb_value *value) {
    MMDB_entry_data_s data;
    int status = MMDB_get_value(&entry, &data, key, NULL);
    if (status != MMDB_SUCCESS) return status;
    *value = (shim_mmdb_value){.type = MMDB_DATA_TYPE_UINT64, .entry = {.mmdb = entry.mmdb, .offset = data.offset}};
    switch (data.type) {
    case MMDB_DATA_TYPE_UINT16: value->integer = data.uint16; return status;
    case MMDB_DATA_TYPE_UINT32: value->integer = data.uint32; return status;
    case MMDB_DATA_TYPE_UINT64: value->integer = data.uint64; return status;
    case MMDB_DATA_TYPE_DOUBLE: value->real = data.double_value; break;
    case MMDB_DATA_TYPE_UTF8_STRING:
        value->text = data.utf8_string;
        value->text_count = data.data_size;
        break;
    }
    value->type = (int)data.type;
    return status;
}
