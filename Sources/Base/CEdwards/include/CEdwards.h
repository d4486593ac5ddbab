// Edwards25519 and ristretto255 arithmetic, and Ed25519 verification (docs/spec/cryptography/signatures.md).
//
// For public data only: running time and memory accesses depend on the values. All functions are thread-safe.
// Encodings and scalars are 32 little-endian bytes, and a scalar must be below 2^253.

#ifndef CEDWARDS_H
#define CEDWARDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// The code for one instruction set. Every backend gives the same results.
typedef struct edwards_backend edwards_backend;

/// The backends that this processor and kernel support, fastest first; NULL past the last. Index 0 always exists.
const edwards_backend *edwards_backend_at(size_t index);
const char *edwards_backend_name(const edwards_backend *backend);

// Points

/// An integer modulo p = 2^255 - 19, in radix 2^51.
typedef struct {
  uint64_t limb[5];
} edwards_field;

/// Extended coordinates: x = X/Z, y = Y/Z, xy = T/Z.
typedef struct {
  edwards_field x, y, z, t;
} edwards_point;

edwards_point edwards_neutral(void);
edwards_point edwards_base(void);
edwards_point edwards_add(edwards_point a, edwards_point b);
edwards_point edwards_negate(edwards_point a);
/// 2^count times the point.
edwards_point edwards_double(edwards_point a, unsigned count);
bool edwards_equal(edwards_point a, edwards_point b);

/// Decodes `count` consecutive encodings (RFC 8032, section 5.1.3). Where one is not canonical or not on the curve,
/// `valid` is false and the point is neutral.
void edwards_decode(const edwards_backend *backend, edwards_point *points, bool *valid, const void *encodings,
                    size_t count);
/// Writes `count` consecutive encodings, sharing inversions between them.
void edwards_encode(void *encodings, const edwards_point *points, size_t count);

/// The sum of scalars[i] * points[i], plus `base_scalar` times the base point unless it is NULL.
edwards_point edwards_sum(const edwards_backend *backend, const void *scalars, const edwards_point *points,
                          size_t count, const void *base_scalar);

/// A point prepared for addition. Each row holds one limb of Y - X, Y + X, 2Z and 2dT, so that it loads as a vector.
typedef struct {
  uint64_t limb[5][4];
} edwards_addend;

/// The number of addends in the table of a fixed point.
enum { EDWARDS_TABLE_SIZE = 65 };

void edwards_table_build(edwards_addend *table, edwards_point point);
edwards_point edwards_table_multiply(const edwards_backend *backend, const edwards_addend *table,
                                     const void *scalar);

/// The same sum without the base point, by whichever of Straus' and Pippenger's methods is faster for `count`. It
/// allocates at most 4 MiB, and falls back to `edwards_sum` if that fails. Pippenger's method calls `pause(context)`
/// before each window.
edwards_point edwards_sum_many(const edwards_backend *backend, const void *scalars, const edwards_point *points,
                               size_t count, void (*pause)(void *), void *context);

/// Reads `points` as `blocks` rows of `length`, and writes the sum of scalars[j] * (row j) to `sums`.
void edwards_fold(const edwards_backend *backend, edwards_point *sums, const void *scalars,
                  const edwards_point *points, size_t blocks, size_t length);

// ristretto255 (RFC 9496). An element is represented by any of four points, so only these functions may compare or
// encode it. Addition and multiplication are those of the points.

/// Decodes `count` consecutive encodings. False if any is invalid; the points are then unspecified.
bool ristretto_decode(const edwards_backend *backend, edwards_point *points, const void *encodings, size_t count);
void ristretto_encode(const edwards_backend *backend, void *encodings, const edwards_point *points, size_t count);
/// Derives one element from each 64 bytes (section 4.3.4).
void ristretto_derive(const edwards_backend *backend, edwards_point *points, const void *bytes, size_t count);
bool ristretto_equal(edwards_point a, edwards_point b);

// Scalars

/// An integer below the group order L, least significant word first. In memory it is its own encoding.
typedef struct {
  uint64_t word[4];
} edwards_scalar;

edwards_scalar edwards_scalar_add(edwards_scalar a, edwards_scalar b);
edwards_scalar edwards_scalar_sub(edwards_scalar a, edwards_scalar b);
edwards_scalar edwards_scalar_mul(edwards_scalar a, edwards_scalar b);

/// sums[i] += factor * terms[i]
void edwards_scalars_accumulate(edwards_scalar *sums, const edwards_scalar *terms, edwards_scalar factor,
                                size_t count);
/// products[i] *= factors[i]
void edwards_scalars_mul(edwards_scalar *products, const edwards_scalar *factors, size_t count);
edwards_scalar edwards_scalars_inner_product(const edwards_scalar *a, const edwards_scalar *b, size_t count);
/// powers[i] = first * ratio^i
void edwards_scalars_powers(edwards_scalar *powers, edwards_scalar first, edwards_scalar ratio, size_t count);
/// Writes 2^count products: products[i] is `first` times factors[b] for every bit b that is set in i.
void edwards_scalars_subset_products(edwards_scalar *products, edwards_scalar first, const edwards_scalar *factors,
                                     size_t count);

// Signatures

/// Tables for the keys that sign most often. It affects speed only, never a verdict.
typedef struct edwards_cache edwards_cache;

/// A cache of at most `capacity` tables of 10 KiB. NULL, which the functions below accept as an always empty cache, if
/// `capacity` is zero or there is no memory.
edwards_cache *edwards_cache_create(uint16_t capacity);
void edwards_cache_destroy(edwards_cache *cache);
bool edwards_cache_contains(edwards_cache *cache, const void *key);

typedef struct {
  /// 32 bytes each, declared as words so that Swift can fill them.
  uint64_t r[4], s[4], key[4];
  /// May be NULL if `length` is zero.
  const uint8_t *message;
  size_t length;
} edwards_signed_message;

/// Writes one verdict for each signature (rule SIG-1).
void edwards_verify(const edwards_backend *backend, edwards_cache *cache, const edwards_signed_message *batch,
                    bool *verdicts, size_t count);

#endif
