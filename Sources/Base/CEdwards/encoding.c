// The 32-byte form of a point: y, with the sign of x in the top bit (RFC 8032, sections 5.1.2 and 5.1.3).

#include "backend.h"

/// How many points share an inversion, or go to a backend together.
enum { GROUP = 32 };

/// Out of line: this file needs many products, and none is in an inner loop.
__attribute__((noinline)) static field mul(field a, field b) { return field_mul(a, b); }

bool edwards_has_small_order(const void *encoding) {
  static const uint64_t small[5][4] = {
      {1},  // order 1
      {0xffffffffffffffec, 0xffffffffffffffff, 0xffffffffffffffff, 0x7fffffffffffffff},  // order 2
      {0},  // order 4
      {0xb027b2c28f95e826, 0xf098eff289f4c345, 0x3933c6d305acdfd5, 0x5fc536d880238b1},  // order 8
      {0x4fd84d3d706a17c7, 0xf67100d760b3cba, 0xc6cc392cfa53202a, 0x7a03ac9277fdc74e},  // order 8
  };
  uint64_t y[4];
  memcpy(y, encoding, 32);
  y[3] &= UINT64_MAX >> 1;
  for (int i = 0; i < 5; i++) {
    if (y[0] == small[i][0] && memcmp(y, small[i], 32) == 0) return true;
  }
  return false;
}

static bool has_canonical_y(const uint8_t encoding[32], field y) {
  uint8_t canonical[32];
  edwards_field_to_bytes(canonical, y);
  canonical[31] |= encoding[31] & 0x80;
  return memcmp(canonical, encoding, 32) == 0;
}

/// Turns the candidate into the root of u / v that has the given sign. False if there is none.
static bool select_root(field *x, field u, field v, bool odd) {
  field found = mul(v, mul(*x, *x));
  if (!edwards_field_equal(found, u)) {
    if (!edwards_field_equal(found, field_negate(u))) return false;
    *x = mul(*x, edwards_root_of_minus_one);
  }
  if (edwards_field_is_odd(*x) != odd) *x = field_negate(*x);
  return edwards_field_is_odd(*x) == odd;  // Zero has no odd form.
}

/// x^2 = u / v with u = y^2 - 1 and v = d y^2 + 1, which is never zero. If that has a root, u (u v)^((p - 5) / 8) is a
/// root of it or of its negation.
static void decode_group(const edwards_backend *backend, point *points, bool *valid, const uint8_t *encodings,
                         size_t count) {
  field u[GROUP], v[GROUP], power[GROUP];
  for (size_t i = 0; i < count; i++) {
    points[i].y = edwards_field_from_bytes(encodings + 32 * i);
    field yy = mul(points[i].y, points[i].y);
    u[i] = field_sub(yy, field_one);
    v[i] = field_add(mul(edwards_d, yy), field_one);
    power[i] = mul(u[i], v[i]);
  }
  backend->root_powers(power, count);
  for (size_t i = 0; i < count; i++) {
    const uint8_t *encoding = encodings + 32 * i;
    field x = mul(u[i], power[i]), y = points[i].y;
    valid[i] = has_canonical_y(encoding, y) && select_root(&x, u[i], v[i], encoding[31] >> 7);
    points[i] = valid[i] ? (point){x, y, field_one, mul(x, y)} : edwards_neutral();
  }
}

void edwards_decode(const edwards_backend *backend, point *points, bool *valid, const void *encodings, size_t count) {
  const uint8_t *bytes = encodings;
  for (size_t i = 0; i < count; i += GROUP) {
    decode_group(backend, points + i, valid + i, bytes + 32 * i, smaller(GROUP, count - i));
  }
}

/// Montgomery's trick: invert the product of all Z, then peel off one factor at a time. No Z is zero, so no point can
/// affect the encoding of another.
static void encode_group(uint8_t *encodings, const point *points, size_t count) {
  field product[GROUP];
  product[0] = points[0].z;
  for (size_t i = 1; i < count; i++) product[i] = mul(product[i - 1], points[i].z);
  field inverse = edwards_field_invert(product[count - 1]);
  for (size_t i = count; i-- > 0;) {
    field inverse_z = inverse;
    if (i > 0) {
      inverse_z = mul(inverse, product[i - 1]);
      inverse = mul(inverse, points[i].z);
    }
    edwards_field_to_bytes(encodings + 32 * i, mul(points[i].y, inverse_z));
    if (edwards_field_is_odd(mul(points[i].x, inverse_z))) encodings[32 * i + 31] |= 0x80;
  }
}

void edwards_encode(void *encodings, const point *points, size_t count) {
  uint8_t *bytes = encodings;
  for (size_t i = 0; i < count; i += GROUP) encode_group(bytes + 32 * i, points + i, smaller(GROUP, count - i));
}
