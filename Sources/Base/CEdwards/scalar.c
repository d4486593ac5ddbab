// Arithmetic modulo the group order L = 2^252 + 27742317777372353535851937790883648493, on four words.
//
// Products use Montgomery's reduction with R = 2^256. Scalars are kept in their ordinary form: multiplying by a factor
// that was *lifted* to factor * R gives an ordinary product, so a loop with one factor pays for one reduction an entry.

#include "field.h"

typedef edwards_scalar scalar;

static const scalar order = {{0x5812631a5cf5d3ed, 0x14def9dea2f79cd6, 0, UINT64_C(1) << 60}};
static const scalar r_squared = {{0xa40611e3449c0f01, 0xd00e1ba768859347, 0xceec73d217f5be65, 0x399411b7c309a3d}};
/// -1 / L modulo 2^64.
static const uint64_t order_inverse = 0xd2b51da312547e1b;

/// a + (b & mask), modulo 2^256.
INLINE scalar add_masked(scalar a, scalar b, uint64_t mask) {
  unsigned long long carry = 0;
  UNROLLED for (int i = 0; i < 4; i++) a.word[i] = __builtin_addcll(a.word[i], b.word[i] & mask, carry, &carry);
  return a;
}

/// a - b, plus L if that is negative. A mask is faster here than a branch, which random values would mispredict.
INLINE scalar sub(scalar a, scalar b) {
  unsigned long long borrow = 0;
  UNROLLED for (int i = 0; i < 4; i++) a.word[i] = __builtin_subcll(a.word[i], b.word[i], borrow, &borrow);
  return add_masked(a, order, -borrow);
}

INLINE scalar add(scalar a, scalar b) { return sub(add_masked(a, b, UINT64_MAX), order); }

/// a b / R. Each round adds a word's multiple of b and of L to a sum below 2L, which stays below 2^319, and drops the
/// low word, which is then zero.
INLINE scalar montgomery(scalar a, scalar b) {
  scalar sum = {{0}};
  UNROLLED for (int i = 0; i < 4; i++) {
    uint128 product = (uint128)a.word[i] * b.word[0] + sum.word[0];
    uint64_t multiple = (uint64_t)product * order_inverse;
    uint128 reduced = (uint128)multiple * order.word[0] + (uint64_t)product;
    UNROLLED for (int j = 1; j < 4; j++) {
      product = (uint128)a.word[i] * b.word[j] + sum.word[j] + (uint64_t)(product >> 64);
      reduced = (uint128)multiple * order.word[j] + (uint64_t)product + (uint64_t)(reduced >> 64);
      sum.word[j - 1] = (uint64_t)reduced;
    }
    sum.word[3] = (uint64_t)(product >> 64) + (uint64_t)(reduced >> 64);
  }
  return sub(sum, order);
}

static scalar lifted(scalar a) { return montgomery(a, r_squared); }

scalar edwards_scalar_add(scalar a, scalar b) { return add(a, b); }

scalar edwards_scalar_sub(scalar a, scalar b) { return sub(a, b); }

scalar edwards_scalar_mul(scalar a, scalar b) { return montgomery(lifted(a), b); }

void edwards_scalars_accumulate(scalar *sums, const scalar *terms, scalar factor, size_t count) {
  const scalar one = {{1}}, minus_one = sub(order, one);
  if (memcmp(&factor, &one, sizeof factor) == 0) {
    for (size_t i = 0; i < count; i++) sums[i] = add(sums[i], terms[i]);
    return;
  }
  if (memcmp(&factor, &minus_one, sizeof factor) == 0) {
    for (size_t i = 0; i < count; i++) sums[i] = sub(sums[i], terms[i]);
    return;
  }
  factor = lifted(factor);
  for (size_t i = 0; i < count; i++) sums[i] = add(sums[i], montgomery(terms[i], factor));
}

void edwards_scalars_mul(scalar *products, const scalar *factors, size_t count) {
  for (size_t i = 0; i < count; i++) products[i] = edwards_scalar_mul(products[i], factors[i]);
}

scalar edwards_scalars_inner_product(const scalar *a, const scalar *b, size_t count) {
  scalar sum = {{0}};
  for (size_t i = 0; i < count; i++) sum = add(sum, montgomery(a[i], b[i]));
  return lifted(sum);
}

void edwards_scalars_powers(scalar *powers, scalar first, scalar ratio, size_t count) {
  ratio = lifted(ratio);
  for (size_t i = 0; i < count; i++, first = montgomery(first, ratio)) powers[i] = first;
}

void edwards_scalars_subset_products(scalar *products, scalar first, const scalar *factors, size_t count) {
  products[0] = first;
  for (size_t bit = 0; bit < count; bit++) {
    const scalar factor = lifted(factors[bit]);
    const size_t half = (size_t)1 << bit;
    for (size_t i = 0; i < half; i++) products[half + i] = montgomery(products[i], factor);
  }
}
