// Scalar point arithmetic on -x^2 + y^2 = 1 + d x^2 y^2, with the formulas of Hisil, Wong, Carter and Dawson, "Twisted
// Edwards curves revisited" (2008). They are complete on this curve: no point is a special case, and Z is never zero.

#pragma once

#include "field.h"

typedef edwards_point point;
typedef edwards_addend addend;

extern const field edwards_d, edwards_twice_d, edwards_root_of_minus_one;
extern const addend edwards_neutral_addend;

/// Asks the processor to load an addend into its cache.
INLINE void prefetch_addend(const addend *q) {
  for (size_t offset = 0; offset < sizeof *q; offset += 64) __builtin_prefetch((const char *)q + offset);
}

void edwards_prepare(addend *out, const point *p);
/// Adds `q` to `p`, or subtracts it.
void edwards_accumulate(point *p, const addend *q, bool subtract);
/// Whether the encoding, whatever its sign bit, has the canonical y-coordinate of a point of order 1, 2, 4 or 8.
bool edwards_has_small_order(const void *encoding);
