"""What happens on the networks `anchor`, `peer` and `shard`: swaps, a link, an open shard and a closed one."""

import itertools
import shutil
from typing import Any

from network import free_port, require, say, wait
from recording import Recording
from scenarios import FAR, FUTURE, NEAR, last_change, listing

CONTROLS = 95
SEGMENT_MILLISECONDS = 500
DEPOSIT_NUMBERS = itertools.count(1)


def open_network(net: Recording, validators: list[str]) -> None:
    for name in validators:
        net.add_node(name)
    net.prices, net.expiries = {"BTC": 100_000}, ["2026-06-26T08:00:00Z"]
    funds = {net.account(name): 5_000_000 for name in ["alice", "bob", "carol", "dave", "erin", "maker", *validators]}
    terms: dict[str, Any] = {"instruments": listing(FUTURE, NEAR, FAR), "keys": {"epochBlocks": 200}}
    net.create(validators, funds, "2026-03-27T00:00:00Z", 1, **terms)
    net.start(*validators)
    net.move(BTC=100_000)
    wait("a certificate", lambda: net.nodes["node0"].get("/v1/certificates/latest"))


def swap(net: Recording) -> None:
    """One lock is claimed, one refunded, and one stays."""
    say("swaps")
    lock = ["swap", "lock", "--to", net.account("bob"), "--amount", 100, "--secret-file"]
    net.command("alice", *lock, net.folder / "claimed.secret")
    net.command("bob", "swap", "claim", "--payer", net.account("alice"), "--secret-file", net.folder / "claimed.secret")
    net.command("alice", *lock, net.folder / "open.secret")
    brief = net.command("alice", *lock, net.folder / "refunded.secret", "--for", "1s")["hash"]
    signing = ["--key", net.keys["alice"].path, "--socket", net.nodes["node0"].socket]
    wait("the refund", lambda: not net.program.attempt("swap", "refund", "--hash", brief, *signing).returncode, 60, 1)


def identity(net: Recording) -> str:
    return f"{net.chain.hex()}:{net.nodes['node0'].status()['groupKey']}"


def use_a_link(here: Recording, there: Recording) -> str:
    """Cash and positions arrive and one packet is refused. A parcel stays in transit, and an acceptance unused."""
    say("a link")
    for near, far in [(here, there), (there, here)]:
        near.act("maker", {"type": "openSubAccount", "number": 1})
        near.command("maker", "transfer", "--to", f"{near.account('maker')}/1", "--amount", 1_000_000)
        terms = ["--peer", identity(far), "--subaccount", 1, "--allowance", 500_000, "--fee-ppm", 100]
        link = str(near.command("maker", "link", "open", *terms)["link"])
    ends = ["--from", here.nodes["node0"].socket, "--to", there.nodes["node0"].socket]
    relay = ["link", "relay", *ends, "--key", here.keys["maker"].path, "--once"]
    here.program.run(*relay)

    def send(*contents: object) -> None:
        signing = ["--key", here.keys["alice"].path, "--socket", here.nodes["node0"].socket, "--timeout", 2]
        done = here.program.attempt("link", "send", link, "--peer", identity(there), *contents, *signing)
        require(done.returncode == 4, f"the packet is not in transit: {done.stdout}{done.stderr}")

    parcel = ["--position", f"{NEAR}:1", "--amount", 5_000]
    here.trade("alice", "bob", NEAR, "3", 12_000)
    there.command("alice", "link", "accept", link, *parcel)
    send("--amount", 2_500)
    send(*parcel)
    send(*parcel)
    for _ in range(2):
        here.program.run(*relay)
    there.command("alice", "link", "accept", link, *parcel)
    send(*parcel)
    send("--amount", 10)
    here.command("maker", "link", "concede", link, 4)
    here.command("maker", "link", "limit", link, "--inbound", 20_000)
    return link


def register(anchor: Recording, shard: Recording, *periods: object) -> str:
    """Gives the hash of the terms, which still need the second validator's approval."""
    genesis = shard.folder / "genesis.json"
    shard.add_node("node0")
    source = ["--from", anchor.folder / "genesis.json", "--socket", anchor.nodes["node0"].socket]
    anchor.program.run("shard", "genesis", genesis, "--name", shard.folder.name, *source)
    shard.adopt_genesis("node0")
    brisk = ["--segment-period", f"{SEGMENT_MILLISECONDS}ms", "--challenge-period", "3s", "--tick-period", "1s"]
    return str(anchor.command("node0", "shard", "register", genesis, *brisk, *periods)["terms"])


def open_shard(anchor: Recording, shard: Recording, halt: str) -> str:
    """Starts the shard's node and services, and makes deposits. Gives the URL of an archive."""
    terms, name = register(anchor, shard, "--halt-period", halt), ["--shard", shard.folder.name]
    anchor.command("node1", "shard", "approve", shard.folder / "genesis.json", "--terms", terms)
    shard.start("node0")
    own, home, key = shard.nodes["node0"].socket, anchor.nodes["node0"].socket, shard.keys["node0"].path
    signer = f"127.0.0.1:{free_port()}"
    shard.serve("relayer", "link", "relay", "--from", home, "--to", own, "--key", key)
    duty = ["--socket", home, "--node", own, "--genesis", shard.folder / "genesis.json", "--listen", signer]
    # By default, an archive is compacted only after two days.
    compacting = ["--keep", "0s"]
    duty += compacting
    shard.serve("signer", "shard", "sign", *name, *duty, "--key", key, "--dir", shard.folder / "signer/archive")
    for node in anchor.nodes:
        address, folder = f"127.0.0.1:{free_port()}", shard.folder / f"attester-{node}/archive"
        duty = ["--socket", anchor.nodes[node].socket, "--listen", address, "--from", f"http://{signer}", *compacting]
        shard.serve(
            f"attester-{node}", "shard", "attest", *name, *duty, "--key", anchor.keys[node].path, "--dir", folder
        )
    deposit = {"type": "attest", "account": shard.account("node0"), "amount": "100000"}
    anchor.act("custodian", deposit | {"number": next(DEPOSIT_NUMBERS)})
    anchor.program.run("shard", "bond", "post", *name, "--key", key, "--socket", home)
    for trader in ["alice", "bob"]:
        anchor.command(trader, "shard", "deposit", *name, "--amount", 100_000)
    wait("the deposits", lambda: shard.nodes["node0"].get(f"/v1/accounts/{shard.account('bob')}"))
    shard.trade("alice", "bob", NEAR, "2", 12_000)
    shard.command("alice", "shard", "withdraw", "--amount", 1_000)
    anchor.ask("shard", "wait", *name, "--until", "accepted", "--timeout", "90s")
    return f"http://{address}"


def close_a_shard(anchor: Recording, shard: Recording) -> None:
    """It ignores a forced action, so the anchor closes and values it."""
    say("a shard that halts")
    archive, name = open_shard(anchor, shard, halt="15s"), ["--shard", shard.folder.name]
    shard.stop("relayer", "signer", "node0")
    anchor.command("alice", "shard", "force", "cancel", *name)
    anchor.ask("shard", "wait", *name, "--until", "finished", "--timeout", "90s")
    anchor.command("alice", "shard", "exit", *name, "--from", archive)
    signing = ["--key", shard.keys["node0"].path, "--socket", anchor.nodes["node0"].socket]
    anchor.program.run("shard", "bond", "release", *name, *signing)


def deliver_a_measure(anchor: Recording, shard: Recording) -> None:
    """Dave becomes the anchor's risk manager, and his raise of a margin reaches the shard (HALT-9)."""
    anchor.command("node0", "validator", "propose", "risk-manager", anchor.account("dave"))
    anchor.command("node1", "validator", "approve", last_change(anchor), "--wait")
    anchor.command("dave", "risk", "margin", "BTC", "10%", "--reason", "a fast market")
    wait("the measure on the shard", lambda: shard.has_record(CONTROLS, b"\0"))


def use_a_shard(anchor: Recording, shard: Recording) -> None:
    """A claim, a measure and a false challenge. One archive is kept from the genesis, the others until they compact."""
    say("an open shard")
    archive, name = open_shard(anchor, shard, halt="10m"), ["--shard", shard.folder.name]
    shutil.copytree(
        shard.folder / "signer/archive", shard.folder / "early/archive", ignore=shutil.ignore_patterns(".*")
    )
    anchor.command("alice", "shard", "exit", *name, "--from", archive)
    anchor.command("bob", "shard", "force", "withdraw", *name, "--amount", 2_000)
    deliver_a_measure(anchor, shard)

    def challenged() -> bool:
        posted = [one for one in anchor.ask("shard", "status", *name)["checkpoints"] if one["state"] == "posted"]
        signing = ["--key", anchor.keys["dave"].path, "--socket", anchor.nodes["node0"].socket]
        challenge = ["shard", "challenge", *[one["number"] for one in posted[-1:]], *name, *signing]
        return bool(posted) and anchor.program.attempt(*challenge).returncode == 0

    wait("a challenge", challenged)
    anchor.ask("shard", "wait", *name, "--until", "accepted", "--timeout", "90s")
    wait("a compacted archive", lambda: not (shard.folder / "signer/archive/segment-1").exists())
    shard.facts["segmentMilliseconds"] = SEGMENT_MILLISECONDS
    with Recording(anchor.program.path, anchor.folder.parent / "proposed", like=anchor) as proposed:
        register(anchor, proposed)
    shutil.rmtree(proposed.folder)


def stop(anchor: Recording, shard: Recording) -> None:
    """The last deposit stays in the anchor's queue."""
    shard.stop(*shard.processes.keys() - shard.nodes.keys())
    shard.stop("node0")
    require((shard.folder / "node0/ledger/holds.json").exists(), "the signer has left no hold")
    height = anchor.command("alice", "shard", "deposit", "--shard", shard.folder.name, "--amount", 1)["height"]
    anchor.nodes["node0"].root(height)
    anchor.stop(*anchor.processes)
