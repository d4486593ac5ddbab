"""Keccak-256, for the checksum of an Ethereum address. It is slow, so use it only for short inputs.

This is the sponge of FIPS 202 with Keccak's original padding. `hashlib` has only SHA-3, which pads differently.
"""

import struct

_RATE_BYTES: int = 136
_ROUNDS: int = 24
_LANE_MASK: int = 2**64 - 1


def keccak256(data: bytes) -> bytes:
    padded = bytearray(data + b"\1" + bytes(-(len(data) + 1) % _RATE_BYTES))
    padded[-1] |= 0x80
    # The lane in column x and row y has the index x + 5 y.
    lanes = [0] * 25
    for block in struct.iter_unpack(f"<{_RATE_BYTES // 8}Q", padded):
        for index, lane in enumerate(block):
            lanes[index] ^= lane
        lanes = _permuted(lanes)
    return struct.pack("<4Q", *lanes[:4])


def _permuted(lanes: list[int]) -> list[int]:
    register = 1
    for _ in range(_ROUNDS):
        # Theta adds the parities of two neighbouring columns to each lane.
        parities = [lanes[x] ^ lanes[x + 5] ^ lanes[x + 10] ^ lanes[x + 15] ^ lanes[x + 20] for x in range(5)]
        lanes = [lane ^ parities[(i - 1) % 5] ^ _rotated(parities[(i + 1) % 5], 1) for i, lane in enumerate(lanes)]

        # Rho and pi rotate every lane but the first, and move it one step along a cycle.
        moved, x, y = list(lanes), 1, 0
        for step in range(24):
            lane = _rotated(lanes[x + 5 * y], (step + 1) * (step + 2) // 2 % 64)
            x, y = y, (2 * x + 3 * y) % 5
            moved[x + 5 * y] = lane

        # Chi mixes each row.
        rows = [moved[start : start + 5] for start in range(0, 25, 5)]
        lanes = [row[x] ^ (~row[(x + 1) % 5] & row[(x + 2) % 5]) for row in rows for x in range(5)]

        # Iota adds the round's constant, whose seven bits come from a shift register.
        for bit in range(7):
            lanes[0] ^= (register & 1) << (2**bit - 1)
            register = (register << 1) ^ (0x171 if register & 0x80 else 0)
    return lanes


def _rotated(lane: int, bits: int) -> int:
    return (lane << bits | lane >> (64 - bits)) & _LANE_MASK
