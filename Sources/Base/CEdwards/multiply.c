// Plans multiplications as chains for a backend. All terms of a sum share one run of doublings (Straus' method).
//
// A point that is used once gets signed windows of five bits: 250 doublings and 51 additions. A fixed point gets a
// signed comb (Hamburg, "Fast and compact elliptic-curve cryptography", 2012, section 3.3), which needs 12 doublings.

#include "multiply.h"

#include <pthread.h>

enum {
  WINDOW_BITS = 5,
  WINDOWS = 51,

  /// A comb covers 260 bits as 20 rows of 13 columns. The rows are split into blocks with one *tooth* for each row.
  ROWS = 20,
  COLUMNS = 13,
  KEY_TEETH = 5,
  BASE_TEETH = 10,

  KEY_STEPS = ROWS / KEY_TEETH * COLUMNS + 1,
  BASE_STEPS = ROWS / BASE_TEETH * COLUMNS + 1,
  /// The most points in one chain; it bounds the stack that a sum needs.
  TERMS_MAX = 16,
};

#define TABLE_SIZE(teeth) (1 + (ROWS / (teeth) << ((teeth) - 1)))
_Static_assert(MULTIPLES == 1 << (WINDOW_BITS - 1), "a signed window selects one multiple");
_Static_assert(TABLE_SIZE(KEY_TEETH) == EDWARDS_TABLE_SIZE, "the header states the size of a key's table");

/// A scalar as words, with room for the rows above bit 255.
typedef struct {
  uint64_t word[5];
} number;

static number number_from(const uint8_t *scalar) {
  number n = {{0}};
  memcpy(n.word, scalar, 32);
  return n;
}

static unsigned bits_at(const number *n, unsigned position, unsigned count) {
  unsigned index = position / 64;
  uint128 window = (uint128)(index < 4 ? n->word[index + 1] : 0) << 64 | n->word[index];
  return (unsigned)(window >> position % 64) & ((1u << count) - 1);
}

// Windows

/// A point and its scalar, as digits from -16 to 16.
typedef struct {
  const addend *table;
  int8_t digits[WINDOWS];
} windowed_term;

static void window(windowed_term *term, const multiples table, const uint8_t *scalar) {
  term->table = table;
  // The top window of a scalar below 2^253 is at most 7, so it absorbs the last carry.
  number n = number_from(scalar);
  int carry = 0;
  for (unsigned i = 0; i < WINDOWS; i++) {
    int digit = (int)bits_at(&n, WINDOW_BITS * i, WINDOW_BITS) + carry;
    carry = digit > MULTIPLES;
    term->digits[i] = (int8_t)(digit - (carry << WINDOW_BITS));
  }
}

static step window_step(const windowed_term *term, int index) {
  int digit = term->digits[index];
  return (step){digit == 0 ? &edwards_neutral_addend : &term->table[__builtin_abs(digit) - 1], 0, digit < 0};
}

// Combs
//
// An odd number n below 2^260 is the sum of +-2^i over i < 260, where the sign is plus if bit i of (n >> 1) + 2^259 is
// set. In each block, a column selects one of the sums of +-2^(13 row) P over the block's rows. The table holds those
// whose top tooth is positive, and the others are their negations. An even scalar is treated as the next odd number,
// and P, the table's last entry, is then subtracted.

static void build_comb(addend *table, point p, int teeth) {
  const unsigned entries = 1u << (teeth - 1);
  edwards_prepare(&table[TABLE_SIZE(teeth) - 1], &p);
  for (int block = 0; block < ROWS / teeth; block++, table += entries) {
    addend twice_tooth[BASE_TEETH];
    point sum = edwards_neutral();
    for (int tooth = 0; tooth < teeth; tooth++) {
      sum = edwards_add(sum, tooth == teeth - 1 ? p : edwards_negate(p));
      p = edwards_double(p, 1);
      edwards_prepare(&twice_tooth[tooth], &p);
      p = edwards_double(p, COLUMNS - 1);
    }
    // In Gray code order, each entry differs from the one before in the sign of one tooth.
    edwards_prepare(&table[0], &sum);
    for (unsigned i = 1; i < entries; i++) {
      unsigned index = i ^ i >> 1;
      int tooth = __builtin_ctz(i);
      edwards_accumulate(&sum, &twice_tooth[tooth], !(index >> tooth & 1));
      edwards_prepare(&table[index], &sum);
    }
  }
}

/// The table entries that a scalar selects.
typedef struct {
  step entries[COLUMNS][ROWS / KEY_TEETH];
  int blocks;
  step correction;
} combed_term;

INLINE void comb(combed_term *term, const addend *table, int teeth, const uint8_t *scalar) {
  typedef uint16_t columns __attribute__((vector_size(32)));
  const columns column_bits = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096};
  const unsigned entries = 1u << (teeth - 1);
  number n = number_from(scalar);
  n.word[4] = 1 << (ROWS * COLUMNS - 256);
  term->blocks = ROWS / teeth;
  term->correction = (step){scalar[0] & 1 ? &edwards_neutral_addend : &table[TABLE_SIZE(teeth) - 1], 0, true};
  for (int block = 0; block < term->blocks; block++, table += entries) {
    columns signs = {0};
    UNROLLED for (int tooth = 0; tooth < teeth; tooth++) {
      uint16_t row = (uint16_t)bits_at(&n, (unsigned)(1 + (block * teeth + tooth) * COLUMNS), COLUMNS);
      signs |= (columns)((column_bits & row) != 0) & (uint16_t)(1 << tooth);
    }
    for (int column = 0; column < COLUMNS; column++) {
      unsigned negative = signs[column] < entries;
      const addend *entry = &table[(signs[column] ^ -negative) & (entries - 1)];
      // A table is seldom in the nearest cache, and these loads can all overlap.
      prefetch_addend(entry);
      term->entries[column][block] = (step){entry, 0, negative};
    }
  }
}

static _Alignas(64) addend base_table[TABLE_SIZE(BASE_TEETH)];

static void build_base_table(void) { build_comb(base_table, edwards_base(), BASE_TEETH); }

static void comb_base(combed_term *term, const uint8_t *scalar) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, build_base_table);
  comb(term, base_table, BASE_TEETH, scalar);
}

static void comb_key(combed_term *term, const addend *table, const uint8_t *scalar) {
  comb(term, table, KEY_TEETH, scalar);
}

// Chains

/// Writes the chain for a sum and returns its length. The doublings depend only on the number and kinds of the terms.
static size_t plan(step *chain, const windowed_term *windowed, size_t windowed_count, const combed_term *combed,
                   size_t combed_count) {
  size_t length = 0;
  int position = windowed_count > 0 ? WINDOW_BITS * (WINDOWS - 1) : COLUMNS - 1;
  for (int previous = position; position >= 0; position -= position > COLUMNS + WINDOW_BITS ? WINDOW_BITS : 1) {
    size_t first = length;
    for (size_t i = 0; i < windowed_count && position % WINDOW_BITS == 0; i++) {
      chain[length++] = window_step(&windowed[i], position / WINDOW_BITS);
    }
    for (size_t i = 0; i < combed_count && position < COLUMNS; i++) {
      for (int block = 0; block < combed[i].blocks; block++) chain[length++] = combed[i].entries[position][block];
    }
    if (length == first) continue;
    chain[first].doublings = (uint8_t)(previous - position);
    previous = position;
  }
  for (size_t i = 0; i < combed_count; i++) chain[length++] = combed[i].correction;
  return length;
}

static point sum_group(const edwards_backend *backend, const uint8_t *scalars, const point *points, size_t count,
                       const uint8_t *base_scalar) {
  multiples tables[TERMS_MAX];
  windowed_term terms[TERMS_MAX];
  combed_term base;
  step chain[TERMS_MAX * WINDOWS + BASE_STEPS];
  if (base_scalar) comb_base(&base, base_scalar);
  if (count > 0) backend->tabulate(tables, points, count);
  for (size_t i = 0; i < count; i++) window(&terms[i], tables[i], scalars + 32 * i);
  return backend->run(chain, plan(chain, terms, count, &base, base_scalar ? 1 : 0));
}

point edwards_sum(const edwards_backend *backend, const void *scalars, const point *points, size_t count,
                  const void *base_scalar) {
  const uint8_t *bytes = scalars;
  point sum = sum_group(backend, bytes, points, smaller(TERMS_MAX, count), base_scalar);
  for (size_t i = TERMS_MAX; i < count; i += TERMS_MAX) {
    sum = edwards_add(sum, sum_group(backend, bytes + 32 * i, points + i, smaller(TERMS_MAX, count - i), NULL));
  }
  return sum;
}

void edwards_fold(const edwards_backend *backend, point *sums, const void *scalars, const point *points, size_t blocks,
                  size_t length) {
  static const uint8_t one[32] = {1};
  for (size_t i = 0; i < length; i++) {
    uint8_t factors[TERMS_MAX][32];
    point terms[TERMS_MAX], sum = edwards_neutral();
    size_t count = 0;
    for (size_t block = 0; block < blocks; block++) {
      const uint8_t *scalar = (const uint8_t *)scalars + 32 * block;
      if (memcmp(scalar, one, 32) == 0) {
        sum = edwards_add(sum, points[block * length + i]);
      } else {
        memcpy(factors[count], scalar, 32);
        terms[count++] = points[block * length + i];
      }
      if (count == TERMS_MAX || (count > 0 && block == blocks - 1)) {
        sum = edwards_add(sum, sum_group(backend, factors[0], terms, count, NULL));
        count = 0;
      }
    }
    sums[i] = sum;
  }
}

void edwards_sum_twice(const edwards_backend *backend, point sums[2], const point points[2],
                       const uint8_t *const scalars[2], const uint8_t *const base_scalars[2]) {
  multiples tables[2];
  windowed_term terms[2];
  step chains[2][WINDOWS + BASE_STEPS];
  size_t length = 0;
  backend->tabulate(tables, points, 2);
  for (int i = 0; i < 2; i++) {
    combed_term base;
    comb_base(&base, base_scalars[i]);
    window(&terms[i], tables[i], scalars[i]);
    length = plan(chains[i], &terms[i], 1, &base, 1);
  }
  if (backend->run_two) {
    backend->run_two(sums, chains[0], chains[1], length);
  } else {
    for (int i = 0; i < 2; i++) sums[i] = backend->run(chains[i], length);
  }
}

void edwards_table_build(addend *table, point p) { build_comb(table, p, KEY_TEETH); }

point edwards_table_multiply(const edwards_backend *backend, const addend *table, const void *scalar) {
  combed_term term;
  step chain[KEY_STEPS];
  comb_key(&term, table, scalar);
  return backend->run(chain, plan(chain, NULL, 0, &term, 1));
}

point edwards_sum_with_table(const edwards_backend *backend, const addend *table, const uint8_t *scalar,
                             const uint8_t *base_scalar) {
  combed_term terms[2];
  step chain[KEY_STEPS + BASE_STEPS];
  comb_key(&terms[0], table, scalar);
  comb_base(&terms[1], base_scalar);
  return backend->run(chain, plan(chain, NULL, 0, terms, 2));
}
