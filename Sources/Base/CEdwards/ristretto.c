// The ristretto255 group (RFC 9496, section 4), with the RFC's names for intermediate values. Decoding, encoding and
// derivation each need one square root a point, so each works on groups whose roots share the backend's lanes.

#include "backend.h"

enum { GROUP = 32 };

static const field sqrt_ad_minus_one = {
    {0x7f6a0497b2e1b, 0x1836f0a97afd2, 0x7d747f6be7638, 0x456079e7e6498, 0x376931bf2b834}};
static const field invsqrt_a_minus_d = {
    {0xfdaa805d40ea, 0x2eb482e57d339, 0x7610274bc58, 0x6510b613dc8ff, 0x786c8905cfaff}};
static const field one_minus_d_sq = {
    {0x409c1945fc176, 0x719abc6a1fc4f, 0x1c37f90b20684, 0x6bccca55eedf, 0x29072a8b2b3e}};
static const field d_minus_one_sq = {
    {0x55aaa44ed4d20, 0x59603c3332635, 0x26d3baf4a7928, 0x120a66e6997a9, 0x5968b37af66c2}};

/// Out of line: this file needs many products, and none is in an inner loop.
__attribute__((noinline)) static field mul(field a, field b) { return field_mul(a, b); }

static field absolute(field a) { return edwards_field_is_odd(a) ? field_negate(a) : a; }

/// SQRT_RATIO_M1 (section 4.2), given power = (u v)^((p - 5) / 8). The square of u * power is u / v times a fourth root
/// of unity, like that of the RFC's candidate, so the same corrections give the same result.
static bool sqrt_ratio(field *root, field u, field v, field power) {
  field r = mul(u, power), check = mul(v, mul(r, r)), minus_u = field_negate(u);
  bool was_square = edwards_field_equal(check, u);
  if (!was_square) {
    was_square = edwards_field_equal(check, minus_u);
    if (was_square || edwards_field_equal(check, mul(minus_u, edwards_root_of_minus_one))) {
      r = mul(r, edwards_root_of_minus_one);
    }
  }
  *root = absolute(r);
  return was_square;
}

/// Section 4.3.1.
static bool decode_group(const edwards_backend *backend, point *points, const uint8_t *encodings, size_t count) {
  field s[GROUP], u1[GROUP], u2[GROUP], v[GROUP], radicand[GROUP], power[GROUP];
  for (size_t i = 0; i < count; i++) {
    uint8_t canonical[32];
    s[i] = edwards_field_from_bytes(encodings + 32 * i);
    edwards_field_to_bytes(canonical, s[i]);
    if (memcmp(canonical, encodings + 32 * i, 32) != 0 || canonical[0] & 1) return false;
    field ss = mul(s[i], s[i]);
    u1[i] = field_sub(field_one, ss);
    u2[i] = field_add(field_one, ss);
    field u2_sqr = mul(u2[i], u2[i]);
    v[i] = field_negate(field_add(mul(edwards_d, mul(u1[i], u1[i])), u2_sqr));
    power[i] = radicand[i] = mul(v[i], u2_sqr);
  }
  backend->root_powers(power, count);
  for (size_t i = 0; i < count; i++) {
    field invsqrt;
    if (!sqrt_ratio(&invsqrt, field_one, radicand[i], power[i])) return false;
    field den_x = mul(invsqrt, u2[i]), den_y = mul(mul(invsqrt, den_x), v[i]);
    field x = absolute(mul(field_add(s[i], s[i]), den_x)), y = mul(u1[i], den_y), t = mul(x, y);
    if (edwards_field_is_odd(t) || edwards_field_equal(y, field_zero)) return false;
    points[i] = (point){x, y, field_one, t};
  }
  return true;
}

bool ristretto_decode(const edwards_backend *backend, point *points, const void *encodings, size_t count) {
  const uint8_t *bytes = encodings;
  for (size_t i = 0; i < count; i += GROUP) {
    if (!decode_group(backend, points + i, bytes + 32 * i, smaller(GROUP, count - i))) return false;
  }
  return true;
}

/// Section 4.3.2.
static void encode_group(const edwards_backend *backend, uint8_t *encodings, const point *points, size_t count) {
  field u1[GROUP], u2[GROUP], radicand[GROUP], power[GROUP];
  for (size_t i = 0; i < count; i++) {
    u1[i] = mul(field_add(points[i].z, points[i].y), field_sub(points[i].z, points[i].y));
    u2[i] = mul(points[i].x, points[i].y);
    power[i] = radicand[i] = mul(u1[i], mul(u2[i], u2[i]));
  }
  backend->root_powers(power, count);
  for (size_t i = 0; i < count; i++) {
    const point *p = &points[i];
    field invsqrt;
    sqrt_ratio(&invsqrt, field_one, radicand[i], power[i]);
    field den1 = mul(invsqrt, u1[i]), den2 = mul(invsqrt, u2[i]), z_inv = mul(mul(den1, den2), p->t);
    field x = p->x, y = p->y, den_inv = den2;
    if (edwards_field_is_odd(mul(p->t, z_inv))) {
      x = mul(p->y, edwards_root_of_minus_one);
      y = mul(p->x, edwards_root_of_minus_one);
      den_inv = mul(den1, invsqrt_a_minus_d);
    }
    if (edwards_field_is_odd(mul(x, z_inv))) y = field_negate(y);
    edwards_field_to_bytes(encodings + 32 * i, absolute(mul(den_inv, field_sub(p->z, y))));
  }
}

void ristretto_encode(const edwards_backend *backend, void *encodings, const point *points, size_t count) {
  uint8_t *bytes = encodings;
  for (size_t i = 0; i < count; i += GROUP) {
    encode_group(backend, bytes + 32 * i, points + i, smaller(GROUP, count - i));
  }
}

/// MAP of section 4.3.4, on 32 bytes for each point.
static void map_group(const edwards_backend *backend, point *points, const uint8_t *bytes, size_t count) {
  const field minus_one = field_negate(field_one);
  field t[GROUP], r[GROUP], u[GROUP], v[GROUP], power[GROUP];
  for (size_t i = 0; i < count; i++) {
    t[i] = edwards_field_from_bytes(bytes + 32 * i);
    r[i] = mul(edwards_root_of_minus_one, mul(t[i], t[i]));
    u[i] = mul(field_add(r[i], field_one), one_minus_d_sq);
    v[i] = mul(field_sub(minus_one, mul(r[i], edwards_d)), field_add(r[i], edwards_d));
    power[i] = mul(u[i], v[i]);
  }
  backend->root_powers(power, count);
  for (size_t i = 0; i < count; i++) {
    field s, c = minus_one;
    if (!sqrt_ratio(&s, u[i], v[i], power[i])) {
      s = field_negate(absolute(mul(s, t[i])));
      c = r[i];
    }
    field n = field_sub(mul(mul(c, field_sub(r[i], field_one)), d_minus_one_sq), v[i]), ss = mul(s, s);
    field w0 = mul(field_add(s, s), v[i]), w1 = mul(n, sqrt_ad_minus_one);
    field w2 = field_sub(field_one, ss), w3 = field_add(field_one, ss);
    points[i] = (point){mul(w0, w3), mul(w2, w1), mul(w1, w3), mul(w0, w2)};
  }
}

void ristretto_derive(const edwards_backend *backend, point *points, const void *bytes, size_t count) {
  for (size_t first = 0; first < count; first += GROUP / 2) {
    size_t taken = smaller(GROUP / 2, count - first);
    point halves[GROUP];
    map_group(backend, halves, (const uint8_t *)bytes + 64 * first, 2 * taken);
    for (size_t i = 0; i < taken; i++) points[first + i] = edwards_add(halves[2 * i], halves[2 * i + 1]);
  }
}

/// Section 4.3.3.
bool ristretto_equal(point a, point b) {
  return edwards_field_equal(mul(a.x, b.y), mul(a.y, b.x)) || edwards_field_equal(mul(a.y, b.y), mul(a.x, b.x));
}
