// Distributes many messages over the lanes of a backend.

#include "rounds.h"

static size_t padded(size_t length) {
  const size_t blocks = length == 0 ? 1 : (length - 1) / CBLAKE2_BLOCK_BYTES + 1;
  return blocks * CBLAKE2_BLOCK_BYTES;
}

#if defined(__x86_64__)

/// Finishes the message in one lane without the others. `left` of its bytes are not compressed yet.
static cblake2_digest finish_alone(int backend, const lanes *state, size_t lane, size_t left) {
  uint64_t chain[8];
  for (int word = 0; word < 8; word++) chain[word] = state->chain[word][lane];
  return cblake2_finish(backend, chain, state->counter[lane], state->block[lane], left);
}

/// A lane takes the next message as soon as its own ends, so messages of different lengths keep all lanes busy.
static void hash_in_lanes(int backend, const uint8_t *blocks, const size_t *lengths, size_t count,
                          cblake2_digest *digests) {
  static const uint8_t idle[CBLAKE2_BLOCK_BYTES] = {0};
  const size_t width = backend == CBLAKE2_AVX512 && count > 4 ? 8 : 4;
  void (*const compress)(lanes *) = width == 8                  ? cblake2_compress_avx512_8
                                    : backend == CBLAKE2_AVX512 ? cblake2_compress_avx512_4
                                                                : cblake2_compress_avx2_4;
  lanes state = {0};
  // Null for an idle lane.
  cblake2_digest *result[LANES_MAX] = {0};
  size_t left[LANES_MAX] = {0}, next = 0, busy = 0;
  for (;;) {
    for (size_t lane = 0; lane < width; lane++) {
      if (result[lane] != NULL) continue;
      state.block[lane] = idle;
      if (next == count) continue;
      for (int word = 0; word < 8; word++) state.chain[word][lane] = first_chain(word);
      state.counter[lane] = 0;
      state.block[lane] = blocks;
      left[lane] = lengths[next];
      result[lane] = &digests[next];
      blocks += padded(lengths[next++]);
      busy++;
    }
    if (busy <= 1) break;
    for (size_t lane = 0; lane < width; lane++) {
      const size_t taken = left[lane] < CBLAKE2_BLOCK_BYTES ? left[lane] : CBLAKE2_BLOCK_BYTES;
      left[lane] -= taken;
      state.counter[lane] += taken;
      state.last[lane] = left[lane] == 0 ? UINT64_MAX : 0;
    }
    compress(&state);
    for (size_t lane = 0; lane < width; lane++) {
      state.block[lane] += CBLAKE2_BLOCK_BYTES;
      if (result[lane] == NULL || left[lane] > 0) continue;
      for (int word = 0; word < 4; word++) result[lane]->words[word] = __builtin_bswap64(state.chain[word][lane]);
      result[lane] = NULL;
      busy--;
    }
  }
  for (size_t lane = 0; lane < width; lane++) {
    if (result[lane] != NULL) *result[lane] = finish_alone(backend, &state, lane, left[lane]);
  }
}

#endif

void cblake2_hash_many(int backend, const void *blocks, const size_t *lengths, size_t count, cblake2_digest *digests) {
#if defined(__x86_64__)
  if (backend != CBLAKE2_PORTABLE) {
    hash_in_lanes(backend, blocks, lengths, count, digests);
    return;
  }
#endif
  const uint8_t *next = blocks;
  for (size_t index = 0; index < count; index++) {
    digests[index] = cblake2_hash(backend, next, lengths[index]);
    next += padded(lengths[index]);
  }
}

static void hash_pair(int backend, uint8_t tag, cblake2_pair pair) {
  uint64_t words[8], m[16], chain[8];
  for (int word = 0; word < 8; word++) {
    words[word] = __builtin_bswap64(pair.children[word / 4].words[word % 4]);
    chain[word] = first_chain(word);
  }
  PAIR_MESSAGE(uint64_t, m, tag, words);
  cblake2_compress(backend, chain, m, PAIR_BYTES, UINT64_MAX);
  for (int word = 0; word < 4; word++) pair.result->words[word] = __builtin_bswap64(chain[word]);
}

/// Hashes the first pairs with the narrowest kernel that takes all or most of them. Returns how many it took.
static size_t hash_first_pairs(int backend, uint8_t tag, const cblake2_pair *pairs, size_t count) {
#if defined(__x86_64__)
  if (backend == CBLAKE2_AVX512 && count > 4) {
    const size_t taken = count < 8 ? count : 8;
    cblake2_pairs_avx512_8(tag, pairs, taken);
    return taken;
  }
  if (backend != CBLAKE2_PORTABLE && count > 1) {
    const size_t taken = count < 4 ? count : 4;
    (backend == CBLAKE2_AVX512 ? cblake2_pairs_avx512_4 : cblake2_pairs_avx2_4)(tag, pairs, taken);
    return taken;
  }
#endif
  (void)count;
  hash_pair(backend, tag, pairs[0]);
  return 1;
}

void cblake2_hash_pairs(int backend, uint8_t tag, const cblake2_pair *pairs, size_t count) {
  for (size_t done = 0; done < count;) done += hash_first_pairs(backend, tag, pairs + done, count - done);
}
