// The two sums that verification needs. Scalars are used as integers, never modulo the group order, so the results are
// exact for points of any order.

#pragma once

#include "backend.h"

/// scalar * (the table's point) + base_scalar * (the base point).
point edwards_sum_with_table(const edwards_backend *backend, const addend *table, const uint8_t *scalar,
                             const uint8_t *base_scalar);

/// `edwards_sum` of one point and the base point, twice.
void edwards_sum_twice(const edwards_backend *backend, point sums[2], const point points[2],
                       const uint8_t *const scalars[2], const uint8_t *const base_scalars[2]);
