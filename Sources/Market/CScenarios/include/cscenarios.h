// Sums over the margin scenarios, with the widest vectors that the processor has.
//
// All arithmetic is on 64-bit integers and wraps, so every backend gives the same results.

#ifndef CSCENARIOS_H
#define CSCENARIOS_H

#include <stddef.h>
#include <stdint.h>

enum { SCENARIO_COUNT = 40 };

/// A position, and the index of its instrument's first scenario among the changes of value.
typedef struct {
  int64_t lots;
  size_t first;
} scenario_position;

/// The code for one instruction set.
typedef struct {
  /// sums[s] = the sum of lots * changes[first + s] over all positions
  void (*_Nonnull sum)(int64_t *_Nonnull sums, const int64_t *_Nullable changes,
                       const scenario_position *_Nullable positions, size_t count);
  /// sums[s] += lots * changes[s]
  void (*_Nonnull add_position)(int64_t *_Nonnull sums, const int64_t *_Nonnull changes, int64_t lots);
  /// sums[s] += sign * min(0, lots * (changes[s] + edge)), where sign is 1 or -1
  void (*_Nonnull add_order)(int64_t *_Nonnull sums, const int64_t *_Nonnull changes, int64_t lots, int64_t edge,
                             int64_t sign);
} scenario_backend;

/// The backends that this processor supports, fastest first; NULL past the last. Index 0 always exists.
const scenario_backend *_Nullable scenario_backend_at(size_t index);
const scenario_backend *_Nonnull scenario_backend_fastest(void);

#endif
