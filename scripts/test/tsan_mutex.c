// Shows ThreadSanitizer the contended path of Synchronization.Mutex. That path is in the uninstrumented Swift runtime and hands the
// lock over through the kernel, so every access behind a contended lock would be reported as a race. Linked by scripts/test/sanitize.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdint.h>

#define SWIFT_CALL __attribute__((swiftcall))
#define SELF __attribute__((swift_context))
#define LOCK_SLOW "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define UNLOCK_SLOW "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"

// Weak, because the build's own tools are linked without the sanitizer.
__attribute__((weak)) void __tsan_acquire(void *address);
__attribute__((weak)) void __tsan_release(void *address);

static SWIFT_CALL void (*runtime_lock)(uint32_t, SELF void *);
static SWIFT_CALL void (*runtime_unlock)(SELF void *);

__attribute__((constructor)) static void find_runtime(void) {
    runtime_lock = dlsym(RTLD_NEXT, LOCK_SLOW);
    runtime_unlock = dlsym(RTLD_NEXT, UNLOCK_SLOW);
}

SWIFT_CALL void lock_slow(uint32_t thread, SELF void *mutex) __asm__(LOCK_SLOW);
SWIFT_CALL void lock_slow(uint32_t thread, SELF void *mutex) {
    runtime_lock(thread, mutex);
    if (__tsan_acquire) __tsan_acquire(mutex);
}

SWIFT_CALL void unlock_slow(SELF void *mutex) __asm__(UNLOCK_SLOW);
SWIFT_CALL void unlock_slow(SELF void *mutex) {
    if (__tsan_release) __tsan_release(mutex);
    runtime_unlock(mutex);
}
