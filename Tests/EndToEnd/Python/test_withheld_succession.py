"""SHARD-13 on real processes: a shard believes a retired key of its anchor, and the attester does not."""

import json
import os
import signal
import struct
import unittest
from dataclasses import dataclass
from pathlib import Path

import httpx
from local_network import PATIENCE, Devnet, execute, require_optimised, until
from novation import Action, Client, Key, Trader
from novation._wire import counted, sized
from past_validators import PastValidators, Signer

# The totals, the price bulletin and the price history.
PRICES = counted([bytes([table]) + sized(b"\0") for table in (1, 103, 105)])


@dataclass
class Delivery(Action):
    body: bytes

    def _encode(self, names: object) -> bytes:
        return bytes([218]) + sized(self.body)


class WithheldSuccessionTests(unittest.TestCase):
    def setUp(self) -> None:
        require_optimised()
        self.net = Devnet("--validators", "1", "--shards", "1", "--segment-period", "1s", "--halt-period", "1h")
        self.addCleanup(self.net.stop)
        self.folder = self.net.folder / "d/shard0"
        home = Path(self.net.socket).parent
        self.retired = PastValidators(self.net.chain, [home]).group
        until(lambda: self.checkpoint("posted"), "a checkpoint")
        os.kill(int((self.folder / "relayer/pid").read_text()), signal.SIGKILL)
        self.ask("validator", "propose", "group-key", "--key", home / "identity.key")
        until(lambda: json.loads(self.ask("status", "--json"))["groupKey"] != self.net.group_key, "the new key")
        signed = self.checkpoint("signed")
        until(lambda: self.checkpoint("posted") > signed, "a true checkpoint under the retired key")

    def ask(self, *arguments: str | Path) -> str:
        return self.net.command(*arguments, "--socket", self.net.socket)

    def checkpoint(self, phase: str) -> int:
        return int(json.loads(self.ask("shard", "status", "--json"))["shards"][0][phase])

    def expect_refusal(self, delivery: bytes, cause: str) -> None:
        with Client(str(self.folder / "node0/novation.sock"), timeout=PATIENCE) as shard:
            execute(Trader(shard, Key.load(self.net.key_file("relayer"))), Delivery(delivery))
        log = self.folder / "attester0/log"
        until(lambda: f"is refused: the shard has taken {cause}" in log.read_text(), "the attester's refusal")
        posted = self.checkpoint("posted")
        until(lambda: self.checkpoint("signed") > posted + 3, "further checkpoints")
        self.assertEqual(self.checkpoint("posted"), posted)

    def test_a_false_successor_is_not_attested(self) -> None:
        self.expect_refusal(b"\x03" + bytes.fromhex(self.retired.succession(Signer(self.net.chain))), "a group key")

    def test_a_false_block_is_not_attested(self) -> None:
        with httpx.Client(transport=httpx.HTTPTransport(uds=self.net.socket), timeout=PATIENCE) as anchor:
            headers = {"Content-Type": "application/octet-stream"}
            records = anchor.post("http://node/v1/records?proof=true", content=PRICES, headers=headers).content
        # The epoch, the view and the height, then the header's hash, the state root and the signature.
        statement = records[:24] + bytes(32) + records[56:88]
        (height,) = struct.unpack("<Q", statement[16:24])
        self.expect_refusal(b"\0" + self.retired.signed(statement) + records[152:], f"a block {height}")
