# pragma version 0.4.3
"""
@title SHA-512
@notice FIPS 180-4, whose sections the comments name. Ed25519 needs this hash, and Ethereum has no
        precompile for it.
@dev Each 64-bit word is kept in a uint256. Bits above the 64th never affect lower ones in a sum, so
     sums may wrap, and are masked when they are stored. Multiplying a word by DOUBLED writes it twice
     in a row, after which a right shift by n leaves its rotation by n in the lowest 64 bits.
"""

MESSAGE_BYTES_MAX: constant(uint256) = 1088
BLOCKS_MAX: constant(uint256) = 9
WORD: constant(uint256) = 2**64 - 1
DOUBLED: constant(uint256) = 2**64 + 1
ZEROS: constant(bytes32) = empty(bytes32)

# Section 5.3.5.
INITIAL_STATE: constant(bytes8[8]) = [
    0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
    0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
]

# Section 4.2.3, with the four words of each of its rows joined. That takes a quarter of the code.
ROUND_CONSTANTS: constant(bytes32[20]) = [
    0x428a2f98d728ae227137449123ef65cdb5c0fbcfec4d3b2fe9b5dba58189dbbc,
    0x3956c25bf348b53859f111f1b605d019923f82a4af194f9bab1c5ed5da6d8118,
    0xd807aa98a303024212835b0145706fbe243185be4ee4b28c550c7dc3d5ffb4e2,
    0x72be5d74f27b896f80deb1fe3b1696b19bdc06a725c71235c19bf174cf692694,
    0xe49b69c19ef14ad2efbe4786384f25e30fc19dc68b8cd5b5240ca1cc77ac9c65,
    0x2de92c6f592b02754a7484aa6ea6e4835cb0a9dcbd41fbd476f988da831153b5,
    0x983e5152ee66dfaba831c66d2db43210b00327c898fb213fbf597fc7beef0ee4,
    0xc6e00bf33da88fc2d5a79147930aa72506ca6351e003826f142929670a0e6e70,
    0x27b70a8546d22ffc2e1b21385c26c9264d2c6dfc5ac42aed53380d139d95b3df,
    0x650a73548baf63de766a0abb3c77b2a881c2c92e47edaee692722c851482353b,
    0xa2bfe8a14cf10364a81a664bbc423001c24b8b70d0f89791c76c51a30654be30,
    0xd192e819d6ef5218d69906245565a910f40e35855771202a106aa07032bbd1b8,
    0x19a4c116b8d2d0c81e376c085141ab532748774cdf8eeb9934b0bcb5e19b48a8,
    0x391c0cb3c5c95a634ed8aa4ae3418acb5b9cca4f7763e373682e6ff3d6b2b8a3,
    0x748f82ee5defb2fc78a5636f43172f6084c87814a1f0ab728cc702081a6439ec,
    0x90befffa23631e28a4506cebde82bde9bef9a3f7b2c67915c67178f2e372532b,
    0xca273eceea26619cd186b8c721c0c207eada7dd6cde0eb1ef57d4f7fee6ed178,
    0x06f067aa72176fba0a637dc5a2c898a6113f9804bef90dae1b710b35131c471b,
    0x28db77f523047d8432caab7b40c724933c9ebe0a15c9bebc431d67c49c100d4c,
    0x4cc5d4becb3e42b6597f299cfc657e2a5fcb6fab3ad6faec6c44198c4a475817,
]


@internal
@pure
def digest(message: Bytes[MESSAGE_BYTES_MAX]) -> uint256[2]:
    """
    @return The first and the last 32 bytes of the hash, each read as a big-endian number.
    """
    initial: bytes8[8] = INITIAL_STATE
    state: uint256[8] = empty(uint256[8])
    for i: uint256 in range(8):
        state[i] = convert(initial[i], uint256)

    # Section 5.1.2: the byte 0x80, zeros, and the length in bits as the last 16 bytes of a block.
    padded: Bytes[MESSAGE_BYTES_MAX + 161] = concat(message, x"80", ZEROS, ZEROS, ZEROS, ZEROS, ZEROS)
    blocks: uint256 = (len(message) + 17 + 127) // 128
    for index: uint256 in range(blocks, bound=BLOCKS_MAX):
        chunk: uint256[4] = empty(uint256[4])
        for i: uint256 in range(4):
            chunk[i] = extract32(padded, 128 * index + 32 * i, output_type=uint256)
        if index == blocks - 1:
            chunk[3] |= 8 * len(message)
        state = self._compress(state, chunk)

    halves: uint256[2] = [0, 0]
    for i: uint256 in range(8):
        halves[i // 4] = (halves[i // 4] << 64) | state[i]
    return halves


@internal
@pure
def _compress(state: uint256[8], chunk: uint256[4]) -> uint256[8]:
    """
    @notice Section 6.4.2, for one block of 128 bytes.
    """
    w: uint256[80] = empty(uint256[80])
    for t: uint256 in range(16):
        w[t] = (chunk[t // 4] >> (192 - 64 * (t % 4))) & WORD
    for t: uint256 in range(16, 80):
        x: uint256 = w[unsafe_sub(t, 15)]
        y: uint256 = w[unsafe_sub(t, 2)]
        xx: uint256 = unsafe_mul(x, DOUBLED)
        yy: uint256 = unsafe_mul(y, DOUBLED)
        sigmas: uint256 = unsafe_add((xx >> 1) ^ (xx >> 8) ^ (x >> 7), (yy >> 19) ^ (yy >> 61) ^ (y >> 6))
        w[t] = unsafe_add(sigmas, unsafe_add(w[unsafe_sub(t, 7)], w[unsafe_sub(t, 16)])) & WORD

    rows: bytes32[20] = ROUND_CONSTANTS
    a: uint256 = state[0]
    b: uint256 = state[1]
    c: uint256 = state[2]
    d: uint256 = state[3]
    e: uint256 = state[4]
    f: uint256 = state[5]
    g: uint256 = state[6]
    h: uint256 = state[7]
    for t: uint256 in range(80):
        aa: uint256 = unsafe_mul(a, DOUBLED)
        ee: uint256 = unsafe_mul(e, DOUBLED)
        t1: uint256 = unsafe_add((ee >> 14) ^ (ee >> 18) ^ (ee >> 41), (e & f) ^ (~e & g))
        k: uint256 = convert(rows[t >> 2], uint256) >> unsafe_sub(192, (t & 3) << 6)
        t1 = unsafe_add(unsafe_add(t1, h), unsafe_add(k, w[t]))
        t2: uint256 = unsafe_add((aa >> 28) ^ (aa >> 34) ^ (aa >> 39), (a & b) ^ (a & c) ^ (b & c))
        h = g
        g = f
        f = e
        e = unsafe_add(d, t1) & WORD
        d = c
        c = b
        b = a
        a = unsafe_add(t1, t2) & WORD

    result: uint256[8] = [a, b, c, d, e, f, g, h]
    for i: uint256 in range(8):
        result[i] = (result[i] + state[i]) & WORD
    return result
