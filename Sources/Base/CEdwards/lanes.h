// Point arithmetic for the vector backends. The four coordinates of a point occupy four lanes, so an addition or a
// doubling takes two vector products (Hisil, Wong, Carter and Dawson, section 4), and a lone signature gains as much as
// one in a batch.
//
// The including file defines:
//   VECTOR                  the attributes of its functions
//   LANES, LIMBS            the shape of `word`, a vector of 64-bit lanes, and of `elements`, one field element a lane
//   SHUFFLE(x, y, a,b,c,d)  in each group of four lanes, picks lanes 0 to 3 of x or 4 to 7 of y
//   from_radix_51, to_radix_51, carry, mul, square, bias
//
// `mul` and `square` take *carried* elements and return *wide* ones. A limb of `bias` belongs to a multiple of p and
// is at least twice a wide limb. The formulas below add at most three wide elements and one bias before they carry,
// and subtract at most two; the including file shows that this fits in 63 bits. A point is kept wide.

#pragma once

#define PERMUTE(x, a, b, c, d) SHUFFLE(x, x, a, b, c, d)
/// Takes y in the lanes marked 1, and x in the others.
#define BLEND(x, y, a, b, c, d) SHUFFLE(x, y, 4 * a, 1 + 4 * b, 2 + 4 * c, 3 + 4 * d)

static const word zero = {0};

VECTOR elements neutral_points(void) {
  elements r = {{{0}}};
  r.limb[0] = BLEND(zero, zero + 1, 0, 1, 1, 0);
  return r;
}

/// One limb of an addend, negated in the lanes where `subtract` is all ones. A tight limb is at most the limb of 2p, so
/// the result is below 2^52.
VECTOR word signed_limb(word limb, word subtract, int i) {
  word negated = SHUFFLE(limb, 2 * limb_of_p(i) - limb, 1, 0, 2, 7);
  return (limb & ~subtract) | (negated & subtract);
}

/// From (E, H, G, F) to (X, Y, Z, T) = (EF, GH, GF, EH).
VECTOR elements finish(elements ehgf) {
  elements left, right;
  ehgf = carry(ehgf);
  UNROLLED for (int i = 0; i < LIMBS; i++) {
    left.limb[i] = PERMUTE(ehgf.limb[i], 0, 2, 2, 0);
    right.limb[i] = PERMUTE(ehgf.limb[i], 3, 1, 3, 1);
  }
  return mul(left, right);
}

/// (Y - X, Y + X, Z, T), carried.
VECTOR elements difference_and_sum(elements p) {
  UNROLLED for (int i = 0; i < LIMBS; i++) {
    word v = p.limb[i];
    p.limb[i] = SHUFFLE(v, zero, 1, 0, 6, 7) + BLEND(v, bias(i) - v, 1, 0, 0, 0);
  }
  return carry(p);
}

VECTOR elements add_points(elements p, elements term) {
  p = mul(difference_and_sum(p), term);
  // From (A, B, D, C) to (B - A, A + B, C + D, D - C).
  UNROLLED for (int i = 0; i < LIMBS; i++) {
    word v = p.limb[i];
    p.limb[i] = PERMUTE(v, 1, 0, 3, 2) + BLEND(v, bias(i) - v, 1, 0, 0, 1);
  }
  return finish(p);
}

VECTOR elements double_points(elements p) {
  // (X + Y, Y, X, Z)
  UNROLLED for (int i = 0; i < LIMBS; i++) {
    p.limb[i] = PERMUTE(p.limb[i], 0, 1, 0, 2) + SHUFFLE(p.limb[i], zero, 1, 5, 6, 7);
  }
  p = square(carry(p));
  // From (S, YY, XX, ZZ) to (S - YY - XX, YY + XX, YY - XX, 2 ZZ - YY + XX).
  UNROLLED for (int i = 0; i < LIMBS; i++) {
    word v = p.limb[i], yy = PERMUTE(v, 1, 1, 1, 1), xx = PERMUTE(v, 2, 2, 2, 2);
    word h = yy + xx, g = yy - xx;
    word both = BLEND(h, g, 0, 0, 1, 1);
    // The lanes of g may wrap, but each complete sum is positive.
    p.limb[i] = BLEND(both, v + BLEND(zero, v, 0, 0, 0, 1) - both, 1, 0, 0, 1) + bias(i);
  }
  return finish(p);
}

/// Stores the first `count` lanes as tight elements.
VECTOR void store_elements(field *out, elements wide, size_t count) {
  word limbs[5];
  to_radix_51(limbs, carry(wide));
  for (size_t lane = 0; lane < count; lane++) {
    for (int i = 0; i < 5; i++) out[lane].limb[i] = limbs[i][lane];
  }
}

/// Fills the first `count` lanes from tight elements, and the others with zero.
VECTOR elements load_elements(const field *values, size_t count) {
  uint64_t lanes[5][LANES] = {{0}};
  for (size_t lane = 0; lane < count; lane++) {
    for (int i = 0; i < 5; i++) lanes[i][lane] = values[lane].limb[i];
  }
  word limbs[5];
  memcpy(limbs, lanes, sizeof limbs);
  return from_radix_51(limbs);
}

VECTOR void store_points(point out[LANES / 4], elements wide) {
  field parts[LANES];
  store_elements(parts, wide, LANES);
  memcpy(out, parts, sizeof parts);
}

/// (1, 1, 2, 2d), which turn the result of `difference_and_sum` into an addend.
VECTOR elements addend_factors(void) {
  field parts[LANES];
  for (int lane = 0; lane < LANES; lane++) parts[lane] = lane % 4 == 3 ? edwards_twice_d : (field){{1 + lane % 4 / 2}};
  return load_elements(parts, LANES);
}

__attribute__((target(TARGET))) static void tabulate(multiples *tables, const point *points, size_t count) {
  field parts[LANES] = {{{0}}};
  const elements factors = addend_factors();
  for (size_t first = 0; first < count; first += LANES / 4) {
    size_t taken = smaller(LANES / 4, count - first);
    memcpy(parts, points + first, taken * sizeof(point));
    elements multiple = load_elements(parts, 4 * taken), once = {{{0}}};
    for (int k = 0; k < MULTIPLES; k++) {
      if (k > 0) multiple = add_points(multiple, once);
      elements prepared = carry(mul(difference_and_sum(multiple), factors));
      if (k == 0) once = prepared;
      word limbs[5];
      to_radix_51(limbs, prepared);
      for (size_t way = 0; way < taken; way++) {
        UNROLLED for (int i = 0; i < 5; i++) memcpy(tables[first + way][k].limb[i], (char *)&limbs[i] + 32 * way, 32);
      }
    }
  }
}

/// Out of line, to keep the code of the exponentiation small: a^(2^squarings) b.
__attribute__((noinline, target(TARGET))) static void square_and_mul(elements *a, int squarings, const elements *b) {
  elements r = *a;
  while (squarings-- > 0) r = carry(square(r));
  *a = carry(mul(r, *b));
}

/// `edwards_field_root_power` with one element in each lane.
__attribute__((target(TARGET))) static void root_powers(field *values, size_t count) {
  while (count >= 2) {
    size_t taken = smaller(LANES, count);
    elements a = load_elements(values, taken), r = a;
    for (int bit = 6; bit >= 0; bit--) {
      square_and_mul(&r, 250 >> (bit + 1), &r);
      if (250 >> bit & 1) square_and_mul(&r, 1, &a);
    }
    square_and_mul(&r, 2, &a);
    store_elements(values, r, taken);
    values += taken;
    count -= taken;
  }
  if (count == 1) *values = edwards_field_root_power(*values);
}
