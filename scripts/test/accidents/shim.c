// Preloaded into a server to give it a wrong clock, a small disk or files that cannot be deleted, without privileges.
// SHIM_CONTROL names the file through which shim.py changes them at any time; SHIM_DISK names the directory that is the disk.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#define BLOCK 4096
#define NEXT(name) static __typeof__(name) *next; if (!next) next = dlsym(RTLD_NEXT, #name)

struct control {
    int64_t clock_offset;  // seconds
    int64_t capacity;      // blocks; 0 is unlimited
    int64_t denies_deletes;
};

static const struct control inactive;
static const volatile struct control *control = &inactive;
static const char *disk;
static __thread int64_t used;

__attribute__((constructor)) static void load(void) {
    // No server outlives its test, even if the test has ended before this line.
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != atoi(getenv("SHIM_PARENT"))) _exit(1);
    disk = getenv("SHIM_DISK");
    int file = open(getenv("SHIM_CONTROL"), O_RDONLY);
    control = mmap(NULL, sizeof *control, PROT_READ, MAP_SHARED, file, 0);
    if (control == MAP_FAILED) abort();
    close(file);
}

static int64_t blocks(int64_t bytes) { return (bytes + BLOCK - 1) / BLOCK; }

static int count(const char *path, const struct stat *info, int type) {
    (void)path;
    if (type == FTW_F) used += blocks(info->st_size);
    return 0;
}

static int64_t free_blocks(void) {
    used = 0;
    ftw(disk, count, 8);
    return control->capacity > used ? control->capacity - used : 0;
}

static int is_limited(int file) {
    char link[32], path[PATH_MAX] = "";
    if (!control->capacity) return 0;
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, path, sizeof path - 1) > 0 && strncmp(path, disk, strlen(disk)) == 0 && path[strlen(disk)] == '/';
}

// A negative offset is the end of the file.
static int overflows(int file, off_t offset, size_t length) {
    struct stat info;
    if (!is_limited(file) || fstat(file, &info) != 0) return 0;
    if (blocks((offset < 0 ? info.st_size : offset) + length) - blocks(info.st_size) <= free_blocks()) return 0;
    errno = ENOSPC;
    return 1;
}

static int report_space(struct statvfs *info) {
    info->f_bsize = info->f_frsize = BLOCK;
    info->f_blocks = control->capacity;
    info->f_bfree = info->f_bavail = free_blocks();
    return 0;
}

ssize_t write(int file, const void *bytes, size_t length) {
    NEXT(write);
    return overflows(file, -1, length) ? -1 : next(file, bytes, length);
}

ssize_t pwrite(int file, const void *bytes, size_t length, off_t offset) {
    NEXT(pwrite);
    return overflows(file, offset, length) ? -1 : next(file, bytes, length, offset);
}

ssize_t pwrite64(int file, const void *bytes, size_t length, off64_t offset) { return pwrite(file, bytes, length, offset); }

int posix_fallocate(int file, off_t offset, off_t length) {
    NEXT(posix_fallocate);
    return overflows(file, offset, length) ? ENOSPC : next(file, offset, length);
}

int statvfs(const char *path, struct statvfs *info) {
    NEXT(statvfs);
    if (next(path, info) != 0) return -1;
    return control->capacity && strncmp(path, disk, strlen(disk)) == 0 ? report_space(info) : 0;
}

int fstatvfs(int file, struct statvfs *info) {
    NEXT(fstatvfs);
    if (next(file, info) != 0) return -1;
    return is_limited(file) ? report_space(info) : 0;
}

int unlink(const char *path) {
    NEXT(unlink);
    const char *extension = strrchr(path, '.');
    if (!control->denies_deletes || !extension || (strcmp(extension, ".seg") && strcmp(extension, ".wal"))) return next(path);
    if (access(path, F_OK) == 0) errno = EACCES;
    return -1;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    NEXT(clock_gettime);
    int result = next(clock, time);
    if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += control->clock_offset;
    return result;
}
