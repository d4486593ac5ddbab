// The AVX2 backend: four lanes, which hold one point, of ten limbs that have 26 and 25 bits in turn.
//
// A *carried* limb is below 1.01 * 2^26 if its index is even and 1.01 * 2^25 if it is odd. The second factor of `mul`
// may have odd limbs up to 2^26, as a negated addend does. The multiplier reads 32 bits of each operand. The largest is
// 19 times the sum of an even and an odd limb, and 19 * 2.01 * 2^26 < 2^32. Each product in a column, with the factor 2
// of two odd limbs, is below 1.03 * 2^52, and a column has at most 1 + 9 * 19 = 172 of them, so a *wide* limb is below
// 178 * 2^52. The bias is 2^36 p, with limbs just below 1024 * 2^52 (even) and 512 * 2^52 (odd). Three wide limbs and a
// bias stay below 1558 * 2^52 < 2^63.

#include "backend.h"

#ifdef __x86_64__
#include <immintrin.h>

#define TARGET "avx2"
#define VECTOR INLINE __attribute__((target(TARGET)))
#define LANES 4
#define LIMBS 10
#define SHUFFLE(x, y, a, b, c, d) __builtin_shufflevector(x, y, a, b, c, d)

typedef uint64_t word __attribute__((vector_size(32)));
typedef struct {
  word limb[LIMBS];
} elements;

/// In assembly because the compiler, given the intrinsic, loses track of which operands fit in 32 bits across loops and
/// falls back to 64-bit products.
VECTOR word product(word a, word b) {
  word r;
  __asm__("vpmuludq %2, %1, %0" : "=x"(r) : "x"(a), "x"(b));
  return r;
}

VECTOR int width(int i) { return 26 - i % 2; }

VECTOR uint64_t mask(int i) { return (UINT64_C(1) << width(i)) - 1; }

VECTOR uint64_t bias(int i) { return (i == 0 ? mask(i) - 18 : mask(i)) << 36; }

VECTOR elements from_radix_51(const word limbs[5]) {
  elements r;
  UNROLLED for (int i = 0; i < 5; i++) {
    r.limb[2 * i] = limbs[i] & mask(0);
    r.limb[2 * i + 1] = limbs[i] >> 26;
  }
  return r;
}

/// From carried limbs to tight ones. An odd limb exceeds 25 bits by a carry of at most 1, and the last has none.
VECTOR void to_radix_51(word limbs[5], elements a) {
  UNROLLED for (int i = 0; i < 5; i++) {
    limbs[i] = a.limb[2 * i] + ((a.limb[2 * i + 1] & mask(1)) << 26);
    if (i > 0) limbs[i] += a.limb[2 * i - 1] >> 25;
  }
}

/// For a word too wide for the multiplier.
VECTOR word times_19(word a) {
  word twice = a + a;
  __asm__("" : "+x"(twice));  // Otherwise the compiler turns the shifts into a slower 64-bit product.
  return a + twice + (twice << 3);
}

VECTOR void carry_limb(elements *a, int i) {
  word excess = a->limb[i] >> width(i);
  a->limb[i] &= mask(i);
  if (i < 9) {
    a->limb[i + 1] += excess;
  } else {
    a->limb[0] += times_19(excess);
  }
}

/// Two interleaved passes, from limbs 0 and 5, over limbs below 2^63. They leave less than 19 * 2^39 in limb 0 and 2^38
/// in limb 5, so the last two carries add less than 2^18 to limb 1 and 2^13 to limb 6.
VECTOR elements carry(elements a) {
  UNROLLED for (int i = 0; i < 6; i++) {
    carry_limb(&a, i % 5);
    carry_limb(&a, i % 5 + 5);
  }
  return a;
}

/// Adds a product to a column at once. Left to itself, the compiler computes all products first and spills them.
VECTOR void accumulate(word *column, word a, word b) {
  *column += product(a, b);
  __asm__("" : "+x"(*column));
}

/// Five limbs in radix 2^51.
typedef struct {
  word limb[5];
} half;

VECTOR half mul_halves(half a, half b) {
  word wrapped[5];
  half r = {{{0}}};
  UNROLLED for (int j = 1; j < 5; j++) wrapped[j] = product(b.limb[j], (word){0} + 19);
  UNROLLED for (int i = 0; i < 5; i++) {
    UNROLLED for (int j = 0; j < 5; j++) {
      accumulate(&r.limb[(i + j) % 5], a.limb[i], i + j < 5 ? b.limb[j] : wrapped[j]);
    }
  }
  return r;
}

/// The sum of the even limbs and the odd limbs, each if asked for.
VECTOR half half_of(elements a, bool even, bool odd) {
  half r;
  UNROLLED for (int i = 0; i < 5; i++) r.limb[i] = a.limb[2 * i] * even + a.limb[2 * i + 1] * odd;
  return r;
}

/// Karatsuba's method, with 87 products instead of 109. An element is its even half plus 2^26 times its odd half, and
/// the product of the halves' sums yields both mixed products at once. The columns are exactly those of long
/// multiplication. The product of the odd halves has the weight 2^52, so it counts twice in the next even column.
VECTOR elements mul(elements a, elements b) {
  half even = mul_halves(half_of(a, true, false), half_of(b, true, false));
  half odd = mul_halves(half_of(a, false, true), half_of(b, false, true));
  half both = mul_halves(half_of(a, true, true), half_of(b, true, true));
  elements r;
  UNROLLED for (int i = 0; i < 5; i++) {
    r.limb[2 * i] = even.limb[i] + 2 * (i > 0 ? odd.limb[i - 1] : times_19(odd.limb[4]));
    r.limb[2 * i + 1] = both.limb[i] - even.limb[i] - odd.limb[i];
  }
  return r;
}

/// The same columns as `mul`, with each product of two different limbs computed once.
VECTOR elements square(elements a) {
  word wrapped[10];
  elements r = {{{0}}};
  UNROLLED for (int j = 5; j < 10; j++) wrapped[j] = product(a.limb[j], (word){0} + 19);
  UNROLLED for (int i = 0; i < 10; i++) {
    UNROLLED for (int j = 0; j < 10; j++) {
      if (j < i) continue;
      accumulate(&r.limb[(i + j) % 10], a.limb[i] << ((i & j & 1) + (i != j)), i + j < 10 ? a.limb[j] : wrapped[j]);
    }
  }
  return r;
}

#include "lanes.h"

VECTOR elements load_term(const step *next) {
  word limbs[5];
  UNROLLED for (int i = 0; i < 5; i++) {
    memcpy(&limbs[i], next->term->limb[i], sizeof(word));
    limbs[i] = signed_limb(limbs[i], zero - (uint64_t)next->subtract, i);
  }
  return from_radix_51(limbs);
}

/// A term is requested from memory this many steps before it is added.
enum { STEPS_AHEAD = 4 };

__attribute__((target(TARGET))) static point run(const step *chain, size_t length) {
  elements sum = neutral_points();
  for (size_t i = 0; i < length; i++) {
    // The requests that `comb` makes for a whole chain at once do not suffice when the caches are cold.
    if (i + STEPS_AHEAD < length) prefetch_addend(chain[i + STEPS_AHEAD].term);
    for (int k = 0; k < chain[i].doublings; k++) sum = double_points(sum);
    if (chain[i].term != &edwards_neutral_addend) sum = add_points(sum, load_term(&chain[i]));
  }
  point result;
  store_points(&result, sum);
  return result;
}

/// Bucket m is in m of the running sums, and both sums stay in the lanes throughout.
__attribute__((target(TARGET))) static point weigh(const step *steps, const uint32_t *end, unsigned buckets) {
  const elements factors = addend_factors();
  elements running = neutral_points(), sum = running;
  for (unsigned m = buckets; m > 0; m--) {
    for (uint32_t i = end[m]; i-- > end[m - 1];) {
      // Sorting has scattered the terms.
      prefetch_addend(steps[i < STEPS_AHEAD ? 0 : i - STEPS_AHEAD].term);
      running = add_points(running, load_term(&steps[i]));
    }
    if (end[m - 1] < end[buckets]) sum = add_points(sum, carry(mul(difference_and_sum(running), factors)));
  }
  point result;
  store_points(&result, sum);
  return result;
}

const edwards_backend edwards_avx2 = {"avx2", run, NULL, tabulate, root_powers, weigh};
#endif
