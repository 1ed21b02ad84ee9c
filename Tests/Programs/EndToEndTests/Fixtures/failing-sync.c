// Preloaded into a server: while the file named by FAILING_SYNC exists, a sync of the catalog's log writes the bytes and reports EIO.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int answer(const char *function, int descriptor) {
    int (*real)(int) = (int (*)(int))dlsym(RTLD_NEXT, function);
    int result = real(descriptor);
    char link[64], path[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t length = readlink(link, path, sizeof path - 1);
    const char *flag = getenv("FAILING_SYNC");
    if (result != 0 || length < 0 || flag == NULL) return result;
    path[length] = 0;
    if (strstr(path, "catalog.sqlite-wal") == NULL || access(flag, F_OK) != 0) return 0;
    errno = EIO;
    return -1;
}

int fsync(int descriptor) { return answer("fsync", descriptor); }
int fdatasync(int descriptor) { return answer("fdatasync", descriptor); }
