// Shows ThreadSanitizer the synchronization inside the Swift runtime, which is not instrumented. Without it, correct code is reported as
// racing. scripts/test/sanitize links these functions in front of the runtime's.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SWIFT_CALL __attribute__((swiftcall))
#define ASYNC_CALL __attribute__((swiftasynccall))
#define SELF __attribute__((swift_context))
#define ASYNC_CONTEXT __attribute__((swift_async_context))

// Weak, because the build's own tools are linked without the sanitizer.
__attribute__((weak)) void __tsan_acquire(void *address);
__attribute__((weak)) void __tsan_release(void *address);
__attribute__((weak)) void AnnotateBenignRaceSized(const char *file, int line, void *address, size_t size, const char *reason);

// A contended Synchronization.Mutex is handed over by the kernel.

#define LOCK_SLOW "$s15Synchronization12_MutexHandleV9_lockSlowyys6UInt32VF"
#define UNLOCK_SLOW "$s15Synchronization12_MutexHandleV11_unlockSlowyyF"

static SWIFT_CALL void (*runtime_lock)(uint32_t, SELF void *);
static SWIFT_CALL void (*runtime_unlock)(SELF void *);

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

// A task whose continuation is resumed before it suspends continues at once, without the acquire that a scheduled job gets.

typedef ASYNC_CALL void (*async_function)(ASYNC_CONTEXT void *);

// The first fields of a continuation's context, which are part of Swift's ABI.
struct continuation {
    void *parent;
    async_function resume;
    size_t flags;
};
enum { forces_executor_switch = 2 };

static ASYNC_CALL void (*runtime_await)(void *);
static SWIFT_CALL void *(*current_task)(void);
static _Thread_local async_function awaiting_resume;

static ASYNC_CALL void acquire_and_resume(ASYNC_CONTEXT void *context) {
    __tsan_acquire(current_task());
    return awaiting_resume(context);
}

ASYNC_CALL void swift_continuation_await(void *context) {
    struct continuation *continuation = context;
    // The runtime calls `resume` only on this thread: a task that suspends has its own copy.
    if (__tsan_acquire && !(continuation->flags & forces_executor_switch)) {
        awaiting_resume = continuation->resume;
        continuation->resume = acquire_and_resume;
    }
    return runtime_await(context);
}

// Copy-on-write storage is changed in place once its other owners have released it.

static void *empty_array;
static void (*runtime_release)(void *);
static void (*runtime_release_n)(void *, uint32_t);
static void (*runtime_bridge_release)(void *);
static void (*runtime_bridge_release_n)(void *, int);
static bool (*runtime_is_unique)(const void *);

static void set_up(void);

static void before_release(void *object) {
    // The initializers of shared libraries run before ours.
    if (!runtime_is_unique) set_up();
    if (!__tsan_acquire || (intptr_t)object <= 0 || object == empty_array) return;
    (runtime_is_unique(object) ? __tsan_acquire : __tsan_release)(object);
}

void swift_release(void *object) {
    before_release(object);
    runtime_release(object);
}

void swift_release_n(void *object, uint32_t count) {
    before_release(object);
    runtime_release_n(object, count);
}

// Dictionaries, sets and strings hold their storage as a bridge object. One with tag bits is not a pointer to native storage.
static void before_bridge_release(void *object) {
    const uintptr_t tag_bits = 0xFF00000000000007;
    before_release((uintptr_t)object & tag_bits ? NULL : object);
}

void swift_bridgeObjectRelease(void *object) {
    before_bridge_release(object);
    runtime_bridge_release(object);
}

void swift_bridgeObjectRelease_n(void *object, int count) {
    before_bridge_release(object);
    runtime_bridge_release_n(object, count);
}

bool swift_isUniquelyReferenced_nonNull_native(const void *object) {
    if (!runtime_is_unique) set_up();
    bool is_unique = runtime_is_unique(object);
    if (is_unique && __tsan_acquire) __tsan_acquire((void *)object);
    return is_unique;
}

__attribute__((constructor)) static void set_up(void) {
    runtime_lock = dlsym(RTLD_NEXT, LOCK_SLOW);
    runtime_unlock = dlsym(RTLD_NEXT, UNLOCK_SLOW);
    runtime_await = dlsym(RTLD_NEXT, "swift_continuation_await");
    current_task = dlsym(RTLD_NEXT, "swift_task_getCurrent");
    runtime_release = dlsym(RTLD_NEXT, "swift_release");
    runtime_release_n = dlsym(RTLD_NEXT, "swift_release_n");
    runtime_bridge_release = dlsym(RTLD_NEXT, "swift_bridgeObjectRelease");
    runtime_bridge_release_n = dlsym(RTLD_NEXT, "swift_bridgeObjectRelease_n");
    runtime_is_unique = dlsym(RTLD_NEXT, "swift_isUniquelyReferenced_nonNull_native");
    // Array(unsafeUninitializedCapacity: 0) stores the count 0 in the storage that all empty arrays share.
    empty_array = dlsym(RTLD_DEFAULT, "_swiftEmptyArrayStorage");
    if (AnnotateBenignRaceSized && empty_array) AnnotateBenignRaceSized(__FILE__, __LINE__, empty_array, 32, "empty array");
}
