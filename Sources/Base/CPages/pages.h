// Memory for large arrays, such as the nodes of a Merkle tree, taken from the kernel in whole pages.
//
// A mapping grows without a copy, because the kernel moves its page tables instead of its bytes. Nothing here affects a
// result. Each function that returns memory returns null if there is none.

#ifndef PAGES_H
#define PAGES_H

#include <stddef.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/// Memory that reads as zeros, and takes no room until it is written.
static inline void *pages_map(size_t bytes) {
  void *const start = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (start == MAP_FAILED) return NULL;
  // Huge pages need 512 times fewer faults, and make random reads cheaper. A kernel without them refuses the advice.
  (void)madvise(start, bytes, MADV_HUGEPAGE);
  return start;
}

/// Makes a mapping larger, and returns where it is now.
static inline void *pages_grow(void *start, size_t bytes, size_t new_bytes) {
  // glibc declares mremap and MREMAP_MAYMOVE only under _GNU_SOURCE, which a header cannot set for its importers.
  const long may_move = 1;
  void *const moved = (void *)syscall(SYS_mremap, start, bytes, new_bytes, may_move);
  return moved == MAP_FAILED ? NULL : moved;
}

static inline void pages_unmap(void *start, size_t bytes) { (void)munmap(start, bytes); }

#endif
