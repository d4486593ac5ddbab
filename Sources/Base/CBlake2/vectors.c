// The x86-64 kernels, in which each vector holds one state word of four or eight messages, and the choice among them.

#include "rounds.h"

#if defined(__x86_64__)

#include <cpuid.h>

typedef uint64_t words4 __attribute__((vector_size(32), aligned(1), may_alias));
typedef uint64_t words8 __attribute__((vector_size(64), aligned(1), may_alias));
typedef uint8_t bytes32 __attribute__((vector_size(32)));
typedef uint8_t bytes64 __attribute__((vector_size(64)));

#define AVX2 __attribute__((target("avx2")))
#define AVX512 __attribute__((target("avx512f,avx512vl,avx512bw")))
#define SHUFFLE __builtin_shufflevector
#define REVERSED(i) i + 7, i + 6, i + 5, i + 4, i + 3, i + 2, i + 1, i
#define REVERSED4(i) REVERSED(i), REVERSED(i + 8), REVERSED(i + 16), REVERSED(i + 24)

INLINE AVX2 words4 swap_bytes4(words4 x) { return (words4)SHUFFLE((bytes32)x, (bytes32)x, REVERSED4(0)); }

INLINE AVX512 words8 swap_bytes8(words8 x) {
  return (words8)SHUFFLE((bytes64)x, (bytes64)x, REVERSED4(0), REVERSED4(32));
}

INLINE AVX2 void transpose4(words4 x[4]) {
  words4 y[4];
  UNROLL for (int i = 0; i < 4; i += 2) {
    y[i] = SHUFFLE(x[i], x[i + 1], 0, 4, 2, 6);
    y[i + 1] = SHUFFLE(x[i], x[i + 1], 1, 5, 3, 7);
  }
  UNROLL for (int i = 0; i < 2; i++) {
    x[i] = SHUFFLE(y[i], y[i + 2], 0, 1, 4, 5);
    x[i + 2] = SHUFFLE(y[i], y[i + 2], 2, 3, 6, 7);
  }
}

/// Transposes the left and the right four columns of four rows, each by itself.
INLINE AVX512 void transpose_halves(words8 x[4]) {
  words8 y[4];
  UNROLL for (int i = 0; i < 4; i += 2) {
    y[i] = SHUFFLE(x[i], x[i + 1], 0, 8, 2, 10, 4, 12, 6, 14);
    y[i + 1] = SHUFFLE(x[i], x[i + 1], 1, 9, 3, 11, 5, 13, 7, 15);
  }
  UNROLL for (int i = 0; i < 2; i++) {
    x[i] = SHUFFLE(y[i], y[i + 2], 0, 1, 8, 9, 4, 5, 12, 13);
    x[i + 2] = SHUFFLE(y[i], y[i + 2], 2, 3, 10, 11, 6, 7, 14, 15);
  }
}

/// Loads the words `4 * part` to `4 * part + 3` of each lane's source.
INLINE AVX2 void load4(words4 x[4], const uint8_t *const sources[4], int part) {
  UNROLL for (int lane = 0; lane < 4; lane++) x[lane] = ((const words4 *)sources[lane])[part];
  transpose4(x);
}

INLINE AVX512 void load8(words8 x[4], const uint8_t *const sources[8], int part) {
  UNROLL for (int lane = 0; lane < 4; lane++) {
    const words4 low = ((const words4 *)sources[lane])[part], high = ((const words4 *)sources[lane + 4])[part];
    x[lane] = SHUFFLE(low, high, 0, 1, 2, 3, 4, 5, 6, 7);
  }
  transpose_halves(x);
}

/// Stores four words of each of the first `count` lanes.
INLINE AVX2 void store4(words4 x[4], const cblake2_pair *pairs, size_t count) {
  transpose4(x);
  UNROLL for (size_t lane = 0; lane < 4; lane++) {
    if (lane < count) *(words4 *)pairs[lane].result = x[lane];
  }
}

INLINE AVX512 void store8(words8 x[4], const cblake2_pair *pairs, size_t count) {
  transpose_halves(x);
  UNROLL for (size_t lane = 0; lane < 4; lane++) {
    if (lane < count) *(words4 *)pairs[lane].result = SHUFFLE(x[lane], x[lane], 0, 1, 2, 3);
    if (lane + 4 < count) *(words4 *)pairs[lane + 4].result = SHUFFLE(x[lane], x[lane], 4, 5, 6, 7);
  }
}

#define KERNELS(name, target, n)                                                                       \
  target void cblake2_compress_##name##_##n(lanes *state) {                                            \
    words##n m[16], chain[8];                                                                          \
    UNROLL for (int part = 0; part < 4; part++) load##n(m + 4 * part, state->block, part);             \
    UNROLL for (int word = 0; word < 8; word++) chain[word] = *(words##n *)state->chain[word];         \
    COMPRESS(words##n, chain, m, *(words##n *)state->counter, *(words##n *)state->last);               \
    UNROLL for (int word = 0; word < 8; word++) *(words##n *)state->chain[word] = chain[word];         \
  }                                                                                                    \
                                                                                                       \
  target void cblake2_pairs_##name##_##n(uint8_t tag, const cblake2_pair *pairs, size_t count) {       \
    const uint8_t *sources[n];                                                                         \
    words##n words[8], m[16], chain[8];                                                                \
    UNROLL for (size_t lane = 0; lane < n; lane++) {                                                   \
      sources[lane] = (const uint8_t *)pairs[lane < count ? lane : 0].children;                        \
    }                                                                                                  \
    UNROLL for (int part = 0; part < 2; part++) load##n(words + 4 * part, sources, part);              \
    UNROLL for (int word = 0; word < 8; word++) {                                                      \
      words[word] = swap_bytes##n(words[word]);                                                        \
      chain[word] = (words##n){0} + first_chain(word);                                                 \
    }                                                                                                  \
    PAIR_MESSAGE(words##n, m, tag, words);                                                             \
    COMPRESS(words##n, chain, m, (uint64_t)PAIR_BYTES, UINT64_MAX);                                    \
    UNROLL for (int word = 0; word < 4; word++) chain[word] = swap_bytes##n(chain[word]);              \
    store##n(chain, pairs, count);                                                                     \
  }

KERNELS(avx2, AVX2, 4)
KERNELS(avx512, AVX512, 4)
KERNELS(avx512, AVX512, 8)

int cblake2_best_backend(void) {
  unsigned a, b, c, d;
  if (!__get_cpuid(1, &a, &b, &c, &d) || !(c & bit_OSXSAVE) || !(c & bit_AVX)) return CBLAKE2_PORTABLE;
  // XCR0 names the registers that the operating system saves.
  const unsigned ymm = 0x06, zmm = 0xe6;
  unsigned saved;
  __asm__ volatile("xgetbv" : "=a"(saved), "=d"(d) : "c"(0));
  if ((saved & ymm) != ymm || !__get_cpuid_count(7, 0, &a, &b, &c, &d) || !(b & bit_AVX2)) return CBLAKE2_PORTABLE;
  const unsigned wide = bit_AVX512F | bit_AVX512VL | bit_AVX512BW;
  return (saved & zmm) == zmm && (b & wide) == wide ? CBLAKE2_AVX512 : CBLAKE2_AVX2;
}

#else

int cblake2_best_backend(void) { return CBLAKE2_PORTABLE; }

#endif
