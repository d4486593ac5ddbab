// Encoding, inversion and exponentiation of field elements.

#include "field.h"

typedef __int128 int128;

field edwards_field_from_bytes(const uint8_t bytes[32]) {
  uint64_t w[4];
  memcpy(w, bytes, 32);
  return (field){{w[0] & MASK_51, (w[0] >> 51 | w[1] << 13) & MASK_51, (w[1] >> 38 | w[2] << 26) & MASK_51,
                  (w[2] >> 25 | w[3] << 39) & MASK_51, w[3] >> 12 & MASK_51}};
}

/// The value below p, with limbs below 2^51.
static field canonical(field a) {
  a = field_carry(a);
  // A tight element is below 2p, and it is p or more exactly if adding 19 carries into bit 255.
  uint64_t carry = 19;
  for (int i = 0; i < 5; i++) carry = (a.limb[i] + carry) >> 51;
  carry *= 19;
  for (int i = 0; i < 5; i++) {
    carry += a.limb[i];
    a.limb[i] = carry & MASK_51;
    carry >>= 51;
  }
  return a;
}

void edwards_field_to_bytes(uint8_t bytes[32], field a) {
  a = canonical(a);
  uint64_t w[4];
  for (int i = 0; i < 4; i++) w[i] = a.limb[i] >> (13 * i) | a.limb[i + 1] << (51 - 13 * i);
  memcpy(bytes, w, 32);
}

bool edwards_field_equal(field a, field b) {
  field difference = canonical(field_sub(a, b));
  return memcmp(&difference, &field_zero, sizeof difference) == 0;
}

bool edwards_field_is_odd(field a) { return canonical(a).limb[0] & 1; }

/// (p - 5) / 8 = 4 (2^250 - 1) + 1. The exponent 2^ones - 1 grows to 2^250 - 1 along the binary digits of 250.
field edwards_field_root_power(field a) {
  field r = a;
  for (int bit = 6; bit >= 0; bit--) {
    field shifted = r;
    for (int ones = 250 >> (bit + 1); ones > 0; ones--) shifted = field_square(shifted);
    r = field_mul(shifted, r);
    if (250 >> bit & 1) r = field_mul(field_square(r), a);
  }
  return field_mul(field_square(field_square(r)), a);
}

// Inversion by the division steps of Bernstein and Yang, "Fast constant-time gcd computation and modular inversion"
// (2019), stopping as soon as the gcd is found. One step, for odd f, is
//
//   if delta > 0 and g is odd: (delta, f, g) = (-delta, g, -f)
//   (delta, g) = (delta + 1, (g + (g mod 2) f) / 2)
//
// From f = p and g = a, at most 738 steps lead to g = 0 and f = +-1. The next 51 steps depend only on the lowest limbs,
// so each round finds their combined matrix in single words and then applies it to the full numbers.

/// A signed integer in radix 2^51. The lower four limbs are in [0, 2^51), and the top limb has the sign.
typedef struct {
  int64_t limb[5];
} integer;

/// 51 steps take (f, g) to (ff f + fg g, gf f + gg g) / 2^51. The absolute values in a row sum to at most 2^51.
typedef struct {
  int64_t ff, fg, gf, gg;
} transition;

static transition next_transition(int *delta, uint64_t f, uint64_t g) {
  transition m = {1, 0, 0, 1};
  for (int left = 51;;) {
    int halvings = __builtin_ctzll(g | UINT64_C(1) << left);
    g >>= halvings;
    m.ff *= INT64_C(1) << halvings;
    m.fg *= INT64_C(1) << halvings;
    *delta += halvings;
    left -= halvings;
    if (left == 0) return m;
    if (*delta > 0) {
      uint64_t old_f = f;
      f = g;
      g = -old_f;
      m = (transition){m.gf, m.gg, -m.ff, -m.fg};
      *delta = -*delta;
    }
    // The next 1 - delta steps cannot swap, so do their additions at once: add the multiple of f that clears as many
    // bits of g. For odd f, f (2 - f^2) is the inverse of f modulo 2^6.
    int bits = 1 - *delta < left ? 1 - *delta : left;
    int64_t multiple = (int64_t)(g * f * (f * f - 2) & 63 & ((UINT64_C(1) << bits) - 1));
    g += (uint64_t)multiple * f;
    m.gf += multiple * m.ff;
    m.gg += multiple * m.fg;
  }
}

/// (u a + v b + k p) / 2^51, for the k in [0, 2^51) that makes the division exact. For f and g that k is zero.
INLINE integer combine(int64_t u, const integer *a, int64_t v, const integer *b) {
  const uint64_t inverse_of_19 = UINT64_C(0x86bca1af286bca1b);  // modulo 2^64
  int128 sum = (int128)u * a->limb[0] + (int128)v * b->limb[0];
  int64_t k = (int64_t)((uint64_t)sum * inverse_of_19 & MASK_51);
  sum = (sum - 19 * k) >> 51;
  integer r;
  UNROLLED for (int i = 1; i < 5; i++) {
    sum += (int128)u * a->limb[i] + (int128)v * b->limb[i];
    r.limb[i - 1] = (int64_t)((uint64_t)sum & MASK_51);
    sum >>= 51;
  }
  r.limb[4] = (int64_t)sum + k;
  return r;
}

INLINE void apply(transition m, integer *f, integer *g) {
  integer next_f = combine(m.ff, f, m.fg, g);
  *g = combine(m.gf, f, m.gg, g);
  *f = next_f;
}

field edwards_field_invert(field a) {
  a = canonical(a);
  // Modulo p, f = d a and g = e a throughout. |f| and |g| never exceed p. A round adds at most p to the larger of |d|
  // and |e|, so they stay below 16p in the at most 15 rounds, and their top limbs below 2^55.
  integer f, g, d = {{0}}, e = {{1}};
  for (int i = 0; i < 5; i++) {
    f.limb[i] = (int64_t)limb_of_p(i);
    g.limb[i] = (int64_t)a.limb[i];
  }
  for (int delta = 1; (g.limb[0] | g.limb[1] | g.limb[2] | g.limb[3] | g.limb[4]) != 0;) {
    transition m = next_transition(&delta, (uint64_t)f.limb[0], (uint64_t)g.limb[0]);
    apply(m, &f, &g);
    apply(m, &d, &e);
  }
  // Adding 32p makes every limb positive.
  for (int i = 0; i < 5; i++) a.limb[i] = 32 * limb_of_p(i) + (uint64_t)(f.limb[4] < 0 ? -d.limb[i] : d.limb[i]);
  return field_carry(a);
}
