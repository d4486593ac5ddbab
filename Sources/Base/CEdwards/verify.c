// Ed25519 verification (rule SIG-1): compute R' = [s]B - [h]A for each signature and compare its encoding with R.
// Signatures in a batch share vector lanes and an inversion, but never an equation.

#include <sodium/crypto_core_ed25519.h>
#include <sodium/crypto_hash_sha512.h>

#include "cache.h"
#include "multiply.h"

/// How many signatures are verified together; it bounds the stack.
enum { GROUP = 32 };

/// A signature that has passed the checks of its form.
typedef struct {
  const edwards_signed_message *item;
  bool *verdict;
  uint8_t challenge[32];
  /// NULL if the key has no table.
  cached_key *entry;
} pending;

static const uint8_t *scalar_of(const edwards_signed_message *item) { return (const uint8_t *)item->s; }

static bool is_below_group_order(const uint64_t s[4]) {
  static const uint64_t order[4] = {0x5812631a5cf5d3ed, 0x14def9dea2f79cd6, 0, 0x1000000000000000};
  for (int i = 3; i >= 0; i--) {
    if (s[i] != order[i]) return s[i] < order[i];
  }
  return false;
}

/// A non-canonical key fails later, when it is decoded, and a non-canonical R never equals the encoding of R'.
static bool is_well_formed(const edwards_signed_message *item) {
  return is_below_group_order(item->s) && !edwards_has_small_order(item->r) && !edwards_has_small_order(item->key);
}

/// SHA-512(R || key || message) modulo L. These functions of libsodium need no initialisation.
static void compute_challenge(uint8_t challenge[32], const edwards_signed_message *item) {
  crypto_hash_sha512_state state;
  uint8_t digest[64];
  crypto_hash_sha512_init(&state);
  crypto_hash_sha512_update(&state, (const uint8_t *)item->r, 32);
  crypto_hash_sha512_update(&state, (const uint8_t *)item->key, 32);
  if (item->length > 0) crypto_hash_sha512_update(&state, item->message, item->length);
  crypto_hash_sha512_final(&state, digest);
  crypto_core_ed25519_scalar_reduce(challenge, digest);
}

/// Decodes and negates the keys. Drops the signatures whose key is no point, and returns how many are left.
static size_t decode_keys(const edwards_backend *backend, point *negated_keys, pending *list, size_t count) {
  if (count == 0) return 0;
  uint8_t encodings[GROUP * 32];
  bool valid[GROUP];
  for (size_t i = 0; i < count; i++) memcpy(encodings + 32 * i, list[i].item->key, 32);
  edwards_decode(backend, negated_keys, valid, encodings, count);
  size_t kept = 0;
  for (size_t i = 0; i < count; i++) {
    if (!valid[i]) continue;
    negated_keys[kept] = edwards_negate(negated_keys[i]);
    list[kept++] = list[i];
  }
  return kept;
}

static void sum_without_tables(const edwards_backend *backend, point *sums, const point *negated_keys,
                               const pending *list, size_t count) {
  size_t i = 0;
  for (; i + 1 < count; i += 2) {
    const uint8_t *challenges[2] = {list[i].challenge, list[i + 1].challenge};
    const uint8_t *scalars[2] = {scalar_of(list[i].item), scalar_of(list[i + 1].item)};
    edwards_sum_twice(backend, &sums[i], &negated_keys[i], challenges, scalars);
  }
  if (i < count) sums[i] = edwards_sum(backend, list[i].challenge, &negated_keys[i], 1, scalar_of(list[i].item));
}

static bool decide(const pending *signature, const uint8_t encoding[32]) {
  return *signature->verdict = memcmp(encoding, signature->item->r, 32) == 0;
}

static void verify_group(const edwards_backend *backend, edwards_cache *cache, const edwards_signed_message *batch,
                         bool *verdicts, size_t count) {
  pending known[GROUP], unknown[GROUP];
  size_t known_count = 0, unknown_count = 0;
  for (size_t i = 0; i < count; i++) {
    verdicts[i] = false;
    if (!is_well_formed(&batch[i])) continue;
    pending next = {&batch[i], &verdicts[i], {0}, edwards_cache_acquire(cache, batch[i].key)};
    compute_challenge(next.challenge, &batch[i]);
    *(next.entry ? &known[known_count++] : &unknown[unknown_count++]) = next;
  }

  // The sums for known keys come first, then those for unknown keys.
  point sums[GROUP], negated_keys[GROUP];
  for (size_t i = 0; i < known_count; i++) {
    const addend *table = edwards_cache_table(known[i].entry);
    sums[i] = edwards_sum_with_table(backend, table, known[i].challenge, scalar_of(known[i].item));
  }
  unknown_count = decode_keys(backend, negated_keys, unknown, unknown_count);
  sum_without_tables(backend, sums + known_count, negated_keys, unknown, unknown_count);

  uint8_t encodings[GROUP * 32];
  edwards_encode(encodings, sums, known_count + unknown_count);
  for (size_t i = 0; i < known_count; i++) {
    edwards_cache_release(cache, known[i].entry, decide(&known[i], encodings + 32 * i));
  }
  for (size_t i = 0; i < unknown_count; i++) {
    if (decide(&unknown[i], encodings + 32 * (known_count + i))) {
      edwards_cache_offer(cache, unknown[i].item->key, &negated_keys[i]);
    }
  }
}

void edwards_verify(const edwards_backend *backend, edwards_cache *cache, const edwards_signed_message *batch,
                    bool *verdicts, size_t count) {
  for (size_t i = 0; i < count; i += GROUP) {
    verify_group(backend, cache, batch + i, verdicts + i, smaller(GROUP, count - i));
  }
}
