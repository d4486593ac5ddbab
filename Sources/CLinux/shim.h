#include <malloc.h>
#include <nss.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/// prctl(PR_SET_DUMPABLE): prctl takes variable arguments, which Swift cannot call.
static inline int linux_set_dumpable(int is_dumpable) {
  return prctl(PR_SET_DUMPABLE, is_dumpable, 0, 0, 0);
}

/// close_range(2) with CLOSE_RANGE_CLOEXEC: nothing from this descriptor on is handed to programs that are started.
static inline long linux_close_on_exec(unsigned int first) {
  return syscall(SYS_close_range, first, ~0U, 4U);
}

/// malloc_trim(3), which Swift's Glibc module lacks: returns the free pages of all heaps to the system.
static inline void linux_trim_heaps(void) {
  malloc_trim(0);
}

static inline void linux_yield_on_signal(int number) {
  (void)number;
  sched_yield();
}

/// Starts a timer whose signal, SIGRTMIN, makes the calling thread yield the processor at intervals of less than a second.
/// If it returns true, the caller ends the timer with timer_delete(2).
static inline bool linux_start_yielding(timer_t *timer, long nanoseconds) {
  struct sigaction action = {.sa_handler = linux_yield_on_signal, .sa_flags = SA_RESTART};
  struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGRTMIN};
  struct itimerspec period = {{0, nanoseconds}, {0, nanoseconds}};
  event._sigev_un._tid = (pid_t)syscall(SYS_gettid);
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGRTMIN);
  if (sigaction(SIGRTMIN, &action, NULL) != 0 || pthread_sigmask(SIG_UNBLOCK, &signals, NULL) != 0) return false;
  if (timer_create(CLOCK_MONOTONIC, &event, timer) != 0) return false;
  if (timer_settime(*timer, 0, &period, NULL) == 0) return true;
  timer_delete(*timer);
  return false;
}
