"""Two name servers on loopback, for tests that run in a network namespace of their own.

127.0.0.1 answers from FOLDER/zone.json, which maps a name to an IPv4 address or to "silent" and may change at any time.
127.0.0.2 never answers. The name of each A query that 127.0.0.1 receives is appended to FOLDER/queries.

Usage: name_server.py FOLDER [ADDRESS]

ADDRESS takes the place of 127.0.0.1. The namespace must have it.
"""

import json
import socket
import struct
import sys
from pathlib import Path

HEADER_BYTES: int = 12
TYPE_A: int = 1
NO_ERROR: int = 0x8180
NO_SUCH_NAME: int = 0x8183


def parse_question(query: bytes) -> tuple[str, int, bytes]:
    """Return the name, the record type and the bytes of the question (RFC 1035, section 4.1.2)."""
    labels: list[str] = []
    offset: int = HEADER_BYTES
    while length := query[offset]:
        labels.append(query[offset + 1 : offset + 1 + length].decode())
        offset += 1 + length
    record_type: int = int.from_bytes(query[offset + 1 : offset + 3], "big")
    return ".".join(labels), record_type, query[HEADER_BYTES : offset + 5]


def answer(query: bytes, folder: Path) -> bytes | None:
    """Return the response to a query, or None for a silent name."""
    name, record_type, question = parse_question(query)
    if record_type == TYPE_A:
        with (folder / "queries").open("a") as queries:
            print(name, file=queries)
    address: str | None = json.loads((folder / "zone.json").read_text()).get(name)
    if address == "silent":
        return None
    record: bytes = b""
    if address is not None and record_type == TYPE_A:
        record = struct.pack("!HHHIH", 0xC000 | HEADER_BYTES, TYPE_A, 1, 0, 4) + socket.inet_aton(address)
    flags: int = NO_SUCH_NAME if address is None else NO_ERROR
    return query[:2] + struct.pack("!5H", flags, 1, 1 if record else 0, 0, 0) + question + record


def main() -> None:
    """Serve until the process is killed."""
    folder: Path = Path(sys.argv[1])
    with socket.socket(type=socket.SOCK_DGRAM) as live, socket.socket(type=socket.SOCK_DGRAM) as dead:
        live.bind((sys.argv[2] if len(sys.argv) > 2 else "127.0.0.1", 53))
        dead.bind(("127.0.0.2", 53))
        (folder / "queries").touch()
        while True:
            query, client = live.recvfrom(512)
            if response := answer(query, folder):
                live.sendto(response, client)


if __name__ == "__main__":
    main()
