# pragma version 0.4.3
"""
@title Proofs of withdrawals and successions
@notice Checks that a Novation network has authorised a withdrawal, or has named its next group key.
        README.md lists the formats. This module keeps no state, and does not ask what Ethereum's time is.
"""

import blake2b
import ed25519
import endian

# A network is named by its chain ID, and its validators sign together under one Ed25519 group key.
struct Network:
    chain_id: bytes32
    group_key: bytes32

# The signature covers a block's header and the root of the state after that block. The path leads
# from that root to the record of withdrawal `number`, and lists the highest sibling first.
struct Proof:
    header: Bytes[HEADER_BYTES_MAX]
    state_root: bytes32
    signature: bytes32[2]
    number: uint64
    record: Bytes[RECORD_BYTES]
    path: DynArray[bytes32, PATH_LENGTH_MAX]

# The same for the record in which the state names the group key that follows `old_key`. Its block's time
# does not matter, so the header's first bytes and its hash stand for the header.
struct Succession:
    old_key: bytes32
    new_key: bytes32
    generation: uint32
    block_position: bytes24
    header_hash: bytes32
    state_root: bytes32
    signature: bytes32[2]
    path: DynArray[bytes32, PATH_LENGTH_MAX]

struct Withdrawal:
    id: bytes32
    account: bytes32
    amount: uint256
    payee: address
    source: uint256
    # The last second of Unix time in which it may be paid.
    payable_until: uint256

# A header has 275 bytes today. Later versions of the protocol may append to it.
HEADER_BYTES_MAX: constant(uint256) = 512
PATH_LENGTH_MAX: constant(uint256) = 256

# Offsets in a header. It begins with the block's epoch, view and height, of 8 bytes each.
POSITION_BYTES: constant(uint256) = 24
TIME_AT: constant(uint256) = 136
EXTENSION_AT: constant(uint256) = 208
VERSION_AT: constant(uint256) = 209

# Offsets in a record whose destination is an Ethereum address: "0x" and 40 hexadecimal digits.
RECORD_BYTES: constant(uint256) = 119
AMOUNT_AT: constant(uint256) = 32
DESTINATION_LENGTH_AT: constant(uint256) = 40
DESTINATION_AT: constant(uint256) = 44
DESTINATION_BYTES: constant(uint256) = 42
SOURCE_AT: constant(uint256) = 94
REQUESTED_AT: constant(uint256) = 95
PAYABLE_FROM_AT: constant(uint256) = 103
PAYABLE_UNTIL_AT: constant(uint256) = 111

WITHDRAWALS_TABLE: constant(bytes1) = 0x08
NEXT_KEYS_TABLE: constant(bytes1) = 0xa5
LEAF_TAG: constant(bytes1) = 0x10
BRANCH_TAG: constant(bytes1) = 0x11
NANOSECONDS_PER_SECOND: constant(uint256) = 10**9


@internal
@pure
def read(number: uint64, record: Bytes[RECORD_BYTES]) -> Withdrawal:
    """
    @notice The terms that a record states. They mean nothing until `verify` has accepted its proof.
    @dev The ID covers the number and all of the record but its payment period. A network that resumes
         after a halt gives its open withdrawals new periods, and they must not be paid again.
    """
    assert len(record) == RECORD_BYTES, "bad destination"
    assert endian.little(slice(record, DESTINATION_LENGTH_AT, 4)) == DESTINATION_BYTES, "bad destination"
    return Withdrawal(
        id=keccak256(concat(self._key(number), slice(record, 0, PAYABLE_FROM_AT))),
        account=extract32(record, 0),
        amount=endian.little(slice(record, AMOUNT_AT, 8)),
        payee=self._address(slice(record, DESTINATION_AT, DESTINATION_BYTES)),
        source=endian.little(slice(record, SOURCE_AT, 1)),
        payable_until=endian.little(slice(record, PAYABLE_UNTIL_AT, 8)) // NANOSECONDS_PER_SECOND,
    )


@internal
@view
def verify(network: Network, proof: Proof):
    """
    @notice Reverts unless the network signed a state in which the withdrawal can no longer be cancelled.
    """
    self._require_authorised(proof.header, proof.record)
    position: bytes32 = blake2b.digest(concat(WITHDRAWALS_TABLE, self._key(proof.number)))
    assert self._root(position, proof.record, proof.path) == proof.state_root, "bad path"
    block_position: bytes24 = convert(slice(proof.header, 0, POSITION_BYTES), bytes24)
    header_hash: bytes32 = self._header_hash(network.chain_id, proof.header)
    self._require_signed(network, block_position, header_hash, proof.state_root, proof.signature)


@internal
@view
def verify_succession(network: Network, succession: Succession):
    """
    @notice Reverts unless the network signed a state in which `new_key` follows its group key.
    """
    assert succession.old_key == network.group_key, "another key"
    position: bytes32 = blake2b.digest(concat(NEXT_KEYS_TABLE, succession.old_key))
    record: Bytes[36] = concat(succession.new_key, self._four_bytes(convert(succession.generation, uint256)))
    assert self._root(position, record, succession.path) == succession.state_root, "bad path"
    self._require_signed(
        network, succession.block_position, succession.header_hash, succession.state_root, succession.signature
    )


@internal
@pure
def _require_authorised(header: Bytes[HEADER_BYTES_MAX], record: Bytes[RECORD_BYTES]):
    """
    @notice A withdrawal may be delayed, and its owner can cancel it until its payment period begins.
    """
    payable_from: uint256 = endian.little(slice(record, PAYABLE_FROM_AT, 8))
    assert endian.little(slice(header, TIME_AT, 8)) >= payable_from, "not authorised"
    # A header that states a version below 3 can be ahead of the time that decides on cancellations.
    if payable_from != endian.little(slice(record, REQUESTED_AT, 8)):
        assert slice(header, EXTENSION_AT, 1) == x"01", "unsuitable header"
        assert endian.little(slice(header, VERSION_AT, 4)) >= 3, "unsuitable header"


@internal
@view
def _root(position: bytes32, record: Bytes[RECORD_BYTES], path: DynArray[bytes32, PATH_LENGTH_MAX]) -> bytes32:
    """
    @notice The root of a tree that has this record. The bits of its position, from the highest, say
            at each depth whether the way from the root goes left (0) or right (1).
    """
    node: bytes32 = blake2b.digest_of_pair(LEAF_TAG, position, blake2b.digest(record))
    for step: uint256 in range(len(path), bound=PATH_LENGTH_MAX):
        depth: uint256 = len(path) - 1 - step
        if (convert(position, uint256) >> (255 - depth)) & 1 == 1:
            node = blake2b.digest_of_pair(BRANCH_TAG, path[depth], node)
        else:
            node = blake2b.digest_of_pair(BRANCH_TAG, node, path[depth])
    return node


@internal
@view
def _header_hash(chain_id: bytes32, header: Bytes[HEADER_BYTES_MAX]) -> bytes32:
    """
    @dev Each hash begins with a name after its length, and each part follows its own length.
    """
    return blake2b.digest(
        concat(x"12", b"novation/header/v1", self._four_bytes(32), chain_id, self._four_bytes(len(header)), header)
    )


@internal
@view
def _require_signed(
    network: Network, block_position: bytes24, header_hash: bytes32, state_root: bytes32, signature: bytes32[2]
):
    statement: Bytes[120] = concat(network.chain_id, block_position, header_hash, state_root)
    message: bytes32 = blake2b.digest(concat(x"13", b"novation/final64/v1", self._four_bytes(120), statement))
    assert ed25519.verify(network.group_key, abi_encode(message), signature), "bad signature"


@internal
@pure
def _four_bytes(number: uint256) -> bytes4:
    return convert(convert(endian.reversed(number, 4), uint32), bytes4)


@internal
@pure
def _key(number: uint64) -> bytes8:
    return convert(convert(endian.reversed(convert(number, uint256), 8), uint64), bytes8)


@internal
@pure
def _address(text: Bytes[DESTINATION_BYTES]) -> address:
    """
    @dev Letters may have either case. Their checksum (EIP-55) is for the trader's client to check,
         before it signs the withdrawal.
    """
    assert slice(text, 0, 2) == b"0x", "bad destination"
    number: uint256 = 0
    for half: uint256 in [convert(slice(text, 2, 20), uint256), convert(slice(text, 22, 20), uint256)]:
        # The first of its 20 characters goes to the top of the word.
        rest: uint256 = half << 96
        for _: uint256 in range(20):
            character: uint256 = rest >> 248
            rest = rest << 8
            if 48 <= character and character <= 57:  # "0" to "9"
                number = (number << 4) | (character - 48)
            else:
                lower_case: uint256 = character | 32
                assert 97 <= lower_case and lower_case <= 102, "bad destination"  # "a" to "f"
                number = (number << 4) | (lower_case - 87)
    return convert(number, address)
