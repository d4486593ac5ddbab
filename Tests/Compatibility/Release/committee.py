"""What happens on `upgraded`, `migrated`, `replaced`, `refused`, `jailed` and `committee`.

They have upgrades, validator changes, elections, lost shares and sealed orders.
"""

import re
import struct
import time

from network import Node, digest, require, say, sized, wait
from recording import PROTOCOL_VERSION, Recording
from relay import kind_of
from scenarios import FOUNDERS, FUTURE, NEAR, decide, last_change, listing, sync_state

JAIL_PERIODS, CEREMONY_MESSAGES, BUNDLES, HELD, REFUSALS, SILENCE = 49, 72, 75, 76, 133, 134
COIN = b"\x02"
# The key of a table that has one record.
SYSTEM_KEY = b"\0"
# The end of a lane entry's length, the tag of a share bundle, and a height.
BUNDLE = re.compile(rb"\x00\x00\xf2..\x00{6}", re.DOTALL)


def create(net: Recording, heartbeat: str = "100ms", **terms: object) -> None:
    for name in FOUNDERS:
        net.add_node(name)
        net.nodes[name].configure(heartbeat=heartbeat)
    net.prices, net.expiries = {"BTC": 100_000}, ["2026-06-26T08:00:00Z"]
    funds = {net.account(name): 1_000_000 for name in ["alice", "maker", "node0"]}
    net.create(FOUNDERS, funds, "2026-03-27T00:00:00Z", 1, instruments=listing(FUTURE, NEAR), **terms)
    net.start(*FOUNDERS)
    net.move(BTC=100_000)
    wait("a certificate", lambda: net.nodes["node0"].get("/v1/certificates/latest"))


def upgrade(net: Recording) -> None:
    """Without prices a surface of version 1 stays. With a validator down, the coin's first ceremony has to wait."""
    say("an upgrade from version 1")
    create(net, protocolVersion=1, risk={"surfaceMovePpm": 150000})
    net.trade("alice", "maker", NEAR, "1", 12_000)
    net.prices.clear()
    decide(net, "upgrade", 2, "--from", net.nodes["node0"].height() + 100)
    net.stop("node3")
    net.hurry_until("the ceremony of the coin", lambda: net.has_record(CEREMONY_MESSAGES, COIN + bytes(4)))
    net.nodes["node0"].root(net.nodes["node0"].height())
    net.stop(*net.processes)


def migrate(net: Recording) -> None:
    """The ledgers have single blocks and then runs, and the margin notices of the upgrades have not ended."""
    say("every upgrade from version 2")
    create(net, protocolVersion=2)
    node = net.nodes["node0"]
    for version in range(3, PROTOCOL_VERSION + 1):
        net.trade("alice", "maker", NEAR, "1", 12_000)
        activation = node.height() + 100
        decide(net, "upgrade", version, "--from", activation)
        node.root(activation + 10)
        require(node.status()["protocolVersion"] == version, f"version {version} did not begin in block {activation}")
    require(node.status().get("marginNoticeEnd"), "no margin notice is running")
    node.root(net.trade("alice", "maker", NEAR, "1", 12_000)["height"] + 70)
    net.stop(*net.processes)


def replace_validators(net: Recording) -> None:
    """node4 takes the seat of the stopped node3, and node2 moves to the key and the address of node5 (CHANGE-1)."""
    say("a replacement, and a rotation that moves an address")
    create(net)
    node = net.nodes["node0"]
    for name in ["node4", "node5"]:
        net.add_node(name)
        net.start(name)

    def wait_for_seat(name: str) -> None:
        def is_seated() -> bool:
            return any(one["publicKey"] == net.account(name) for one in node.get("/v1/validators")["validators"])

        wait(f"the seat of {name}", is_seated, 120, 0.2)

    net.stop("node3")
    decide(net, "replace", "node3", "node4", net.account("node4"), net.addresses["node4"])
    wait_for_seat("node4")
    net.command("node2", "validator", "rotate-key", net.account("node5"), "--address", net.addresses["node5"])
    number = last_change(net)
    for name in ["node0", "node1"]:
        net.command(name, "validator", "approve", number)
    wait_for_seat("node5")
    node.root(net.trade("alice", "maker", NEAR, "1", 12_000)["height"])
    net.stop(*net.processes)


def refuse_a_seat(net: Recording) -> None:
    """Stops while an observer refuses the seat (CHANGE-9) of node3, which is silent since the vote (CHANGE-11)."""
    say("a refused seat, and a silent validator")
    create(net)
    node = net.nodes["node0"]
    net.add_node("observer0", "observer")
    net.start("observer0")
    net.nodes["observer0"].height_above(node.height())
    net.stop("node3")
    decide(net, "replace", "node3", "node4", net.account("observer0"), net.addresses["observer0"])
    wait("the refusal", lambda: net.has_record(REFUSALS, SYSTEM_KEY) and net.has_record(SILENCE, SYSTEM_KEY), 120)
    node.root(node.height())
    net.stop(*net.processes)


def jail_for_outliers(net: Recording) -> None:
    """J7 needs 300 rounds of one second."""
    say("five minutes of outlier prices")
    net.outliers["node3"] = {"BTC": 150_000}
    create(net, heartbeat="2s", keys={"epochBlocks": 10_000})
    wait("the jail term", lambda: net.has_record(JAIL_PERIODS, net.keys["node3"].public), 3_000, 1)
    net.nodes["node0"].root(net.nodes["node0"].height())
    net.stop(*net.processes)


def open_network(net: Recording) -> None:
    create(net, sealing={}, parameters={"epochSeconds": 0})
    net.add_node("observer0", "observer")
    wait("the coin", lambda: all(net.nodes[name].status()["fallback"]["available"] for name in FOUNDERS))


def send(node: Node, transaction: bytes) -> int:
    """Does not wait for a block."""
    return node.request("/v1/transactions?wait=accepted", transaction, "application/octet-stream")[0]


def elect_leaders(net: Recording) -> None:
    """No scheduled leader's proposal arrives, and at first node2 also misses the candidates."""
    say("elections")

    def delay(_: str, receiver: str, message: bytes) -> list[bytes]:
        is_missed = kind_of(message) == (1, 10) and receiver == "node2" and not net.relays.samples[1, 11, 5]
        return [] if is_missed or kind_of(message) == (1, 1) else [message]

    with net.filtered(delay):
        wait("a missing candidate", lambda: net.relays.samples[1, 11, 5])
        wait("elected blocks", lambda: net.nodes["node0"].status()["fallback"]["finalised"] >= 3)
    wait("the end of the fallback", lambda: not net.nodes["node0"].status()["fallback"]["active"])


def finalise_through_a_descendant(net: Recording) -> bytes:
    """Five of seven validators have no fast path, so without Finalize votes their blocks are only notarised.

    Gives the answer for a run of such blocks that is longer than one message.
    """
    say("blocks without a certificate of their own")
    names = [f"node{number}" for number in range(7)]
    for name in names:
        net.add_node(name)
        net.nodes[name].configure(heartbeat="100ms")
    net.create(names, {net.account("maker"): 1_000}, "2026-03-27T00:00:00Z", 1, keys={"epochBlocks": 0})
    net.start(*names[:5])
    node = net.nodes["node0"]
    node.height_above(3)
    last_view = node.status()["view"] + 130

    def lose_votes(_: str, __: str, message: bytes) -> list[bytes]:
        is_state_vote = kind_of(message) == (1, 2) and message[2] in (3, 4)
        return [] if is_state_vote and int.from_bytes(message[11:19], "little") <= last_view else [message]

    with net.filtered(lose_votes):
        time.sleep(1)
        first = node.height()
        node.root(node.height_above(first + 70))
    net.relays.inject("node1", "node0", struct.pack("<BQ", 6, first + 3))
    return wait("blocks that a descendant proves", lambda: net.relays.samples[26,], 10)[0]


def lose_shares(net: Recording, *names: str) -> None:
    net.stop(*names)
    for name in names:
        (net.nodes[name].home / "shares").unlink()
    net.start(*names)


def repair_a_share(net: Recording) -> None:
    say("share repair")

    def repaired() -> bool:
        lose_shares(net, "node3")
        time.sleep(3)
        return bool(net.relays.samples[20, 3])

    # A resharing may come first.
    wait("a repair", repaired)


def replace_the_group_key(net: Recording) -> None:
    """Keeps a light client's pin from before and after, and has an observer told of the succession."""
    say("a replaced group key")
    node, pin = net.nodes["node0"], net.folder / "pin.json"
    decide(net, "parameter", "rekeySeconds", 1)
    old_proof = net.save("old-certificate.json", net.ask("query", "certificate", "latest"))
    net.program.run("verify", old_proof, "--trust", pin, "--successions", save_keys(net), *net.trust())
    (net.folder / "old-pin.json").write_bytes(pin.read_bytes())
    lose_shares(net, "node2", "node3")

    def replaced() -> bool:
        successions = node.get("/v1/keys?consistency=local").get("successions")
        return bool(successions and node.status()["certifiedHeight"] > successions[0]["activatedAt"])

    net.hurry_until("the new group key", replaced)
    net.save_proofs({"certificate": ["query", "certificate", "latest"]})
    net.program.run("verify", net.folder / "proofs/certificate.json", "--trust", pin, "--successions", save_keys(net))
    sync_state(net, "observer0", FOUNDERS)
    net.stop("observer0")


def prune_the_old_key(net: Recording) -> None:
    """node1 drops the blocks that the replaced key certified, and so keeps a note of their last one (LINK-12)."""
    say("a pruned ledger")
    node = net.nodes["node1"]
    activation = node.get("/v1/keys")["successions"][0]["activatedAt"]
    node.root(activation + 110)
    net.stop("node1")
    node.configure(history="pruned")
    first = net.program.ask("prune", "--config", node.config, "--keep-blocks", 100)["firstHeight"]
    require(first > activation, f"node1 still has block {first}")
    net.start("node1")
    wait("node1 to be ready", lambda: node.request("/readyz")[0] == 200)


def save_keys(net: Recording) -> object:
    return net.save("keys.json", net.ask("query", "keys"))


def lock_a_batch(net: Recording) -> None:
    """From here on only node0's share bundle gets through, so the batch stays closed and transactions are held."""
    say("a locked batch of sealed orders")
    node = net.nodes["node0"]
    wait("the sealing key", lambda: node.get("/v1/sealing").get("key"))
    net.relays.filter = lambda sender, _, m: [] if sender != "node0" and m[0] == 2 and BUNDLE.search(m) else [m]
    terms = ["--side", "buy", "--instrument", FUTURE, "--quantity", "0.1", "--price", 99_000]
    net.facts["envelope"] = net.command("alice", "order", "place", "--sealed", "--queued", *terms)["transaction"]
    wait("node0's bundle", lambda: net.has_record(BUNDLES, net.keys["node0"].public))
    transfer = net.keys["maker"].transfer(net.chain, net.keys["alice"])
    require(send(node, transfer) == 202, "the transfer was refused")
    net.facts["held"] = digest(transfer).hex()
    node.root(node.height_above(node.height() + 3))


def split_a_checkpoint(net: Recording) -> bytes:
    """Held transactions make the state's only chunk larger than 7 MiB. Gives the message that offers it."""
    say("a checkpoint with a split chunk")
    node = net.nodes["node0"]
    for _ in range(60):
        padded = net.keys["maker"].transaction(net.chain, b"\xdb" + sized(bytes(127_000)))
        wait("room in the lane", lambda: send(node, padded) == 202)  # noqa: B023
    node.root(node.height_above(node.height() + 20))

    def offered() -> list[bytes]:
        # Asks for the newest checkpoint.
        net.relays.inject("node1", "node0", b"\x12" + bytes(32) + b"\xff" * 4)
        return net.relays.samples[27,]

    return wait("the checkpoint", offered, 120, 1)[0]
