// Sums over the margin scenarios, with the widest vectors that the processor has.
//
// A margin needs an account's gain in each scenario, which is the sum over its positions of the lots times what one lot
// gains there. These loops are in C so that they can be compiled for several instruction sets, of which the processor
// picks one at run time. A *backend* is the code for one instruction set.
//
// In every function, `sums` has one amount for each scenario, and `changes` has what one long lot gains in each.
// Amounts are in 1e-6 USD. All arithmetic is on 64-bit integers and wraps, so every backend gives the same results.

#ifndef CSCENARIOS_H
#define CSCENARIOS_H

#include <stddef.h>
#include <stdint.h>

/// This must equal `Marks.scenarios`. Portfolios/Marks/Scenarios.swift lists the scenarios.
enum { SCENARIO_COUNT = 40 };

/// A position: its signed lots, and the index in `changes` at which its instrument's scenarios begin.
typedef struct {
  int64_t lots;
  size_t first;
} scenario_position;

/// The code for one instruction set.
typedef struct {
  /// Sums positions from nothing. Here `changes` has the scenarios of all instruments.
  /// sums[s] = the sum of lots * changes[first + s] over all positions
  void (*_Nonnull sum)(int64_t *_Nonnull sums, const int64_t *_Nullable changes,
                       const scenario_position *_Nullable positions, size_t count);
  /// Adds signed lots of one instrument.
  /// sums[s] += lots * changes[s]
  void (*_Nonnull add_position)(int64_t *_Nonnull sums, const int64_t *_Nonnull changes, int64_t lots);
  /// Adds an open order if `sign` is 1, and takes it away if `sign` is -1. An order need not fill, so it counts only in
  /// the scenarios in which its fill would lose. `edge` is what a lot is worth above the order's price.
  /// sums[s] += sign * min(0, lots * (changes[s] + edge))
  void (*_Nonnull add_order)(int64_t *_Nonnull sums, const int64_t *_Nonnull changes, int64_t lots, int64_t edge,
                             int64_t sign);
} scenario_backend;

/// Returns one of the backends that this processor supports, which are ordered from the fastest. The result is NULL
/// past the last one, and index 0 always exists.
const scenario_backend *_Nullable scenario_backend_at(size_t index);
/// Returns the backend at index 0.
const scenario_backend *_Nonnull scenario_backend_fastest(void);

#endif
