"""Puts a transaction into a stopped validator's lane, which no API does for one that it refuses.

The validator finds the batch in its journal (Sources/System/Storage/JournalFormat.swift) and sends it as its own when
it starts. That is all that a faulty validator would have to do.
"""

import struct
from pathlib import Path

from network import Failure, Key, batch_hash, digest, sized

SECTOR, HEAD, PAYLOAD = 512, 16, 479
LANE_BATCH, LANE_FLOOR = b"\x02\x00", b"\x02\x01"


def read(image: bytes) -> tuple[list[bytes], int, int]:
    """The records of a journal that was closed in order, where it ends, and the number of its last group."""
    records, offset, sequence = [], SECTOR, 0
    while offset < len(image) and image[offset + SECTOR - 1] != 0:
        sequence, _, sectors = struct.unpack_from("<QII", image, offset)
        starts = range(offset + HEAD, offset + sectors * SECTOR, SECTOR)
        body = b"".join(image[start : start + PAYLOAD] for start in starts)
        place = 4
        for _ in range(int.from_bytes(body[:4], "little")):
            end = place + 4 + int.from_bytes(body[place : place + 4], "little")
            records.append(body[place + 4 : end])
            place = end
        offset += sectors * SECTOR
    return records, offset, sequence


def lane_tip(records: list[bytes], chain: bytes, lane: int) -> tuple[int, bytes]:
    """Sequence and hash of the lane's newest batch, or of its floor in a journal that was just rewritten."""
    batches = [record[2:] for record in records if record.startswith(LANE_BATCH + struct.pack("<H", lane))]
    if batches:
        return int.from_bytes(batches[-1][2:10], "little"), batch_hash(chain, batches[-1])
    floor = next((record for record in records if record.startswith(LANE_FLOOR)), b"")
    for number, sequence, tip, _ in struct.iter_unpack("<HQ32s?", floor[6:]):
        if number == lane:
            return sequence, tip
    raise Failure(f"the journal holds nothing of lane {lane}")


def append_to_lane(path: Path, chain: bytes, owner: Key, lane: int, transaction: bytes) -> None:
    """For a validator of the first committee, whose batches are signed for the chain id itself."""
    image = bytearray(path.read_bytes())
    records, offset, sequence = read(bytes(image))
    tip, previous = lane_tip(records, chain, lane)
    body = struct.pack("<I", 1) + sized(LANE_BATCH + owner.batch(chain, lane, tip + 1, previous, transaction))
    if len(body) > PAYLOAD:
        raise Failure(f"the batch has {len(body)} bytes, but one journal sector holds {PAYLOAD}")
    sector = struct.pack("<QII", sequence + 1, 0, 1) + body.ljust(PAYLOAD, b"\0")
    checksum = digest(digest(bytes(image[8:48])), struct.pack("<Q", offset), sector)[:16]
    if offset == len(image):
        image += bytes(1 << 20)
    image[offset : offset + SECTOR] = sector + checksum + b"\xa5"
    path.write_bytes(image)
