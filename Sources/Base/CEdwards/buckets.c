// Long sums by Pippenger's bucket method. For each window of the scalars, the points are sorted by the magnitude of
// their signed digit, so that a bucket is one chain for the backend. A term then costs one addition a window and no
// table, and the windows widen as the sum grows.

#include <stdlib.h>

#include "backend.h"

enum {
  /// The most terms that share buckets. It bounds the memory, and keeps the addends in the processor's cache.
  TERMS_MAX = 16384,
  WIDTH_MAX = 11,
  BUCKETS_MAX = 1 << (WIDTH_MAX - 1),

  /// Costs in additions by the backend: of one bucket in one window, without and with the backend's `weigh`, and of
  /// one term of `edwards_sum`.
  BUCKET_COST = 6,
  WEIGHED_BUCKET_COST = 2,
  STRAUS_COST = 88,
};

/// A scalar is below 2^253. One more bit lets the top window absorb the last carry.
static unsigned windows_of(unsigned width) { return (254 + width - 1) / width; }

/// The cheapest window width, or zero if `edwards_sum` is cheaper still.
static unsigned choose_width(const edwards_backend *backend, size_t count) {
  const size_t bucket_cost = backend->weigh ? WEIGHED_BUCKET_COST : BUCKET_COST;
  unsigned best = 0;
  size_t least = STRAUS_COST * count;
  for (unsigned width = 2; width <= WIDTH_MAX; width++) {
    size_t cost = windows_of(width) * (count + (bucket_cost << (width - 1)));
    if (cost < least) {
      least = cost;
      best = width;
    }
  }
  return best;
}

static int bits_at(const uint8_t *scalar, unsigned position, unsigned count) {
  unsigned first = position / 8 < 28 ? position / 8 : 28;
  uint32_t word;
  memcpy(&word, scalar + first, sizeof word);
  return (int)(word >> (position - 8 * first) & ((1u << count) - 1));
}

/// Room for a number of terms.
typedef struct {
  addend *addends;
  step *chains;
  /// Of the present window, from 1 - 2^(width - 1) to 2^(width - 1).
  int16_t *digits;
  bool *carries;
} workspace;

/// The sum of digit * point over all terms.
static point sum_window(const edwards_backend *backend, const workspace *space, size_t count, unsigned buckets) {
  // A counting sort. Afterwards bucket m is the steps from end[m - 1] to end[m].
  uint32_t end[BUCKETS_MAX + 2] = {0};
  for (size_t i = 0; i < count; i++) end[abs(space->digits[i]) + 1]++;
  for (unsigned m = 1; m <= buckets; m++) end[m] += end[m - 1];
  for (size_t i = 0; i < count; i++) {
    int digit = space->digits[i];
    space->chains[end[abs(digit)]++] = (step){&space->addends[i], 0, digit < 0};
  }
  if (backend->weigh) return backend->weigh(space->chains, end, buckets);
  // Bucket m is in m of the running sums.
  point running = edwards_neutral(), sum = running;
  for (unsigned m = buckets; m > 0; m--) {
    if (end[m] > end[m - 1]) {
      running = edwards_add(running, backend->run(space->chains + end[m - 1], end[m] - end[m - 1]));
    }
    if (end[m - 1] < count) sum = edwards_add(sum, running);
  }
  return sum;
}

static point sum_buckets(const edwards_backend *backend, const workspace *space, const uint8_t *scalars,
                         const point *points, size_t count, unsigned width, void (*pause)(void *), void *context) {
  const int buckets = 1 << (width - 1);
  point sums[254 / 2];
  for (size_t i = 0; i < count; i++) edwards_prepare(&space->addends[i], &points[i]);
  memset(space->carries, 0, count);
  for (unsigned window = 0; window < windows_of(width); window++) {
    pause(context);
    for (size_t i = 0; i < count; i++) {
      int digit = bits_at(scalars + 32 * i, window * width, width) + space->carries[i];
      space->carries[i] = digit > buckets;
      space->digits[i] = (int16_t)(digit - (space->carries[i] << width));
    }
    sums[window] = sum_window(backend, space, count, (unsigned)buckets);
  }
  point sum = edwards_neutral();
  for (unsigned window = windows_of(width); window-- > 0;) sum = edwards_add(edwards_double(sum, width), sums[window]);
  return sum;
}

static point sum_part(const edwards_backend *backend, const uint8_t *scalars, const point *points, size_t count,
                      void (*pause)(void *), void *context) {
  unsigned width = choose_width(backend, count);
  addend *memory = width == 0 ? NULL : malloc(count * (sizeof(addend) + sizeof(step) + sizeof(int16_t) + sizeof(bool)));
  if (!memory) return edwards_sum(backend, scalars, points, count, NULL);
  workspace space = {.addends = memory, .chains = (step *)(memory + count)};
  space.digits = (int16_t *)(space.chains + count);
  space.carries = (bool *)(space.digits + count);
  point sum = sum_buckets(backend, &space, scalars, points, count, width, pause, context);
  free(memory);
  return sum;
}

point edwards_sum_many(const edwards_backend *backend, const void *scalars, const point *points, size_t count,
                       void (*pause)(void *), void *context) {
  point sum = edwards_neutral();
  // Parts of equal size, since a short last part would have narrow windows.
  for (size_t parts = (count + TERMS_MAX - 1) / TERMS_MAX, first = 0; parts > 0; parts--) {
    size_t taken = (count - first) / parts;
    const uint8_t *own = (const uint8_t *)scalars + 32 * first;
    sum = edwards_add(sum, sum_part(backend, own, points + first, taken, pause, context));
    first += taken;
  }
  return sum;
}
