// Unkeyed BLAKE2b-256 (RFC 7693) of one message, or of many messages in the lanes of vector registers.
//
// For public data only: nothing here wipes its state. A digest is four words, each the big-endian value of eight of its
// bytes, which is the layout of `Digest` in Swift.

#ifndef CBLAKE2_H
#define CBLAKE2_H

#include <stddef.h>
#include <stdint.h>

enum { CBLAKE2_BLOCK_BYTES = 128 };

/// Backends. A processor that supports one supports all lower ones, and all give the same digests.
enum { CBLAKE2_PORTABLE = 0, CBLAKE2_AVX2 = 1, CBLAKE2_AVX512 = 2 };

/// The highest backend that the processor and the operating system support. Slow in a virtual machine: keep the result.
int cblake2_best_backend(void);

typedef struct {
  uint64_t words[4];
} cblake2_digest;

/// `bytes` may be null if `length` is 0.
cblake2_digest cblake2_hash(int backend, const void *bytes, size_t length);

/// Hashes `count` messages that follow each other in `blocks`. Each is padded with zeros to a whole number of blocks, at
/// least one.
void cblake2_hash_many(int backend, const void *blocks, const size_t *lengths, size_t count, cblake2_digest *digests);

/// One node of a Merkle tree.
typedef struct {
  /// Two adjacent digests.
  const cblake2_digest *children;
  cblake2_digest *result;
} cblake2_pair;

/// Hashes the 65 bytes `tag | first child | second child` of each pair. No result may lie among the children.
void cblake2_hash_pairs(int backend, uint8_t tag, const cblake2_pair *pairs, size_t count);

/// Starts to load the cache line of a node that is about to be hashed. Never faults.
static inline void cblake2_prefetch(const void *address) { __builtin_prefetch(address); }

#endif
