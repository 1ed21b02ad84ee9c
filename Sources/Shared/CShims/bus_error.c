#include <signal.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

#include "shims.h"

static __thread volatile sig_atomic_t is_guarded, has_faulted;
static uintptr_t page_size;

static void on_bus_error(int number, siginfo_t *info, void *context) {
    (void)context;
    if (is_guarded && info->si_code == BUS_ADRERR) {
        void *page = (void *)((uintptr_t)info->si_addr & ~(page_size - 1));
        if (mmap(page, page_size, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) != MAP_FAILED) {
            has_faulted = 1;
            return;
        }
    }
    signal(number, SIG_DFL);
    raise(number);
}

void shim_guard_mapped_files(void) {
    page_size = (uintptr_t)sysconf(_SC_PAGESIZE);
    is_guarded = 1;
    struct sigaction action = {.sa_sigaction = on_bus_error, .sa_flags = SA_SIGINFO};
    sigaction(SIGBUS, &action, NULL);
}

bool shim_take_mapped_file_fault(void) {
    bool result = has_faulted;
    has_faulted = 0;
    return result;
}
