// The compression function of RFC 7693, section 3.2, as macros that work on words and on vectors of words alike.

#ifndef CBLAKE2_ROUNDS_H
#define CBLAKE2_ROUNDS_H

#include "cblake2.h"

#if __BYTE_ORDER__ != __ORDER_LITTLE_ENDIAN__
#error "CBlake2 needs a little-endian processor"
#endif

#define INLINE static inline __attribute__((always_inline))
#define UNROLL _Pragma("clang loop unroll(full)")

static const uint64_t IV[8] = {
    0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
    0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
};

static const uint8_t SIGMA[10][16] = {
    {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}, {14, 10, 4, 8, 9, 15, 13, 6, 1, 12, 0, 2, 11, 7, 5, 3},
    {11, 8, 12, 0, 5, 2, 15, 13, 10, 14, 3, 6, 7, 1, 9, 4}, {7, 9, 3, 1, 13, 12, 11, 14, 2, 6, 5, 10, 4, 0, 15, 8},
    {9, 0, 5, 7, 2, 4, 10, 15, 14, 1, 11, 12, 6, 8, 3, 13}, {2, 12, 6, 10, 0, 11, 8, 3, 4, 13, 7, 5, 15, 14, 1, 9},
    {12, 5, 1, 15, 14, 13, 4, 10, 0, 7, 6, 3, 9, 2, 8, 11}, {13, 11, 7, 14, 12, 1, 3, 9, 5, 0, 15, 4, 8, 6, 2, 10},
    {6, 15, 14, 9, 11, 3, 0, 8, 12, 2, 13, 7, 1, 4, 10, 5}, {10, 2, 8, 4, 7, 6, 1, 5, 15, 11, 9, 14, 3, 12, 13, 0},
};

/// A word of the first chaining value. The parameters are: 32 bytes of output, no key, fanout 1 and depth 1.
INLINE uint64_t first_chain(int word) { return word == 0 ? IV[0] ^ 0x01010020 : IV[word]; }

#define ROTATE(x, bits) ((x) >> (bits) | (x) << (64 - (bits)))

#define HALF_MIX(a, b, c, d, word, first, second) \
  a += word;                                      \
  a += b;                                         \
  d = ROTATE(d ^ a, first);                       \
  c += d;                                         \
  b = ROTATE(b ^ c, second);

/// Half of the function G on all four columns (`shift` 0) or diagonals (`shift` 1). The four are independent, so the
/// processor overlaps them.
#define HALF_STEP(v, m, round, shift, half, first, second)                                          \
  UNROLL for (int i = 0; i < 4; i++) {                                                              \
    HALF_MIX(v[i], v[4 + (i + shift) % 4], v[8 + (i + 2 * shift) % 4], v[12 + (i + 3 * shift) % 4], \
             m[SIGMA[round % 10][8 * shift + 2 * i + half]], first, second)                         \
  }

/// Compresses the message words `m` into `chain`. `last` is all ones for a final block. Messages are shorter than 2^64 bytes.
#define COMPRESS(type, chain, m, counter, last)                      \
  do {                                                               \
    type v[16];                                                      \
    UNROLL for (int i = 0; i < 8; i++) {                             \
      v[i] = chain[i];                                               \
      v[i + 8] = (type){0} + IV[i];                                  \
    }                                                                \
    v[12] ^= counter;                                                \
    v[14] ^= last;                                                   \
    UNROLL for (int round = 0; round < 12; round++) {                \
      HALF_STEP(v, m, round, 0, 0, 32, 24)                           \
      HALF_STEP(v, m, round, 0, 1, 16, 63)                           \
      HALF_STEP(v, m, round, 1, 0, 32, 24)                           \
      HALF_STEP(v, m, round, 1, 1, 16, 63)                           \
    }                                                                \
    UNROLL for (int i = 0; i < 8; i++) chain[i] ^= v[i] ^ v[i + 8];  \
  } while (0)

/// The message words of `tag | children`, from the eight little-endian words of the children.
#define PAIR_MESSAGE(type, m, tag, words)                                          \
  do {                                                                             \
    m[0] = words[0] << 8 | (uint64_t)tag;                                          \
    UNROLL for (int i = 1; i < 8; i++) m[i] = words[i] << 8 | words[i - 1] >> 56;  \
    m[8] = words[7] >> 56;                                                         \
    UNROLL for (int i = 9; i < 16; i++) m[i] = (type){0};                          \
  } while (0)

enum { PAIR_BYTES = 65, LANES_MAX = 8 };

/// Messages that are compressed side by side. The last index is the lane.
typedef struct {
  _Alignas(64) uint64_t chain[8][LANES_MAX];
  uint64_t counter[LANES_MAX];
  uint64_t last[LANES_MAX];
  const uint8_t *block[LANES_MAX];
} lanes;

/// Compresses one block of one message.
void cblake2_compress(int backend, uint64_t chain[8], const void *block, uint64_t counter, uint64_t last);

/// Compresses the last `length` bytes of a message, of which `counter` bytes are in `chain` already.
cblake2_digest cblake2_finish(int backend, uint64_t chain[8], uint64_t counter, const uint8_t *bytes, size_t length);

#if defined(__x86_64__)
// `compress` advances the first 4 or 8 lanes by a block. `pairs` hashes from 1 to 4 or 8 pairs.
void cblake2_compress_avx2_4(lanes *state);
void cblake2_compress_avx512_4(lanes *state);
void cblake2_compress_avx512_8(lanes *state);
void cblake2_pairs_avx2_4(uint8_t tag, const cblake2_pair *pairs, size_t count);
void cblake2_pairs_avx512_4(uint8_t tag, const cblake2_pair *pairs, size_t count);
void cblake2_pairs_avx512_8(uint8_t tag, const cblake2_pair *pairs, size_t count);
#endif

#endif
