// Reads of a memory map that a SIGBUS handler can cut short. Swift cannot call sigsetjmp, so they are here, and the handler
// is in MapFaults.swift. A jump skips only LMDB's lookups, which take no lock and allocate nothing.

#include <lmdb.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdbool.h>
#include <stddef.h>

/// While a guarded read runs, its thread has one of these under the key `guards`.
struct map_guard {
  sigjmp_buf resume;
  const void **fault;
  /// The handler gives up at once, without trying the page again.
  bool is_probe;
};

/// Runs the statement. If the handler gives up on a page, `*fault` gets the address, and the statement stays unfinished.
#define MAP_GUARDED(guards, fault, probe, statement) \
  do { \
    struct map_guard guard; \
    guard.fault = fault; \
    guard.is_probe = probe; \
    void *const outer = pthread_getspecific(guards); \
    if (sigsetjmp(guard.resume, 0) == 0) { \
      pthread_setspecific(guards, &guard); \
      statement; \
    } \
    pthread_setspecific(guards, outer); \
  } while (0)

static inline int map_guarded_get(
  pthread_key_t guards, const void **fault, MDB_txn *transaction, MDB_dbi table, MDB_val *key, MDB_val *value) {
  volatile int code = MDB_PANIC;
  MAP_GUARDED(guards, fault, false, code = mdb_get(transaction, table, key, value));
  return code;
}

/// After a fault the cursor may only be closed.
static inline int map_guarded_cursor_get(
  pthread_key_t guards, const void **fault, MDB_cursor *cursor, MDB_val *key, MDB_val *value, MDB_cursor_op operation) {
  volatile int code = MDB_PANIC;
  MAP_GUARDED(guards, fault, false, code = mdb_cursor_get(cursor, key, value, operation));
  return code;
}

struct map_entry {
  MDB_val key;
  MDB_val value;
};

static inline int map_cursor_advance(MDB_cursor *cursor, struct map_entry *entries, size_t capacity, size_t *count) {
  for (*count = 0; *count < capacity; ++*count) {
    const int code = mdb_cursor_get(cursor, &entries[*count].key, &entries[*count].value, MDB_NEXT);
    if (code != 0) return code;
  }
  return 0;
}

/// Finds the next entries under one guard; a new cursor begins with the first. `*count` is undefined after a fault.
static inline int map_guarded_cursor_advance(
  pthread_key_t guards, const void **fault, MDB_cursor *cursor, struct map_entry *entries, size_t capacity,
  size_t *count) {
  volatile int code = MDB_PANIC;
  MAP_GUARDED(guards, fault, false, code = map_cursor_advance(cursor, entries, capacity, count));
  return code;
}

/// Reads a byte of each page of the range. No page of memory is smaller than 4096 bytes.
static inline void map_touch(const volatile char *bytes, size_t count) {
  for (size_t offset = 0; offset < count; offset += 4096) (void)bytes[offset];
  if (count > 0) (void)bytes[count - 1];
}

static inline void map_guarded_touch(
  pthread_key_t guards, const void **fault, const void *bytes, size_t count, bool is_probe) {
  MAP_GUARDED(guards, fault, is_probe, map_touch((const char *)bytes, count));
}

static inline bool map_is_probing(pthread_key_t guards) {
  const struct map_guard *guard = (const struct map_guard *)pthread_getspecific(guards);
  return guard != NULL && guard->is_probe;
}

/// Leaves the handler for the end of this thread's guarded read. Returns if there is none.
static inline void map_abandon_read(pthread_key_t guards, const void *address) {
  struct map_guard *guard = (struct map_guard *)pthread_getspecific(guards);
  if (guard == NULL) return;
  *guard->fault = address;
  siglongjmp(guard->resume, 1);
}
