# pragma version 0.4.3
"""
@title Ed25519 verification
@notice RFC 8032, whose sections the comments name. Where the RFC leaves a choice, this follows
        libsodium: it checks [S]B = R + [k]A without the cofactor, and refuses a key or an R of
        small order.
@dev All inputs are public, so nothing needs to run in constant time.

     Every coordinate is below P, which is below 2**255. So neither `a + b` nor `a + (P - b)` can
     overflow, which is why they are unchecked. Such a sum is only ever an argument of `mulmod`.
"""

import endian
import sha512

# Extended coordinates (section 5.1.4) of the point (x / z, y / z), with t = x * y / z.
struct Point:
    x: uint256
    y: uint256
    z: uint256
    t: uint256

# Section 5.1: the field's prime, the order of the base point, the curve's constant, the base point.
P: constant(uint256) = 2**255 - 19
L: constant(uint256) = 2**252 + 27742317777372353535851937790883648493
D: constant(uint256) = 37095705934669439343138083508754565189542113879843219016388785533085940283555
BASE_X: constant(uint256) = 15112221349535400772501151409588531511454012693041857206046113283949847762202
BASE_Y: constant(uint256) = 46316835694926478169428394003475163141307993866256225615783033603165251855960
# 2**((P - 1) / 4) modulo P, a square root of -1.
ROOT_OF_MINUS_ONE: constant(uint256) = 19681161376707505956807079304988542015446066515923890162744021073123829784752

NEUTRAL: constant(Point) = Point(x=0, y=1, z=1, t=0)
MODEXP: constant(address) = 0x0000000000000000000000000000000000000005
MESSAGE_BYTES_MAX: constant(uint256) = 1024


@internal
@view
def verify(key: bytes32, message: Bytes[MESSAGE_BYTES_MAX], signature: bytes32[2]) -> bool:
    """
    @notice Section 5.1.7.
    @param signature Its halves R and S.
    """
    a: Point = self._decode(key)
    s: uint256 = endian.reversed(convert(signature[1], uint256), 32)
    if s >= L or self._has_small_order(a):
        return False

    # The hash is a little-endian number of 512 bits, so its second half counts 2**256 times.
    halves: uint256[2] = sha512.digest(concat(signature[0], key, message))
    high: uint256 = uint256_mulmod(endian.reversed(halves[1], 32), max_value(uint256) % L + 1, L)
    k: uint256 = uint256_addmod(high, endian.reversed(halves[0], 32), L)

    minus_a: Point = Point(x=(P - a.x) % P, y=a.y, z=a.z, t=(P - a.t) % P)
    r: Point = self._sum_of_multiples(s, k, minus_a)
    # Comparing the encodings also refuses an R that is no point, or is not encoded canonically.
    return self._encode(r) == signature[0] and not self._has_small_order(r)


@internal
@view
def is_key(key: bytes32) -> bool:
    """
    @notice False for bytes under which `verify` accepts no signature.
    """
    return not self._has_small_order(self._decode(key))


@internal
@pure
def _sum_of_multiples(s: uint256, k: uint256, point: Point) -> Point:
    """
    @notice [s]B + [k]point, for s and k below 2**254.
    @dev It reads two bits of both numbers at a time, from the top. table[4 * i + j] is [i]B + [j]point.
    """
    base: Point = Point(x=BASE_X, y=BASE_Y, z=1, t=uint256_mulmod(BASE_X, BASE_Y, P))
    table: Point[16] = empty(Point[16])
    table[0] = NEUTRAL
    for i: uint256 in range(1, 4):
        table[i] = self._double_and_add(table[i - 1], 0, point)
    for i: uint256 in range(4, 16):
        table[i] = self._double_and_add(table[i - 4], 0, base)

    total: Point = NEUTRAL
    for step: uint256 in range(127):
        position: uint256 = unsafe_sub(252, step << 1)
        entry: uint256 = (((s >> position) & 3) << 2) | ((k >> position) & 3)
        total = self._double_and_add(total, 2, table[entry])
    return total


@internal
@pure
def _double_and_add(p: Point, doublings: uint256, q: Point) -> Point:
    """
    @notice [2**doublings]p + q, by the formulas of section 5.1.4, which hold for all points of the curve.
    @dev Both are in one function because passing points costs as much gas as the arithmetic.
    """
    x: uint256 = p.x
    y: uint256 = p.y
    z: uint256 = p.z
    # A doubling does not read t, so t stays the product of these two until the addition.
    e: uint256 = p.t
    h: uint256 = 1
    for _: uint256 in range(doublings, bound=3):
        xx: uint256 = uint256_mulmod(x, x, P)
        yy: uint256 = uint256_mulmod(y, y, P)
        h = unsafe_add(xx, yy)
        # The RFC's H - (X + Y)**2 is -2 * X * Y.
        e = uint256_mulmod(unsafe_sub(P, x), unsafe_add(y, y), P)
        g: uint256 = uint256_addmod(xx, unsafe_sub(P, yy), P)
        f: uint256 = unsafe_add(uint256_mulmod(unsafe_add(z, z), z, P), g)
        x = uint256_mulmod(e, f, P)
        y = uint256_mulmod(g, h, P)
        z = uint256_mulmod(f, g, P)

    a: uint256 = uint256_mulmod(unsafe_add(y, unsafe_sub(P, x)), unsafe_add(q.y, unsafe_sub(P, q.x)), P)
    b: uint256 = uint256_mulmod(unsafe_add(y, x), unsafe_add(q.y, q.x), P)
    c: uint256 = uint256_mulmod(uint256_mulmod(uint256_mulmod(e, h, P), 2 * D, P), q.t, P)
    d: uint256 = uint256_mulmod(unsafe_add(z, z), q.z, P)
    e = unsafe_add(b, unsafe_sub(P, a))
    f: uint256 = unsafe_add(d, unsafe_sub(P, c))
    g: uint256 = unsafe_add(d, c)
    h = unsafe_add(b, a)
    return Point(
        x=uint256_mulmod(e, f, P), y=uint256_mulmod(g, h, P), z=uint256_mulmod(f, g, P), t=uint256_mulmod(e, h, P)
    )


@internal
@pure
def _has_small_order(p: Point) -> bool:
    """
    @notice Whether [8]p is the neutral point.
    """
    multiple: Point = self._double_and_add(p, 3, NEUTRAL)
    return multiple.x == 0 and multiple.y == multiple.z


@internal
@view
def _decode(encoding: bytes32) -> Point:
    """
    @notice Section 5.1.3. Bytes that encode no point give the neutral one, whose order is small.
    """
    number: uint256 = endian.reversed(convert(encoding, uint256), 32)
    y: uint256 = number & (2**255 - 1)
    if y >= P:
        return NEUTRAL

    # The curve's equation gives x * x = (y * y - 1) / (D * y * y + 1), whose divisor is never zero.
    yy: uint256 = uint256_mulmod(y, y, P)
    xx: uint256 = uint256_mulmod(yy + (P - 1), self._inverse(uint256_mulmod(D, yy, P) + 1), P)
    x: uint256 = self._power(xx, (P + 3) // 8)
    if uint256_mulmod(x, x, P) != xx:
        x = uint256_mulmod(x, ROOT_OF_MINUS_ONE, P)
    # Both points with x = 0 have a small order too.
    if uint256_mulmod(x, x, P) != xx or x == 0:
        return NEUTRAL
    if x & 1 != number >> 255:
        x = P - x
    return Point(x=x, y=y, z=1, t=uint256_mulmod(x, y, P))


@internal
@view
def _encode(p: Point) -> bytes32:
    """
    @notice Section 5.1.2: y, with the lowest bit of x as its highest bit.
    """
    inverse: uint256 = self._inverse(p.z)
    x: uint256 = uint256_mulmod(p.x, inverse, P)
    y: uint256 = uint256_mulmod(p.y, inverse, P)
    return convert(endian.reversed(y | ((x & 1) << 255), 32), bytes32)


@internal
@view
def _inverse(number: uint256) -> uint256:
    return self._power(number, P - 2)


@internal
@view
def _power(base: uint256, exponent: uint256) -> uint256:
    """
    @notice base**exponent modulo P, from the precompile of EIP-198.
    """
    size: uint256 = 32
    arguments: Bytes[192] = abi_encode(size, size, size, base, exponent, P)
    return extract32(raw_call(MODEXP, arguments, max_outsize=32, is_static_call=True), 0, output_type=uint256)
