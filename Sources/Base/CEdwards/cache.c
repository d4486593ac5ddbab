// Tables for the keys that sign most often (rule SIG-2). One lock guards the counters and the index. Tables are built
// and read outside it, and never change once they are in the index.

#include "cache.h"

#include <pthread.h>
#include <stdlib.h>

enum {
  /// A key is considered for a table after this many valid signatures, which together cost more than the table.
  ADMISSION_USES = 8,
  /// All counts are halved after this many valid signatures, so that idle keys give way.
  AGING_PERIOD = 16384,
  BUCKETS = 1024,
  CANDIDATES = 4096,
};

struct cached_key {
  uint8_t key[32];
  /// The next entry in the same bucket.
  cached_key *next;
  /// NULL while the entry is free.
  addend *table;
  uint32_t uses;
  uint32_t readers;
};

/// A key without a table. Keys that share a slot wear down each other's count, so the most frequent one keeps it.
typedef struct {
  uint32_t tag;
  uint32_t uses;
} candidate;

struct edwards_cache {
  pthread_mutex_t lock;
  uint32_t uses_since_aging;
  size_t capacity;
  cached_key *buckets[BUCKETS];
  candidate candidates[CANDIDATES];
  cached_key entries[];
};

edwards_cache *edwards_cache_create(uint16_t capacity) {
  edwards_cache *cache = capacity > 0 ? calloc(1, sizeof *cache + capacity * sizeof(cached_key)) : NULL;
  if (!cache) return NULL;
  cache->capacity = capacity;
  pthread_mutex_init(&cache->lock, NULL);
  return cache;
}

void edwards_cache_destroy(edwards_cache *cache) {
  if (!cache) return;
  for (size_t i = 0; i < cache->capacity; i++) free(cache->entries[i].table);
  pthread_mutex_destroy(&cache->lock);
  free(cache);
}

/// Keys are close to uniform, so their bytes serve as hashes. Chosen keys can at worst fill one bucket.
static uint32_t key_word(const uint8_t *key, int index) {
  uint32_t word;
  memcpy(&word, key + 4 * index, sizeof word);
  return word;
}

/// The link that points to the key's entry, or the NULL link that ends its bucket.
static cached_key **find(edwards_cache *cache, const void *key) {
  cached_key **link = &cache->buckets[key_word(key, 0) % BUCKETS];
  while (*link && memcmp((*link)->key, key, 32) != 0) link = &(*link)->next;
  return link;
}

static void count_towards_aging(edwards_cache *cache) {
  if (++cache->uses_since_aging < AGING_PERIOD) return;
  cache->uses_since_aging = 0;
  for (size_t i = 0; i < cache->capacity; i++) cache->entries[i].uses /= 2;
  for (size_t i = 0; i < CANDIDATES; i++) cache->candidates[i].uses /= 2;
}

/// The entry that a key with this many uses may take: a free one, or else the least used if that has less than half as
/// many uses and no reader. The margin keeps equally busy keys from evicting each other.
static cached_key *replaceable(edwards_cache *cache, uint32_t uses) {
  cached_key *least = &cache->entries[0];
  for (size_t i = 0; i < cache->capacity; i++) {
    if (!cache->entries[i].table) return &cache->entries[i];
    if (cache->entries[i].uses < least->uses) least = &cache->entries[i];
  }
  return least->readers == 0 && 2 * least->uses < uses ? least : NULL;
}

/// Counts one use. If the key has earned a table, returns its count and clears it, and otherwise returns zero.
static uint32_t count_candidate(edwards_cache *cache, const void *key) {
  candidate *slot = &cache->candidates[key_word(key, 1) % CANDIDATES];
  if (slot->uses == 0) slot->tag = key_word(key, 2);
  if (slot->tag != key_word(key, 2)) {
    slot->uses--;
    return 0;
  }
  uint32_t uses = ++slot->uses;
  if (uses % ADMISSION_USES != 0 || !replaceable(cache, uses)) return 0;
  slot->uses = 0;
  return uses;
}

/// Returns the table to free: the evicted one, or the new one if another thread took its place.
static addend *insert(edwards_cache *cache, const void *key, addend *table, uint32_t uses) {
  cached_key *entry = *find(cache, key) ? NULL : replaceable(cache, uses);
  if (!entry) return table;
  addend *evicted = entry->table;
  if (evicted) *find(cache, entry->key) = entry->next;
  *entry = (cached_key){.table = table, .uses = uses};
  memcpy(entry->key, key, 32);
  *find(cache, key) = entry;
  return evicted;
}

void edwards_cache_offer(edwards_cache *cache, const void *key, const point *negated_key) {
  if (!cache) return;
  pthread_mutex_lock(&cache->lock);
  count_towards_aging(cache);
  // An earlier signature of the same batch may have brought the key in.
  cached_key *entry = *find(cache, key);
  if (entry) entry->uses++;
  uint32_t uses = entry ? 0 : count_candidate(cache, key);
  pthread_mutex_unlock(&cache->lock);
  addend *table = uses > 0 ? aligned_alloc(32, EDWARDS_TABLE_SIZE * sizeof(addend)) : NULL;
  if (!table) return;
  edwards_table_build(table, *negated_key);
  pthread_mutex_lock(&cache->lock);
  addend *unused = insert(cache, key, table, uses);
  pthread_mutex_unlock(&cache->lock);
  free(unused);
}

cached_key *edwards_cache_acquire(edwards_cache *cache, const void *key) {
  if (!cache) return NULL;
  pthread_mutex_lock(&cache->lock);
  cached_key *entry = *find(cache, key);
  if (entry) entry->readers++;
  pthread_mutex_unlock(&cache->lock);
  return entry;
}

const addend *edwards_cache_table(const cached_key *entry) { return entry->table; }

void edwards_cache_release(edwards_cache *cache, cached_key *entry, bool valid) {
  if (!entry) return;
  pthread_mutex_lock(&cache->lock);
  entry->readers--;
  if (valid) {
    entry->uses++;
    count_towards_aging(cache);
  }
  pthread_mutex_unlock(&cache->lock);
}

bool edwards_cache_contains(edwards_cache *cache, const void *key) {
  cached_key *entry = edwards_cache_acquire(cache, key);
  edwards_cache_release(cache, entry, false);
  return entry != NULL;
}
