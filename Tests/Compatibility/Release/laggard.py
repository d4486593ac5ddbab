"""What happens on the network `lagging`: node2 gets no batches, so its headers pass over state roots (PROOF-1)."""

import struct
from typing import Any

from committee import create, send
from network import say, sized, wait
from recording import Recording
from relay import kind_of

RECENT_ROOTS = 73
PROPOSALS = [(1, 1), (1, 10)]
LATE_SHARE = (10,)
BATCHES = [(2, 0), (2, 5), (7,)]


def starve(_: str, receiver: str, message: bytes) -> list[bytes]:
    return [] if receiver == "node2" and kind_of(message) in BATCHES else [message]


def starve_and_lose_shares(sender: str, receiver: str, message: bytes) -> list[bytes]:
    """No block gets a certificate. A state vote's signature does not cover the share that follows its root."""
    if kind_of(message) == (1, 2) and message[2] in (3, 4):
        return [message[:84] + sized(b"") + message[-66:]]
    return [] if kind_of(message) == LATE_SHARE else starve(sender, receiver, message)


class Halt:
    """Starves node2, and lets no block follow the first one whose header does not name its parent's root."""

    def __init__(self) -> None:
        self.height = 0

    def __call__(self, sender: str, receiver: str, message: bytes) -> list[bytes]:
        if kind_of(message) in PROPOSALS:
            height, executed = struct.unpack_from("<16xQ72xQ", message, 2)
            if not self.height and executed < height - 1:
                self.height = height
            if 0 < self.height < height:
                return []
        return starve(sender, receiver, message)


def transfer(net: Recording) -> bytes:
    return net.keys["maker"].transfer(net.chain, net.keys["alice"])


def catch_up(net: Recording) -> None:
    net.relays.filter = None
    height = net.nodes["node2"].height_above(net.nodes["node0"].height())
    wait("a new certificate", lambda: net.nodes["node0"].status()["certifiedHeight"] > height)


def prove_a_receipt_later(net: Recording) -> None:
    """Its block has no certificate, and its root is in no header."""
    say("a receipt under a later certificate")
    create(net, keys={"epochBlocks": 10_000})
    node = net.nodes["node0"]

    def attempt() -> Any:
        net.relays.filter = starve_and_lose_shares
        sent = [node.submit(transfer(net))[1].get("transaction") for _ in range(6)]
        catch_up(net)
        proofs = {one: net.ask("query", "transaction", one, "--proof")["proof"] for one in sent if one}
        return [one for one, proof in proofs.items() if proof.get("earlierReceipt", {}).get("roots")]

    net.save_proofs({"earlier-receipt": ["query", "transaction", wait("such a receipt", attempt)[0], "--proof"]})


def end_with_recent_roots(net: Recording) -> None:
    say("a last state with recent roots")
    node = net.nodes["node0"]

    def attempt() -> bool:
        catch_up(net)
        halt = net.relays.filter = Halt()
        wait("a header that lags", lambda: send(node, transfer(net)) and halt.height)
        node.root(halt.height)
        return net.has_record(RECENT_ROOTS, b"\0")

    wait("the record", attempt)
    net.stop(*net.processes)
