// The AVX-512 IFMA backend: eight lanes, which hold two points, of five limbs in radix 2^51.
//
// The multiplier reads 52 bits of each operand, so a *carried* limb is one below 2^52. It returns the low and high 52
// bits of a product separately, and the high half counts twice in the next column. In units of 2^52, column k is
// therefore below 1, 4, 7, 10, 13, 14, 11, 8, 5, 2 for k = 0 to 9. A *wide* limb, column k plus 19 times column k + 5,
// is below 267 * 2^52. The bias is 2^11 p, with limbs just below 1024 * 2^52. Three wide limbs and a bias stay below
// 1825 * 2^52 < 2^63.

#include "backend.h"

#ifdef __x86_64__
#include <immintrin.h>

#define TARGET "avx512f,avx512ifma"
#define VECTOR INLINE __attribute__((target(TARGET)))
#define LANES 8
#define LIMBS 5
#define LANE(index, group) ((index) % 4 + (index) / 4 * 8 + 4 * (group))
#define SHUFFLE(x, y, a, b, c, d)                                                                                   \
  __builtin_shufflevector(x, y, LANE(a, 0), LANE(b, 0), LANE(c, 0), LANE(d, 0), LANE(a, 1), LANE(b, 1), LANE(c, 1), \
                          LANE(d, 1))

typedef uint64_t word __attribute__((vector_size(64)));
typedef uint64_t half_word __attribute__((vector_size(32)));
typedef struct {
  word limb[LIMBS];
} elements;

VECTOR word add_low(word sum, word a, word b) {
  return (word)_mm512_madd52lo_epu64((__m512i)sum, (__m512i)a, (__m512i)b);
}

VECTOR word add_high(word sum, word a, word b) {
  return (word)_mm512_madd52hi_epu64((__m512i)sum, (__m512i)a, (__m512i)b);
}

VECTOR uint64_t bias(int i) { return limb_of_p(i) << 11; }

VECTOR elements from_radix_51(const word limbs[5]) {
  return (elements){{limbs[0], limbs[1], limbs[2], limbs[3], limbs[4]}};
}

VECTOR void to_radix_51(word limbs[5], elements a) {
  UNROLLED for (int i = 0; i < 5; i++) limbs[i] = a.limb[i];
}

/// Any limbs become tight, as in `field_carry`.
VECTOR elements carry(elements a) {
  elements r;
  r.limb[0] = add_low(a.limb[0] & MASK_51, a.limb[4] >> 51, (word){0} + 19);
  UNROLLED for (int i = 1; i < 5; i++) r.limb[i] = (a.limb[i] & MASK_51) + (a.limb[i - 1] >> 51);
  return r;
}

VECTOR elements fold(const word column[10]) {
  elements r;
  UNROLLED for (int i = 0; i < 5; i++) {
    word twice = column[i + 5] << 1;
    __asm__("" : "+v"(twice));  // Otherwise the compiler turns the shifts into a slower 64-bit product.
    r.limb[i] = (column[i] + column[i + 5]) + (twice + (twice << 3));
  }
  return r;
}

/// The high halves come first, so that one doubling of each column gives them their weight.
VECTOR elements mul(elements a, elements b) {
  word column[10] = {{0}};
  UNROLLED for (int n = 24; n >= 0; n--) {
    int i = n / 5, j = n % 5;
    column[i + j + 1] = add_high(column[i + j + 1], a.limb[i], b.limb[j]);
  }
  UNROLLED for (int k = 0; k < 10; k++) column[k] += column[k];
  UNROLLED for (int n = 24; n >= 0; n--) {
    int i = n / 5, j = n % 5;
    column[i + j] = add_low(column[i + j], a.limb[i], b.limb[j]);
  }
  return fold(column);
}

/// The same columns as `mul`, with each product of two different limbs computed once. The halves of products are added
/// in the order of their weights: 4, 2, then 1.
VECTOR elements square(elements a) {
  word column[10] = {{0}};
  UNROLLED for (int n = 24; n >= 0; n--) {
    int i = n / 5, j = n % 5;
    if (j < i) column[i + j + 1] = add_high(column[i + j + 1], a.limb[i], a.limb[j]);
  }
  UNROLLED for (int k = 0; k < 10; k++) column[k] += column[k];
  UNROLLED for (int n = 24; n >= 0; n--) {
    int i = n / 5, j = n % 5;
    if (j < i) column[i + j] = add_low(column[i + j], a.limb[i], a.limb[j]);
    if (j == i) column[i + j + 1] = add_high(column[i + j + 1], a.limb[i], a.limb[j]);
  }
  UNROLLED for (int k = 0; k < 10; k++) column[k] += column[k];
  UNROLLED for (int i = 4; i >= 0; i--) column[2 * i] = add_low(column[2 * i], a.limb[i], a.limb[i]);
  return fold(column);
}

#include "lanes.h"

/// Performs one step on each of the two points, with the doublings of the first.
VECTOR elements advance(elements sums, const step *first, const step *second) {
  for (int i = 0; i < first->doublings; i++) sums = double_points(sums);
  word subtract = (word)_mm512_maskz_set1_epi64((__mmask8)(first->subtract * 0x0f | second->subtract * 0xf0), -1);
  elements terms;
  UNROLLED for (int i = 0; i < 5; i++) {
    half_word a, b;
    memcpy(&a, first->term->limb[i], sizeof a);
    memcpy(&b, second->term->limb[i], sizeof b);
    terms.limb[i] = signed_limb(__builtin_shufflevector(a, b, 0, 1, 2, 3, 4, 5, 6, 7), subtract, i);
  }
  return add_points(sums, terms);
}

/// Keeps two partial sums, so that two additions with no doubling between them take one step.
__attribute__((target(TARGET))) static point run(const step *chain, size_t length) {
  static const step idle = {&edwards_neutral_addend, 0, false};
  elements sums = neutral_points();
  for (size_t i = 0; i < length;) {
    const step *first = &chain[i++];
    const step *second = i < length && chain[i].doublings == 0 ? &chain[i++] : &idle;
    sums = advance(sums, first, second);
  }
  point parts[2];
  store_points(parts, sums);
  return edwards_add(parts[0], parts[1]);
}

__attribute__((target(TARGET))) static void run_two(point out[2], const step *first, const step *second,
                                                    size_t length) {
  elements sums = neutral_points();
  for (size_t i = 0; i < length; i++) sums = advance(sums, &first[i], &second[i]);
  store_points(out, sums);
}

const edwards_backend edwards_avx512_ifma = {"avx512-ifma", run, run_two, tabulate, root_powers, NULL};
#endif
