// Scalar arithmetic modulo p = 2^255 - 19, on five limbs of 51 bits.
//
// An element is *tight* if its limbs are below 2^51 + 2^18, and *loose* if they are below 2^54. Every function accepts
// loose elements. All results are tight except that of `field_add`, so a sum of up to seven tight elements is a valid
// argument. Points and addends hold tight elements only.

#pragma once

#include <string.h>

#include "CEdwards.h"

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "encodings are copied to and from words");

#define INLINE static inline __attribute__((always_inline))
#define UNROLLED _Pragma("GCC unroll 25")
#define MASK_51 ((UINT64_C(1) << 51) - 1)

typedef edwards_field field;
typedef unsigned __int128 uint128;

static const field field_zero = {{0}};
static const field field_one = {{1}};

INLINE size_t smaller(size_t a, size_t b) { return a < b ? a : b; }

INLINE uint64_t limb_of_p(int i) { return i == 0 ? MASK_51 - 18 : MASK_51; }

/// Accepts any limbs: a carry is below 2^13, and 19 times a carry is below 2^18.
INLINE field field_carry(field a) {
  field r;
  r.limb[0] = (a.limb[0] & MASK_51) + 19 * (a.limb[4] >> 51);
  UNROLLED for (int i = 1; i < 5; i++) r.limb[i] = (a.limb[i] & MASK_51) + (a.limb[i - 1] >> 51);
  return r;
}

INLINE field field_add(field a, field b) {
  UNROLLED for (int i = 0; i < 5; i++) a.limb[i] += b.limb[i];
  return a;
}

/// The limbs of 16p exceed 2^54, so no limb borrows.
INLINE field field_sub(field a, field b) {
  UNROLLED for (int i = 0; i < 5; i++) a.limb[i] += 16 * limb_of_p(i) - b.limb[i];
  return field_carry(a);
}

INLINE field field_negate(field a) { return field_sub(field_zero, a); }

/// Reduces the columns of a product of loose elements. A column is below 77 * 2^108 < 2^115, so its carry fits in 64
/// bits. The top column has no factor 19 and stays below 6 * 2^108, so 19 times its carry is below 114 * 2^57 < 2^64.
INLINE field field_reduce_columns(uint128 column[5]) {
  field r;
  UNROLLED for (int i = 0; i < 5; i++) {
    if (i > 0) column[i] += (uint64_t)(column[i - 1] >> 51);
    r.limb[i] = (uint64_t)column[i] & MASK_51;
  }
  r.limb[0] += 19 * (uint64_t)(column[4] >> 51);
  r.limb[1] += r.limb[0] >> 51;
  r.limb[0] &= MASK_51;
  return r;
}

/// Terms at 2^255 and above wrap around with a factor 19.
INLINE field field_mul(field a, field b) {
  uint128 column[5] = {0};
  UNROLLED for (int k = 0; k < 5; k++) {
    UNROLLED for (int i = 0; i < 5; i++) {
      column[k] += (uint128)a.limb[i] * (i <= k ? b.limb[k - i] : 19 * b.limb[k + 5 - i]);
    }
  }
  return field_reduce_columns(column);
}

INLINE field field_square(field a) {
  uint128 column[5] = {0};
  UNROLLED for (int i = 0; i < 5; i++) {
    UNROLLED for (int j = 0; j < 5; j++) {
      if (j < i) continue;
      column[(i + j) % 5] += (uint128)(a.limb[i] * (i == j ? 1 : 2)) * (a.limb[j] * (i + j < 5 ? 1 : 19));
    }
  }
  return field_reduce_columns(column);
}

/// The low 255 bits of an encoding, which may be p or more.
field edwards_field_from_bytes(const uint8_t bytes[32]);
/// The canonical encoding.
void edwards_field_to_bytes(uint8_t bytes[32], field a);
bool edwards_field_equal(field a, field b);
/// The lowest bit of the canonical value: the sign of an x-coordinate.
bool edwards_field_is_odd(field a);
/// Zero for zero.
field edwards_field_invert(field a);
/// a^((p - 5) / 8), the costly part of a square root.
field edwards_field_root_power(field a);
