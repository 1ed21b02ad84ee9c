#include "shims.h"
#include <fcntl.h>
#include <linux/magic.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/vfs.h>

bool shim_file_birth(int descriptor, int64_t *seconds, uint32_t *nanoseconds) {
    struct statx file;
    if (statx(descriptor, "", AT_EMPTY_PATH, STATX_BTIME, &file) != 0 || !(file.stx_mask & STATX_BTIME)) return false;
    *seconds = file.stx_btime.tv_sec;
    *nanoseconds = file.stx_btime.tv_nsec;
    return true;
}

// Without the flags that wait: those would take an error away from the fdatasync that follows.
void shim_begin_sync(int descriptor) { (void)sync_file_range(descriptor, 0, 0, SYNC_FILE_RANGE_WRITE); }

bool shim_knows_holders(const char *path) {
    struct statfs system;
    return statfs(path, &system) == 0
        && (system.f_type == EXT4_SUPER_MAGIC || system.f_type == XFS_SUPER_MAGIC || system.f_type == TMPFS_MAGIC);
}

bool shim_is_last_holder(int descriptor) {
    struct stat file;
    if (fstat(descriptor, &file) != 0 || file.st_nlink != 0) return false;
    // A write lease is granted only where nobody else has the file open. Whoever opens it just then has us sent a signal: SIGIO would end
    // the process, SIGURG is ignored.
    return fcntl(descriptor, F_SETSIG, SIGURG) == 0 && fcntl(descriptor, F_SETLEASE, F_WRLCK) == 0
        && fcntl(descriptor, F_SETLEASE, F_UNLCK) == 0;
}
