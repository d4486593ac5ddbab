// One message at a time.

#include <string.h>

#include "rounds.h"

typedef uint64_t unaligned_word __attribute__((aligned(1), may_alias));

static void compress_portable(uint64_t chain[8], const unaligned_word *m, uint64_t counter, uint64_t last) {
  COMPRESS(uint64_t, chain, m, counter, last);
}

#if defined(__x86_64__)
typedef uint64_t row __attribute__((vector_size(32), aligned(8), may_alias));

#define TURN(x, by) __builtin_shufflevector(x, x, (by) % 4, (by + 1) % 4, (by + 2) % 4, (by + 3) % 4)
#define WORDS(s, i, j, k, l) ((row){m[s[i]], m[s[j]], m[s[k]], m[s[l]]})

/// Keeps the compiler from adding the message word last, where it would lengthen the chain of dependent instructions.
#define ROW_MIX(words, first, second) \
  a += words;                         \
  __asm__("" : "+v"(a));              \
  HALF_MIX(a, b, c, d, 0, first, second)

/// Holds each row of the state in one register. Row `b` is finished last in a step, so the other three are turned.
__attribute__((target("avx512f,avx512vl"))) static void compress_avx512(uint64_t chain[8], const unaligned_word *m,
                                                                        uint64_t counter, uint64_t last) {
  row *halves = (row *)chain;
  row a = halves[0], b = halves[1];
  row c = {IV[0], IV[1], IV[2], IV[3]}, d = {IV[4] ^ counter, IV[5], IV[6] ^ last, IV[7]};
  UNROLL for (int round = 0; round < 12; round++) {
    const uint8_t *s = SIGMA[round % 10];
    ROW_MIX(WORDS(s, 0, 2, 4, 6), 32, 24)
    ROW_MIX(WORDS(s, 1, 3, 5, 7), 16, 63)
    a = TURN(a, 3), c = TURN(c, 1), d = TURN(d, 2);
    ROW_MIX(WORDS(s, 14, 8, 10, 12), 32, 24)
    ROW_MIX(WORDS(s, 15, 9, 11, 13), 16, 63)
    a = TURN(a, 1), c = TURN(c, 3), d = TURN(d, 2);
  }
  halves[0] ^= a ^ c;
  halves[1] ^= b ^ d;
}
#endif

void cblake2_compress(int backend, uint64_t chain[8], const void *block, uint64_t counter, uint64_t last) {
#if defined(__x86_64__)
  if (backend == CBLAKE2_AVX512) {
    compress_avx512(chain, block, counter, last);
    return;
  }
#endif
  (void)backend;
  compress_portable(chain, block, counter, last);
}

cblake2_digest cblake2_finish(int backend, uint64_t chain[8], uint64_t counter, const uint8_t *bytes, size_t length) {
  for (; length > CBLAKE2_BLOCK_BYTES; length -= CBLAKE2_BLOCK_BYTES, bytes += CBLAKE2_BLOCK_BYTES) {
    counter += CBLAKE2_BLOCK_BYTES;
    cblake2_compress(backend, chain, bytes, counter, 0);
  }
  uint8_t block[CBLAKE2_BLOCK_BYTES] = {0};
  if (length > 0) memcpy(block, bytes, length);
  cblake2_compress(backend, chain, block, counter + length, UINT64_MAX);
  cblake2_digest digest;
  for (int word = 0; word < 4; word++) digest.words[word] = __builtin_bswap64(chain[word]);
  return digest;
}

cblake2_digest cblake2_hash(int backend, const void *bytes, size_t length) {
  uint64_t chain[8];
  for (int word = 0; word < 8; word++) chain[word] = first_chain(word);
  return cblake2_finish(backend, chain, 0, bytes, length);
}
