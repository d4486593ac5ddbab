#include <malloc.h>
#include <nss.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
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

/// The processors that libdispatch counted when the program was loaded. It sizes its pools, and that of Swift's tasks, by
/// these numbers, and has no setting for them. The symbol is found only where libdispatch is linked statically.
extern struct {
  unsigned int logical, physical, active;
} _dispatch_hw_config __attribute__((weak));

/// Makes libdispatch work as on a machine with at most this many processors. Must come before its first use.
static inline void linux_limit_dispatch_workers(unsigned int most) {
  // Another version of the library may keep something else there.
  if (!&_dispatch_hw_config || _dispatch_hw_config.logical != sysconf(_SC_NPROCESSORS_CONF)) return;
  if (_dispatch_hw_config.logical > most) _dispatch_hw_config.logical = most;
  if (_dispatch_hw_config.physical > most) _dispatch_hw_config.physical = most;
  if (_dispatch_hw_config.active > most) _dispatch_hw_config.active = most;
}
