// epoll and timerfd, which Swift's Glibc module lacks. Their headers stay out of this one: a second module that defines
// `timespec` would have to be imported wherever that type is used.

#ifndef CPOLL_H
#define CPOLL_H

#include <stdint.h>

/// The most tokens that one wait returns.
#define CPOLL_READY_MAX 256

/// A new epoll descriptor, or -1.
int cpoll_create(void);

/// Reports `token` whenever the descriptor is readable or has ended. Returns 0, or -1.
int cpoll_watch(int poller, int descriptor, int32_t token);

/// Blocks until a descriptor is ready, and writes the tokens of those that are. Returns their number; 0 after a signal.
int cpoll_wait(int poller, int32_t *tokens);

/// A new timer descriptor on the monotonic clock, or -1.
int cpoll_timer_create(void);

/// Makes the timer readable from this time on, in nanoseconds, and clears an earlier expiry.
void cpoll_timer_set(int timer, int64_t time);

#endif
