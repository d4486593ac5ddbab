// The loops that cscenarios.h describes. They are written once, and compiled for each instruction set.
//
// The overflow of a signed integer is undefined in C, so the loops compute with unsigned ones, which wrap.

#include "cscenarios.h"

// Defines the three loops with the given function attributes, and a backend `name` that points to them.
#define BACKEND(name, attributes)                                                                                      \
  attributes static void sum_##name(int64_t *restrict sums, const int64_t *changes,                                    \
                                    const scenario_position *positions, size_t count) {                                \
    uint64_t total[SCENARIO_COUNT] = {0};                                                                              \
    for (size_t p = 0; p < count; p++) {                                                                               \
      const int64_t *own = changes + positions[p].first;                                                               \
      for (int s = 0; s < SCENARIO_COUNT; s++) total[s] += (uint64_t)positions[p].lots * (uint64_t)own[s];             \
    }                                                                                                                  \
    for (int s = 0; s < SCENARIO_COUNT; s++) sums[s] = (int64_t)total[s];                                              \
  }                                                                                                                    \
  attributes static void add_position_##name(int64_t *restrict sums, const int64_t *changes, int64_t lots) {           \
    for (int s = 0; s < SCENARIO_COUNT; s++) {                                                                         \
      sums[s] = (int64_t)((uint64_t)sums[s] + (uint64_t)lots * (uint64_t)changes[s]);                                  \
    }                                                                                                                  \
  }                                                                                                                    \
  attributes static void add_order_##name(int64_t *restrict sums, const int64_t *changes, int64_t lots, int64_t edge,  \
                                          int64_t sign) {                                                              \
    for (int s = 0; s < SCENARIO_COUNT; s++) {                                                                         \
      int64_t gain = (int64_t)((uint64_t)lots * ((uint64_t)changes[s] + (uint64_t)edge));                              \
      uint64_t loss = gain < 0 ? (uint64_t)gain : 0;                                                                   \
      sums[s] = (int64_t)((uint64_t)sums[s] + (sign < 0 ? -loss : loss));                                              \
    }                                                                                                                  \
  }                                                                                                                    \
  static const scenario_backend name = {sum_##name, add_position_##name, add_order_##name};

BACKEND(portable, )
#ifdef __x86_64__
BACKEND(avx2, __attribute__((target("avx2"))))
BACKEND(avx512, __attribute__((target("avx512f,avx512vl,avx512dq"))))
#endif

// Each backend that the processor supports uses up one index, and the portable one comes last.
const scenario_backend *scenario_backend_at(size_t index) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx512vl") && __builtin_cpu_supports("avx512dq") && index-- == 0) return &avx512;
  if (__builtin_cpu_supports("avx2") && index-- == 0) return &avx2;
#endif
  return index == 0 ? &portable : NULL;
}

const scenario_backend *scenario_backend_fastest(void) { return scenario_backend_at(0); }
