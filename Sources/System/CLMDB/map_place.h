// Which byte of which file an address shows. LMDB does not say where its maps are, so this asks the kernel. It is in C because
// a signal handler calls it, and must not allocate.

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/// Room for a line of /proc/self/maps with the longest path.
enum { map_line_bytes = 4352 };

/// Reads a line such as `7f00-7f80 r--s 00000000 fd:01 1234 /path`. Returns -1 unless it maps a file at the address.
static inline long map_offset_in_line(const char *line, unsigned long address) {
  char *rest;
  const unsigned long start = strtoul(line, &rest, 16);
  const unsigned long end = strtoul(rest + 1, &rest, 16);
  if (address < start || address >= end || strchr(rest, '/') == NULL) return -1;
  return (long)(strtoul(rest + strlen(" r--s "), NULL, 16) + address - start);
}

/// Returns the offset in the file, and leaves the map's line in `line`. Returns -1 if that cannot be found out.
static inline long map_find(const void *address, char line[map_line_bytes]) {
  const int maps = open("/proc/self/maps", O_RDONLY | O_CLOEXEC);
  if (maps < 0) return -1;
  char chunk[1024];
  size_t length = 0;
  long offset = -1;
  for (ssize_t count; offset < 0 && (count = read(maps, chunk, sizeof chunk)) > 0;) {
    for (ssize_t index = 0; index < count && offset < 0; index++) {
      if (chunk[index] != '\n') {
        if (length < map_line_bytes - 1) line[length++] = chunk[index];
        continue;
      }
      line[length] = 0;
      length = 0;
      offset = map_offset_in_line(line, (unsigned long)address);
    }
  }
  close(maps);
  return offset;
}

static inline long map_file_offset(const void *address) {
  char line[map_line_bytes];
  return map_find(address, line);
}

/// Names the file and its unreadable page on standard error. A reader that takes nothing is given a second.
static inline void map_report_unreadable(const void *address, const char *remedy) {
  char line[map_line_bytes];
  const long offset = map_find(address, line);
  if (offset < 0) return;
  // A pipe with any room takes this much without blocking.
  char text[4096];
  const int length = snprintf(
    text, sizeof text, "error: %.3000s cannot be read from its disk at byte %ld. %.1000s\n", strchr(line, '/'),
    offset - offset % getpagesize(), remedy);
  struct pollfd request = {.fd = STDERR_FILENO, .events = POLLOUT};
  if (length > 0 && poll(&request, 1, 1000) == 1 && request.revents == POLLOUT) {
    (void)!write(STDERR_FILENO, text, strlen(text));
  }
}
