# pragma version 0.4.3
"""
@title Byte order
@notice The EVM reads numbers with the most significant byte first. Ed25519, BLAKE2b and Novation
        write them with the least significant byte first.
"""


@internal
@pure
def reversed(number: uint256, size: uint256) -> uint256:
    """
    @notice The lowest `size` bytes of `number` in the opposite order: reversed(0x0102, 3) is 0x020100.
    """
    rest: uint256 = number
    result: uint256 = 0
    for _: uint256 in range(size, bound=32):
        result = (result << 8) | (rest & 255)
        rest = rest >> 8
    return result


@internal
@pure
def little(field: Bytes[32]) -> uint256:
    """
    @notice The unsigned number that `field` holds with its least significant byte first.
    """
    return self.reversed(convert(field, uint256), len(field))
