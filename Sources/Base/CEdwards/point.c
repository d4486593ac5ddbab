// The group law.

#include "point.h"

const field edwards_d = {{0x34dca135978a3, 0x1a8283b156ebd, 0x5e7a26001c029, 0x739c663a03cbb, 0x52036cee2b6ff}};
const field edwards_root_of_minus_one = {
    {0x61b274a0ea0b0, 0xd5a5fc8f189d, 0x7ef5e9cbd0c60, 0x78595a6804c9e, 0x2b8324804fc1d}};
const field edwards_twice_d = {
    {0x69b9426b2f159, 0x35050762add7a, 0x3cf44c0038052, 0x6738cc7407977, 0x2406d9dc56dff}};

const addend edwards_neutral_addend = {{{1, 1, 2, 0}}};

point edwards_neutral(void) { return (point){field_zero, field_one, field_one, field_zero}; }

point edwards_base(void) {
  const field x = {{0x62d608f25d51a, 0x412a4b4f6592a, 0x75b7171a4b31d, 0x1ff60527118fe, 0x216936d3cd6e5}};
  const field y = {{0x6666666666658, 0x4cccccccccccc, 0x1999999999999, 0x3333333333333, 0x6666666666666}};
  return (point){x, y, field_one, field_mul(x, y)};
}

void edwards_prepare(addend *out, const point *p) {
  const field parts[4] = {field_sub(p->y, p->x), field_carry(field_add(p->y, p->x)),
                          field_carry(field_add(p->z, p->z)), field_mul(p->t, edwards_twice_d)};
  UNROLLED for (int i = 0; i < 5; i++) {
    UNROLLED for (int part = 0; part < 4; part++) out->limb[i][part] = parts[part].limb[i];
  }
}

INLINE field part_of(const addend *q, int part) {
  return (field){{q->limb[0][part], q->limb[1][part], q->limb[2][part], q->limb[3][part], q->limb[4][part]}};
}

/// Negating `q` exchanges its Y - X and Y + X, and changes the sign of c.
void edwards_accumulate(point *p, const addend *q, bool subtract) {
  field a = field_mul(field_sub(p->y, p->x), part_of(q, subtract));
  field b = field_mul(field_add(p->y, p->x), part_of(q, !subtract));
  field d = field_mul(p->z, part_of(q, 2));
  field c = field_mul(p->t, part_of(q, 3));
  const field d_with_c[2] = {field_sub(d, c), field_add(d, c)};
  field e = field_sub(b, a), f = d_with_c[subtract], g = d_with_c[!subtract], h = field_add(b, a);
  *p = (point){field_mul(e, f), field_mul(g, h), field_mul(g, f), field_mul(e, h)};
}

point edwards_add(point a, point b) {
  addend prepared;
  edwards_prepare(&prepared, &b);
  edwards_accumulate(&a, &prepared, false);
  return a;
}

point edwards_negate(point a) { return (point){field_negate(a.x), a.y, a.z, field_negate(a.t)}; }

point edwards_double(point a, unsigned count) {
  while (count-- > 0) {
    field xx = field_square(a.x), yy = field_square(a.y), zz = field_square(a.z);
    field h = field_add(xx, yy), g = field_sub(yy, xx);
    field e = field_sub(field_square(field_add(a.x, a.y)), h), f = field_sub(field_add(zz, zz), g);
    a.x = field_mul(e, f);
    a.y = field_mul(g, h);
    a.z = field_mul(g, f);
    if (count == 0) a.t = field_mul(e, h);  // A doubling does not read T.
  }
  return a;
}

bool edwards_equal(point a, point b) {
  return edwards_field_equal(field_mul(a.x, b.z), field_mul(b.x, a.z)) &&
         edwards_field_equal(field_mul(a.y, b.z), field_mul(b.y, a.z));
}
