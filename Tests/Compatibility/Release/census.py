"""What a recording holds, so that an incomplete one is never frozen.

The lists are those of protocol version 6. `FrozenBytesTests` checks the same against the code's own registries.
"""

import re
import struct

from network import Node, digest, require
from relay import Relays

ACTIONS = {*range(26), 27, 28, 30, 31, 34, 35, 36, 40, 41, *range(210, 221), 225, 230, 231}
TABLES = {*range(1, 129), *range(131, 135)}
MESSAGES: set[tuple[int, ...]] = {
    *[(1, kind) for kind in range(1, 11)],
    *[(1, 11, kind) for kind in range(1, 6)],
    *[(2, kind) for kind in range(9)],
    *[(16, kind) for kind in range(5)],
    *[(20, kind) for kind in range(1, 4)],
    *[(kind,) for kind in [*range(3, 16), 17, 18, 19, 24, 26, 27, 28, 29, 30, 31, 40]],
}


class Census:
    def __init__(self) -> None:
        self.actions: set[int] = set()
        self.tables: set[int] = set()
        self.messages: dict[tuple[int, ...], list[bytes]] = {}
        self.greetings: set[bytes] = set()

    def count_tables(self, state: bytes, records: int) -> None:
        """Of an exported state. Its records follow their count, and begin with the one of table 1."""
        place = state.index(struct.pack("<IBIB", records, 1, 1, 0)) + 4
        for _ in range(records):
            self.tables.add(state[place])
            place += 1
            for _ in ["key", "value"]:
                place += 4 + int.from_bytes(state[place : place + 4], "little")

    def count_actions(self, node: Node, chain: bytes) -> None:
        """The first action of each transaction that was executed."""
        for height in range(1, node.height() + 1):
            block = node.request(f"/v1/blocks?from={height}&limit=1")[1]
            for found in re.finditer(re.escape(b"\x01" + chain), block):
                start = found.start()
                transaction = block[start : start + int.from_bytes(block[start - 4 : start], "little")]
                # The flag of the client id, which is followed by the mode and the count of actions.
                tag = transaction[127:128] if transaction[113:114] == b"\x01" else transaction[119:120]
                if tag and tag[0] not in self.actions and node.receipt(digest(transaction).hex()).status == "final":
                    self.actions.add(tag[0])

    def take_messages(self, relays: Relays) -> None:
        self._keep_samples(dict(relays.samples))
        self.greetings |= relays.greetings

    def merge(self, other: "Census") -> None:
        self.actions |= other.actions
        self.tables |= other.tables
        self.greetings |= other.greetings
        self._keep_samples(other.messages)

    def _keep_samples(self, messages: dict[tuple[int, ...], list[bytes]]) -> None:
        """Of each kind, the samples of the network that has the most."""
        for kind, samples in messages.items():
            if len(samples) > len(self.messages.get(kind, [])):
                self.messages[kind] = list(samples)

    def message_document(self) -> dict[str, list[str]]:
        return {
            "greetings": sorted(map(bytes.hex, self.greetings)),
            "messages": [message.hex() for _, samples in sorted(self.messages.items()) for message in samples],
        }

    def require_all(self) -> None:
        kinds = {kind[:1] if kind[0] == 12 else kind for kind in self.messages}
        missing = sorted(ACTIONS - self.actions), sorted(TABLES - self.tables), sorted(MESSAGES - kinds)
        require(not any(missing), "the recording lacks the actions {}, tables {} and messages {}".format(*missing))
