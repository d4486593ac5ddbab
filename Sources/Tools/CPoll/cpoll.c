#include "cpoll.h"

#include <stddef.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>

int cpoll_create(void) { return epoll_create1(EPOLL_CLOEXEC); }

int cpoll_watch(int poller, int descriptor, int32_t token) {
  struct epoll_event event = {.events = EPOLLIN, .data.u64 = (uint32_t)token};
  return epoll_ctl(poller, EPOLL_CTL_ADD, descriptor, &event);
}

int cpoll_wait(int poller, int32_t *tokens) {
  struct epoll_event events[CPOLL_READY_MAX];
  int count = epoll_wait(poller, events, CPOLL_READY_MAX, -1);
  for (int i = 0; i < count; i++) tokens[i] = (int32_t)events[i].data.u64;
  return count < 0 ? 0 : count;
}

int cpoll_timer_create(void) { return timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC); }

void cpoll_timer_set(int timer, int64_t time) {
  struct itimerspec setting = {.it_value = {.tv_sec = time / 1000000000, .tv_nsec = time % 1000000000}};
  timerfd_settime(timer, TFD_TIMER_ABSTIME, &setting, NULL);
}
