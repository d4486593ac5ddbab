#!/usr/bin/env python3
"""Records the fixtures of a release with its own executable: record.py EXECUTABLE ../Recorded/release-N

The folder must not exist: a release is recorded once. docs/spec/development/testing.md lists what is in it.
"""

import argparse
import contextlib
import hashlib
import json
import lzma
import pickle
import shutil
import sys
import tarfile
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import books
import committee
import crowd
import house
import interchain
import laggard
import scenarios
import vaulted
from census import Census
from network import Failure, Node, require, say, wait
from recording import Recording
from scenarios import CALL, EXPIRING, FUTURE, NEAR

LEFT_OUT = {"log", "novation.sock", "lock"}
TOPICS = "blocks,trades,books,orders,marks,settlements,margin,liquidations,sealing,governance,instruments"


def record_proofs(net: Recording, receipt: Any, sealed: Any) -> None:
    alice = net.account("alice")
    order = net.nodes["node0"].get(f"/v1/accounts/{alice}")["orders"][0]["id"]
    net.save_proofs(
        {
            "account": ["query", "account", alice, "--proof"],
            "positions": ["query", "position", alice, "--proof"],
            "orders": ["order", "list", alice, "--proof"],
            "order": ["query", "order", order, "--proof"],
            "instrument": ["query", "instrument", CALL, "--proof"],
            "withdrawal": ["query", "withdrawal", 4, "--proof"],
            "block": ["query", "block", receipt["height"], "--proof"],
            "receipt": ["query", "transaction", receipt["transaction"], "--proof"],
            "sealed-receipt": ["query", "transaction", sealed["transaction"], "--proof"],
            "sealing": ["query", "sealing", "--proof"],
            "reliability": ["query", "reliability", "ETH", "--proof"],
            "certificate": ["query", "certificate", "latest"],
            "votes": ["query", "certificate", 40, "--votes"],
        }
    )


def answers_of(net: Recording, node: Node, paths: list[str], commands: list[list[str]]) -> list[dict[str, Any]]:
    answers: list[dict[str, Any]] = []
    for path in paths:
        status, body = node.request(path)
        require(status in (200, 404), f"{path} is answered with {status}: {body!r}")
        answers.append({"path": path, "document": json.loads(body)})
    for command in commands:
        answers.append({"command": command, "document": net.program.ask(*command, "--socket", node.socket)})
    return answers


def record_live_answers(net: Recording) -> None:
    """What only a running network answers."""
    node = net.nodes["node0"]
    paths = ["/v1/status", "/v1/reliability", "/v1/tuning", "/v1/oracle/feeds"]
    net.save("answers/live.json", answers_of(net, node, paths, [["status"], ["reliability"], ["tune", "status"]]))
    (net.folder / "answers" / "metrics.txt").write_bytes(node.request("/metrics")[1])


@contextlib.contextmanager
def running_alone(net: Recording, name: str) -> Iterator[Node]:
    """Runs a node on a copy of its home. Without a quorum, it stays at its last state."""
    node = net.nodes["copy"] = Node(net.folder / "copy")
    shutil.copytree(net.nodes[name].home, node.home, ignore=lambda _, names: LEFT_OUT & set(names))
    net.start("copy")
    yield node
    net.stop("copy")
    shutil.rmtree(net.nodes.pop("copy").home)


def record_state_answers(net: Recording, node: Node, paths: list[str], queries: list[list[str]]) -> None:
    local = [f"/v1/{path}" if "?" in path or path == "genesis" else f"/v1/{path}?consistency=local" for path in paths]
    net.save("answers/state.json", answers_of(net, node, local, [[*q, "--consistency", "local"] for q in queries]))


def record_market_answers(net: Recording, receipt: Any, sealed: Any) -> None:
    alice, maker = net.account("alice"), net.account("maker")
    with running_alone(net, "node0") as node:
        order = node.get(f"/v1/accounts/{alice}?consistency=local")["orders"][0]["id"]
        accounts = [alice, maker, net.account("bob"), net.account("frank"), "0" * 63 + "f"]
        paths = [
            *["genesis", f"events?from=1&account={maker}", *(f"accounts/{account}" for account in accounts)],
            *[f"accounts/{alice}/greeks", "instruments", f"instruments/{NEAR}", f"instruments/{NEAR}/greeks", "combos"],
            *[f"books/{FUTURE}", f"books/{FUTURE}/orders", f"trades/{FUTURE}", f"orders/{order}", "withdrawals"],
            *["withdrawals/4", "listing-rules", "oracle", "liquidations", "validators", f"blocks/{receipt['height']}"],
            *[f"transactions/{receipt['transaction']}", f"transactions/{sealed['transaction']}", "certificates/latest"],
            *["parameters", "keys", "sealing", "reliability/ETH", f"accounts/{alice}/survival", "accounts"],
        ]
        queries = [
            *[["query", "account", alice], ["query", "position", alice], ["query", "greeks", alice]],
            *[["query", "instrument", EXPIRING], ["query", "oracle"]],
            *[["query", "liquidations"], ["query", "withdrawal"], ["order", "list", alice], ["combo", "list"]],
            *[["validator", "list"], ["validator", "status"], ["query", "parameters"], ["query", "keys"]],
            *[["query", "sealing"], ["query", "reliability", "ETH"], ["query", "margin", alice], ["risk", "stress"]],
        ]
        # This answer depends on the clock, and the tests ask years later.
        wait("old prices", lambda: node.get(f"/v1/accounts/{alice}/survival?consistency=local").get("reason"))
        record_state_answers(net, node, paths, queries)
        net.save("answers/stream.json", dict(node.events(f"topics={TOPICS}&from=1", seconds=3)))
        paths = [f"/v1/accounts/{alice}/{part}?consistency=local" for part in ["orders", "pnl"]]
        market = [f"orders/{order}/history?", f"candles/{FUTURE}?interval=1m&", f"ticker/{FUTURE}?", "settlements/BTC?"]
        paths += [f"/v1/{path}consistency=local" for path in market]
        wait("the history", lambda: all(map(node.get, paths)))
        net.save("answers/history-node0.json", answers_of(net, node, paths, []))


def record_synced_history(net: Recording, height: int) -> None:
    """What observer1's index holds, which its ledger could not give again. Alice's orders do not change any more."""
    node, path = net.nodes["observer1"], f"/v1/accounts/{net.account('alice')}/orders?consistency=local"
    node.root(height)
    document = {key: value for key, value in node.get(path).items() if key in ("coverage", "orders")}
    require(document["coverage"]["fromHeight"] < height, f"observer1 has no history: {document}")
    net.save("answers/history-observer1.json", [{"path": path, "document": document}])


def record_heads(net: Recording, census: Census) -> None:
    """Writes where each ledger ends, as the release reads it from a copy, and the trusted values of the network."""
    heads = {}
    for name, node in net.nodes.items():
        copy = net.folder / "copy"
        # With its journal, an export could go beyond the ledger.
        shutil.copytree(node.home, copy, ignore=lambda _, names: (LEFT_OUT | {"journal"}) & set(names))
        report = net.program.ask("export-state", "--config", copy / "novation.toml", "--out", copy / "state")
        heads[name] = {"height": report["height"], "stateRoot": report["stateRoot"], "key": net.account(name)}
        census.count_tables((copy / "state").read_bytes(), report["records"])
        if name == "node0":
            shutil.copy(copy / "state", net.folder / "state")
            net.facts |= {"chain": net.chain.hex(), "groupKey": report["groupKey"], "ended": int(time.time())}
        shutil.rmtree(copy)
    net.save("recorded.json", net.facts | {"nodes": heads})
    with running_alone(net, "node0") as node:
        census.count_actions(node, net.chain)
    census.take_messages(net.relays)


def record_market(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "market") as net:
        scenarios.open_market(net)
        scenarios.trade_before_the_expiry(net)
        scenarios.trade_in_the_last_half_hour(net)
        scenarios.default(net)
        backup = ["backup", "--config", net.nodes["node0"].config, "--into", net.folder / "backups"]
        net.program.run(*backup)
        scenarios.lose_messages(net)
        scenarios.meet_other_peers(net)
        scenarios.misbehave(net)
        scenarios.change_validators(net)
        scenarios.sync_state(net, "observer1", ["node0", "node1", "node2", "node4"])
        scenarios.index_history(net, "observer1")
        scenarios.appoint_keys(net)
        receipt, sealed = scenarios.fill_tables(net), scenarios.seal_an_order(net)
        say("proofs, answers and a second backup")
        record_proofs(net, receipt, sealed)
        record_live_answers(net)
        scenarios.announce_a_margin(net)
        record_synced_history(net, sealed["height"])
        net.program.run(*backup)
        wait("an exchange of contacts", lambda: net.relays.samples[16, 4])
        scenarios.end_in_mid_run(net)
        record_market_answers(net, receipt, sealed)
        record_heads(net, census)


def record_custody(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "custodian") as former:
        scenarios.run_custodian(former)
        record_heads(former, census)
    with Recording(executable, scratch / "resumed", like=former) as net:
        scenarios.run_resumed(net, former)
        record_heads(net, census)


def record_upgrade(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "upgraded") as net:
        committee.upgrade(net)
        record_heads(net, census)


def record_migration(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "migrated") as net:
        committee.migrate(net)
        record_heads(net, census)


def record_replacements(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "replaced") as net:
        committee.replace_validators(net)
        record_heads(net, census)


def record_refusal(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "refused") as net:
        committee.refuse_a_seat(net)
        record_heads(net, census)
    require(committee.REFUSALS in census.tables, "the resharing was over before the nodes stopped")


def record_jail(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "jailed") as net:
        committee.jail_for_outliers(net)
        record_heads(net, census)


def record_governance(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "governed") as net:
        house.open_network(net)
        house.change_the_market(net)
        house.confirm_a_measure(net)
        house.correct_a_deposit(net)
        house.carry_a_surface(net)
        house.doubt_a_price(net)
        house.skip_an_expiry(net)
        record_heads(net, census)


def record_unwinding(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "unwound") as net:
        house.open_network(net, house.UNWINDING_VERSION, risk={"surfaceMovePpm": 150_000})
        house.postpone_an_unwinding(net)
        record_heads(net, census)
    require(house.LOST_HEDGES in census.tables, "the unwinding was over before the node stopped")


def record_repair(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "repaired") as net:
        house.open_network(net, risk={"surfaceMovePpm": 150_000})
        house.postpone_a_repair(net)
        record_heads(net, census)
    require(house.REPAIRS in census.tables, "the repair was over before the node stopped")


def record_deferral(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "deferred") as net:
        house.open_network(net, house.UNCARRIED_VERSION)
        house.defer_a_gain(net)
        house.open_a_step(net)
        record_heads(net, census)


def record_crowd(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "crowded") as net:
        crowd.open_accounts(net)
        crowd.settle(net)
        crowd.end_with_a_backlog(net)
        record_heads(net, census)
    require(crowd.REVIEW_BACKLOG in census.tables, "the reviews were over before the node stopped")


def record_legacy_defaults(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "legacy") as net:
        house.open_network(net, house.LEGACY_VERSION)
        house.change_the_market(net)
        house.default(net)
        record_heads(net, census)


def record_recent_roots(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "lagging") as net:
        laggard.prove_a_receipt_later(net)
        laggard.end_with_recent_roots(net)
        record_heads(net, census)


def record_committee(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "committee") as net:
        committee.open_network(net)
        committee.elect_leaders(net)
        committee.repair_a_share(net)
        committee.replace_the_group_key(net)
        committee.prune_the_old_key(net)
        committee.lock_a_batch(net)
        net.stop(*net.processes)
        record_heads(net, census)


def record_ancestor_blocks(executable: Path, scratch: Path, census: Census) -> None:
    """Only the message is kept."""
    with Recording(executable, scratch / "stalled") as net:
        census.messages[26,] = [committee.finalise_through_a_descendant(net)]
    shutil.rmtree(net.folder)


def record_split_checkpoint(executable: Path, scratch: Path, census: Census) -> None:
    """Only the message is kept: the state behind it is too large."""
    with Recording(executable, scratch / "oversized") as net:
        committee.open_network(net)
        committee.lock_a_batch(net)
        census.messages[27,] = [committee.split_a_checkpoint(net)]
    shutil.rmtree(net.folder)


def record_interchain(executable: Path, scratch: Path, census: Census) -> None:
    with (
        Recording(executable, scratch / "anchor") as anchor,
        Recording(executable, scratch / "peer", like=anchor) as peer,
        Recording(executable, scratch / "shard", like=anchor) as shard,
    ):
        interchain.open_network(anchor, ["node0", "node1"])
        interchain.open_network(peer, ["node0"])
        interchain.swap(anchor)
        link = interchain.use_a_link(anchor, peer)
        peer.stop("node0")
        with Recording(executable, scratch / "halted", like=anchor) as halted:
            interchain.close_a_shard(anchor, halted)
        shutil.rmtree(halted.folder)
        books.commit_batches(anchor)
        books.close_a_book(anchor)
        interchain.use_a_shard(anchor, shard)
        books.leave_a_batch_pending(anchor)
        record_live_answers(anchor)
        interchain.stop(anchor, shard)
        paths = [
            *["links", f"links/{link}", "shards", f"shards/{shard.chain.hex()}", f"shards/{halted.chain.hex()}"],
            *["private-books", *(f"private-books/{part}" for part in ["0", "0/seats/0", "0/sheet", "1", "2"])],
        ]
        with running_alone(anchor, "node0") as node:
            record_state_answers(anchor, node, paths, [["query", "private-book", "0"]])
            anchor.save("answers/stream.json", dict(node.events("topics=blocks,interchain,private&from=1", seconds=3)))
        for net in [anchor, peer, shard]:
            record_heads(net, census)


def record_vault(executable: Path, scratch: Path, census: Census) -> None:
    with Recording(executable, scratch / "vaulted") as net:
        vaulted.use_a_vault(net)
        record_heads(net, census)


PARTS = {
    "custody": record_custody,
    "upgrade": record_upgrade,
    "migration": record_migration,
    "replacements": record_replacements,
    "refusal": record_refusal,
    "governance": record_governance,
    "unwinding": record_unwinding,
    "repair": record_repair,
    "deferral": record_deferral,
    "crowd": record_crowd,
    "legacy-defaults": record_legacy_defaults,
    "recent-roots": record_recent_roots,
    "committee": record_committee,
    "ancestor-blocks": record_ancestor_blocks,
    "split-checkpoint": record_split_checkpoint,
    "interchain": record_interchain,
    "vault": record_vault,
    "market": record_market,
    "jail": record_jail,
}


def record_part(name: str, executable: Path, scratch: Path) -> Census:
    """A part that an earlier run has finished in this scratch folder is kept."""
    folder, finished, census = scratch / name, scratch / f"{name}.census", Census()
    if finished.exists():
        census.merge(pickle.loads(finished.read_bytes()))
        return census
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    PARTS[name](executable, folder, census)
    finished.write_bytes(pickle.dumps(census))
    return census


def pack(scratch: Path, archive: Path) -> None:
    """Files of one name follow each other, so that the compressor finds the blocks that ledgers share."""
    paths = [path for path in scratch.glob("*/**/*") if path.name not in LEFT_OUT]
    with lzma.open(archive, "wb", preset=9) as compressed, tarfile.open(fileobj=compressed, mode="w") as tar:
        for path in sorted(paths, key=lambda path: (path.is_file(), path.name if path.is_file() else "", path)):
            require(path.is_dir() or bytes(scratch) not in path.read_bytes(), f"{path} names its own folder")
            tar.add(path, "/".join(path.relative_to(scratch).parts[1:]), recursive=False, filter=anonymous)


def anonymous(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.uid = entry.gid = entry.mtime = 0
    entry.uname = entry.gname = ""
    return entry


def record(executable: Path, scratch: Path, target: Path) -> None:
    census = Census()
    for name in PARTS:
        census.merge(record_part(name, executable, scratch))
    census.require_all()
    (scratch / "market/market/messages.json").write_text(json.dumps(census.message_document(), indent=1) + "\n")
    pack(scratch, scratch / "networks.tar.xz")
    target.mkdir()
    archive = Path(shutil.move(scratch / "networks.tar.xz", target / "networks.tar.xz"))
    with (target.parent / "SHA256SUMS").open("a") as sums:
        sums.write(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {target.name}/{archive.name}\n")
    say(f"{archive}: {archive.stat().st_size / 1e6:.1f} MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("executable", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--scratch", type=Path, help="keep the parts in this folder, and reuse the finished ones")
    parser.add_argument("--only", choices=PARTS, help="record one part into the scratch folder, and no archive")
    arguments = parser.parse_args()
    if arguments.folder.exists():
        sys.exit(f"{arguments.folder} exists: a release is never recorded again")
    scratch = (arguments.scratch or Path(tempfile.mkdtemp(prefix="nvr-"))).resolve()
    try:
        if arguments.only:
            record_part(arguments.only, arguments.executable, scratch)
            say(f"the part is in {scratch}")
            return
        record(arguments.executable, scratch, arguments.folder)
    except Failure as failure:
        sys.exit(f"{failure}\nThe networks and their logs are in {scratch}. Continue with --scratch {scratch}.")
    if not arguments.scratch:
        shutil.rmtree(scratch)


if __name__ == "__main__":
    main()
