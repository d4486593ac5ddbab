// The portable backend, and the choice of backends for this processor.

#include "backend.h"

#include <pthread.h>

static point run(const step *chain, size_t length) {
  point sum = edwards_neutral();
  for (size_t i = 0; i < length; i++) {
    if (chain[i].doublings > 0) sum = edwards_double(sum, chain[i].doublings);
    edwards_accumulate(&sum, chain[i].term, chain[i].subtract);
  }
  return sum;
}

static void tabulate(multiples *tables, const point *points, size_t count) {
  for (size_t i = 0; i < count; i++) {
    point multiple = points[i];
    for (int k = 0; k < MULTIPLES; k++) {
      if (k > 0) edwards_accumulate(&multiple, &tables[i][0], false);
      edwards_prepare(&tables[i][k], &multiple);
    }
  }
}

static void root_powers(field *elements, size_t count) {
  for (size_t i = 0; i < count; i++) elements[i] = edwards_field_root_power(elements[i]);
}

static const edwards_backend portable = {"portable", run, NULL, tabulate, root_powers, NULL};

static const edwards_backend *supported[3];
static size_t supported_count;

#ifdef __x86_64__
#include <cpuid.h>

/// An instruction set is usable if the processor has it and the kernel saves its registers, which XCR0 reports.
static void find_vector_backends(void) {
  const unsigned ymm_state = 0x06, zmm_state = 0xe6;
  unsigned a, b, c, d, saved;
  if (!__get_cpuid(1, &a, &b, &c, &d) || !(c & bit_OSXSAVE) || !(c & bit_AVX)) return;
  __asm__ volatile("xgetbv" : "=a"(saved), "=d"(d) : "c"(0));
  if (!__get_cpuid_count(7, 0, &a, &b, &c, &d) || !(b & bit_AVX2) || (saved & ymm_state) != ymm_state) return;
  if ((b & bit_AVX512F) && (b & bit_AVX512IFMA) && (saved & zmm_state) == zmm_state) {
    supported[supported_count++] = &edwards_avx512_ifma;
  }
  supported[supported_count++] = &edwards_avx2;
}
#endif

static void find_backends(void) {
#ifdef __x86_64__
  find_vector_backends();
#endif
  supported[supported_count++] = &portable;
}

const edwards_backend *edwards_backend_at(size_t index) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, find_backends);
  return index < supported_count ? supported[index] : NULL;
}

const char *edwards_backend_name(const edwards_backend *backend) { return backend->name; }
