// A library for LD_PRELOAD that speeds up the clocks and timers of a process, and lets another process move them forward.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/timerfd.h>
#include <time.h>

#define SECOND 1000000000LL
// Only the real-time clock has later deadlines.
#define UPTIME_MAX 1000000000LL

// The file that FAST_CLOCK names. Times are nanoseconds.
static const volatile struct {
    int64_t origin, speed, skipped;
} *shared;

static int (*real_clock)(clockid_t, struct timespec *);

__attribute__((constructor)) static void start(void) {
    if (shared) return;
    real_clock = dlsym(RTLD_NEXT, "clock_gettime");
    shared = mmap(NULL, sizeof *shared, PROT_READ, MAP_SHARED, open(getenv("FAST_CLOCK"), O_RDONLY | O_CLOEXEC), 0);
    if (shared == MAP_FAILED) abort();
}

static int64_t nanoseconds(struct timespec time) { return time.tv_sec * SECOND + time.tv_nsec; }

static struct timespec time_of(int64_t count) { return (struct timespec){count / SECOND, count % SECOND}; }

static int64_t real_now(clockid_t clock) {
    struct timespec time;
    real_clock(clock, &time);
    return nanoseconds(time);
}

static int64_t lead(void) { return (real_now(CLOCK_REALTIME) - shared->origin) * (shared->speed - 1) + shared->skipped; }

static struct timespec real_deadline(struct timespec deadline) {
    if (deadline.tv_sec > 4 * UPTIME_MAX) return deadline;
    int64_t now = real_now(deadline.tv_sec > UPTIME_MAX ? CLOCK_REALTIME : CLOCK_MONOTONIC);
    int64_t left = nanoseconds(deadline) - now - lead();
    return time_of(now + (left > 0 ? left / shared->speed + 1 : 0));
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    start();
    if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME) return real_clock(clock, time);
    *time = time_of(real_now(clock) + lead());
    return 0;
}

int timerfd_settime(int timer, int flags, const struct itimerspec *wanted, struct itimerspec *old) {
    static int (*real)(int, int, const struct itimerspec *, struct itimerspec *);
    if (!real) real = dlsym(RTLD_NEXT, "timerfd_settime");
    struct itimerspec faster = *wanted;
    if (flags & TFD_TIMER_ABSTIME) {
        faster.it_value = real_deadline(wanted->it_value);
    } else if (wanted->it_value.tv_sec < UPTIME_MAX) {
        faster.it_value = time_of((nanoseconds(wanted->it_value) + shared->speed - 1) / shared->speed);
    }
    return real(timer, flags, &faster, old);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    static int (*real)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
    if (!real) real = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    struct timespec earlier = real_deadline(*deadline);
    return real(condition, mutex, &earlier);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
    static int (*real)(sem_t *, const struct timespec *);
    if (!real) real = dlsym(RTLD_NEXT, "sem_timedwait");
    struct timespec earlier = real_deadline(*deadline);
    return real(semaphore, &earlier);
}
