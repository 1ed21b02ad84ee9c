#pragma once

#include <maxminddb.h>

// Each function returns a status of libmaxminddb. Lookups may run on several threads at once.

// Opens a private copy of a database. The library maps its file, so truncating the original would raise SIGBUS.
int shim_mmdb_open(const void *bytes, size_t count, MMDB_s *database);

// Looks up an IPv4 or IPv6 address and validates its record. Any other text is not found.
int shim_mmdb_find(const MMDB_s *database, const char *address, MMDB_lookup_result_s *result);

typedef struct {
    // One of MMDB_DATA_TYPE_*; all unsigned integers of up to 64 bits are MMDB_DATA_TYPE_UINT64.
    int type;
    const char *text;
    size_t text_count;
    double real;
    uint64_t integer;
    // The position of a map or an array, for the next step.
    MMDB_entry_s entry;
} shim_mmdb_value;

// Reads a map's member or an array's element ("-1" is the last).
// A shim because the library's call is variadic and its result a union.
int shim_mmdb_get(MMDB_entry_s entry, const char *key, shim_mmdb_value *value);
