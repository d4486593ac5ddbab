// What a backend does. Every multiplication is first planned as a *chain* of doublings and additions (multiply.c), so
// a backend knows nothing of scalars, tables or signatures.

#pragma once

#include "point.h"

/// Double the running sum `doublings` times, then add or subtract a point.
typedef struct {
  const addend *term;
  uint8_t doublings;
  bool subtract;
} step;

/// 1 to 16 times a point.
enum { MULTIPLES = 16 };
typedef addend multiples[MULTIPLES];

struct edwards_backend {
  const char *name;
  /// Runs a chain, starting from the neutral point.
  point (*run)(const step *chain, size_t length);
  /// Runs two chains that have the same doublings at every step. NULL if that is no faster than running each.
  void (*run_two)(point sums[2], const step *first, const step *second, size_t length);
  void (*tabulate)(multiples *tables, const point *points, size_t count);
  /// Replaces each tight element with its `edwards_field_root_power`.
  void (*root_powers)(field *elements, size_t count);
  /// The sum of m times the steps from end[m - 1] to end[m], for m from 1 to `buckets`. No step has doublings. NULL if
  /// the backend has nothing faster than running each bucket as a chain.
  point (*weigh)(const step *steps, const uint32_t *end, unsigned buckets);
};

#ifdef __x86_64__
extern const edwards_backend edwards_avx512_ifma, edwards_avx2;
#endif
