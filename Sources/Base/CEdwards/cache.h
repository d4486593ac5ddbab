// The verifier's view of the key cache (rule SIG-2). Every function accepts a NULL cache.

#pragma once

#include "point.h"

typedef struct cached_key cached_key;

/// The key's entry, or NULL. The entry is not evicted before `edwards_cache_release`.
cached_key *edwards_cache_acquire(edwards_cache *cache, const void *key);
/// The table of the negated key.
const addend *edwards_cache_table(const cached_key *entry);
/// Only a valid signature counts as a use.
void edwards_cache_release(edwards_cache *cache, cached_key *entry, bool valid);
/// Counts a valid signature by a key that had no table, and builds the table if the key has earned one.
void edwards_cache_offer(edwards_cache *cache, const void *key, const point *negated_key);
