# pragma version 0.4.3
"""
@title BLAKE2b-256
@notice BLAKE2b of RFC 7693, without a key and with 32 bytes of output. Novation uses it for all its
        hashes. The precompile of EIP-152 does the compression, and this module feeds it.
"""

import endian

MESSAGE_BYTES_MAX: constant(uint256) = 640
BLOCKS_MAX: constant(uint256) = 5
COMPRESS: constant(address) = 0x0000000000000000000000000000000000000009
TWELVE_ROUNDS: constant(bytes4) = 0x0000000c
ZEROS: constant(bytes32) = empty(bytes32)
# The flag of a message's last block, and the count of bytes in the form that `digest` computes.
LAST: constant(bytes1) = 0x01
COUNTER_OF_65: constant(bytes16) = 0x41000000000000000000000000000000

# The eight words of the RFC's section 2.6, each little-endian. The first has been xored with the
# parameters 0x01010020: sequential mode, no key, and 32 bytes of output (section 3.3).
INITIAL_LOW: constant(bytes32) = 0x28c9bdf267e6096a3ba7ca8485ae67bb2bf894fe72f36e3cf1361d5f3af54fa5
INITIAL_HIGH: constant(bytes32) = 0xd182e6ad7f520e511f6c3e2b8c68059b6bbd41fbabd9831f79217e1319cde05b


@internal
@view
def digest(message: Bytes[MESSAGE_BYTES_MAX]) -> bytes32:
    padded: Bytes[MESSAGE_BYTES_MAX + 128] = concat(message, ZEROS, ZEROS, ZEROS, ZEROS)
    state: Bytes[64] = concat(INITIAL_LOW, INITIAL_HIGH)
    for index: uint256 in range(BLOCKS_MAX):
        hashed: uint256 = min(len(message), 128 * (index + 1))
        is_last: bool = hashed == len(message)
        # The count of bytes so far is a little-endian number of 16 bytes, of which two are in use.
        counter: bytes16 = convert(convert(endian.reversed(hashed, 2) << 112, uint128), bytes16)
        flag: bytes1 = LAST if is_last else 0x00
        arguments: Bytes[213] = concat(TWELVE_ROUNDS, state, slice(padded, 128 * index, 128), counter, flag)
        state = raw_call(COMPRESS, arguments, max_outsize=64, is_static_call=True)
        if is_last:
            break
    # This reverts if a chain lacks the precompile, whose answer is then empty.
    return extract32(state, 0)


@internal
@view
def digest_of_pair(tag: bytes1, left: bytes32, right: bytes32) -> bytes32:
    """
    @notice The `digest` of these 65 bytes, for half of its gas. A path has one in each step.
    """
    arguments: Bytes[213] = concat(
        TWELVE_ROUNDS, INITIAL_LOW, INITIAL_HIGH, tag, left, right, ZEROS, empty(bytes31), COUNTER_OF_65, LAST
    )
    return extract32(raw_call(COMPRESS, arguments, max_outsize=32, is_static_call=True), 0)
