#!/usr/bin/env python3
"""Records the fixtures of a release with its own executable: record.py EXECUTABLE Tests/Compatibility/Recorded/release-N

The folder must not exist: a release is recorded once. docs/spec/fixtures.md lists what is in it.
"""

import argparse
import hashlib
import json
import lzma
import shutil
import sys
import tarfile
import tempfile
import time
from pathlib import Path
from typing import Any

import scenarios
from network import Failure, Node, require, say, wait
from recording import Recording
from scenarios import CALL, EXPIRING, FUTURE, NEAR

LEFT_OUT = {"log", "novation.sock", "lock"}
TOPICS = "blocks,trades,books,orders,marks,settlements,margin,liquidations"


def write(path: Path, document: object) -> None:
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps(document, indent=1, sort_keys=True) + "\n")


def record_proofs(net: Recording, receipt: Any) -> None:
    node, alice = net.nodes["node0"], net.account("alice")
    queries = {
        "account": ["query", "account", alice, "--proof"],
        "positions": ["query", "position", alice, "--proof"],
        "orders": ["order", "list", alice, "--proof"],
        "order": ["query", "order", node.get(f"/v1/accounts/{alice}")["orders"][0]["id"], "--proof"],
        "instrument": ["query", "instrument", CALL, "--proof"],
        "withdrawal": ["query", "withdrawal", 4, "--proof"],
        "block": ["query", "block", receipt["height"], "--proof"],
        "receipt": ["query", "transaction", receipt["transaction"], "--proof"],
        "certificate": ["query", "certificate", "latest"],
        "votes": ["query", "certificate", 40, "--votes"],
    }
    trust = ["--chain", net.chain.hex(), "--group-key", node.status()["groupKey"]]
    for name, query in queries.items():
        path = net.folder / "proofs" / f"{name}.json"
        write(path, net.program.ask(*query, "--socket", node.socket))
        net.program.run("verify", path, *trust)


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
    answers = answers_of(net, node, ["/v1/status", "/v1/reliability"], [["status"], ["reliability"]])
    write(net.folder / "answers" / "live.json", answers)
    (net.folder / "answers" / "metrics.txt").write_bytes(node.request("/metrics")[1])


def record_state_answers(net: Recording, receipt: Any) -> None:
    """What node0 answers about its last state. It runs alone, so that the state stays, and on a copy of its home."""
    node, alice, maker = Node(net.folder / "copy"), net.account("alice"), net.account("maker")
    shutil.copytree(net.nodes["node0"].home, node.home, ignore=lambda _, names: LEFT_OUT & set(names))
    net.nodes["copy"] = node
    net.start("copy")
    order = node.get(f"/v1/accounts/{alice}?consistency=local")["orders"][0]["id"]
    paths = [
        *(
            f"accounts/{account}"
            for account in [alice, maker, net.account("bob"), net.account("frank"), "0" * 63 + "f"]
        ),
        *[f"accounts/{alice}/greeks", "instruments", f"instruments/{NEAR}", f"instruments/{NEAR}/greeks", "combos"],
        *[f"books/{FUTURE}", f"books/{FUTURE}/orders", f"trades/{FUTURE}", f"orders/{order}", "withdrawals"],
        *["withdrawals/4", "listing-rules", "oracle", "liquidations", "validators", f"blocks/{receipt['height']}"],
        *[f"transactions/{receipt['transaction']}", "certificates/latest"],
    ]
    queries = [
        *[["query", "account", alice], ["query", "position", alice], ["query", "greeks", alice]],
        *[["query", "instrument", EXPIRING], ["query", "trade", FUTURE], ["query", "oracle"]],
        *[["query", "liquidations"], ["query", "withdrawal"], ["order", "list", alice], ["combo", "list"]],
        *[["validator", "list"], ["validator", "status"]],
    ]
    answers = answers_of(
        net,
        node,
        ["/v1/genesis", f"/v1/events?from=1&account={maker}", *(f"/v1/{path}?consistency=local" for path in paths)],
        [[*query, "--consistency", "local"] for query in queries],
    )
    write(net.folder / "answers" / "state.json", answers)
    write(net.folder / "answers" / "stream.json", dict(node.events(f"topics={TOPICS}&from=1", seconds=3)))
    net.stop("copy")
    shutil.rmtree(net.nodes.pop("copy").home)


def record_heads(net: Recording) -> None:
    """Writes where each ledger ends, as the release reads it from a copy, and the trusted values of the network."""
    heads = {}
    for name, node in net.nodes.items():
        copy = net.folder / "copy"
        shutil.copytree(node.home, copy, ignore=lambda _, names: LEFT_OUT & set(names))
        report = net.program.ask("export-state", "--config", copy / "novation.toml", "--out", copy / "state")
        heads[name] = {"height": report["height"], "stateRoot": report["stateRoot"], "key": net.account(name)}
        if name == "node0":
            shutil.copy(copy / "state", net.folder / "state")
            facts = {"chain": net.chain.hex(), "groupKey": report["groupKey"], "ended": int(time.time())}
        shutil.rmtree(copy)
    write(net.folder / "recorded.json", facts | {"nodes": heads})


def record_market(net: Recording) -> None:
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
    receipt = scenarios.fill_tables(net)
    scenarios.sync_state(net)
    say("proofs, answers and a second backup")
    record_proofs(net, receipt)
    record_live_answers(net)
    net.program.run(*backup)
    wait("an exchange of contacts", lambda: net.relays.samples[16, 4])
    scenarios.end_in_mid_run(net)
    record_state_answers(net, receipt)
    samples = [message.hex() for _, known in sorted(net.relays.samples.items()) for message in known]
    write(
        net.folder / "messages.json", {"messages": samples, "greetings": sorted(map(bytes.hex, net.relays.greetings))}
    )
    say("message kinds: " + " ".join(".".join(map(str, kind)) for kind in sorted(net.relays.samples)))
    record_heads(net)


def pack(scratch: Path, archive: Path) -> None:
    """Files of one name follow each other, so that the compressor finds the blocks that ledgers share."""
    paths = [path for path in scratch.rglob("*") if path.name not in LEFT_OUT]
    with lzma.open(archive, "wb", preset=9) as compressed, tarfile.open(fileobj=compressed, mode="w") as tar:
        for path in sorted(paths, key=lambda path: (path.is_file(), path.name if path.is_file() else "", path)):
            require(path.is_dir() or scratch.name.encode() not in path.read_bytes(), f"{path} names its own folder")
            tar.add(path, str(path.relative_to(scratch)), recursive=False, filter=anonymous)


def anonymous(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.uid = entry.gid = entry.mtime = 0
    entry.uname = entry.gname = ""
    return entry


def record(executable: Path, scratch: Path, target: Path) -> None:
    with Recording(executable, scratch / "custodian") as former:
        scenarios.run_custodian(former)
        record_heads(former)
    with Recording(executable, scratch / "resumed") as net:
        scenarios.run_resumed(net, former)
        record_heads(net)
    with Recording(executable, scratch / "claimed") as net:
        scenarios.run_claimed_upgrade(net)
        record_heads(net)
    with Recording(executable, scratch / "market") as net:
        record_market(net)
    pack(scratch, scratch.with_suffix(".tar.xz"))
    target.mkdir()
    archive = Path(shutil.move(scratch.with_suffix(".tar.xz"), target / "networks.tar.xz"))
    with (target.parent / "SHA256SUMS").open("a") as sums:
        sums.write(f"{hashlib.sha256(archive.read_bytes()).hexdigest()}  {target.name}/{archive.name}\n")
    say(f"{archive}: {archive.stat().st_size / 1e6:.1f} MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("executable", type=Path)
    parser.add_argument("folder", type=Path)
    arguments = parser.parse_args()
    if arguments.folder.exists():
        sys.exit(f"{arguments.folder} exists: a release is never recorded again")
    scratch = Path(tempfile.mkdtemp(prefix="nvr-"))
    try:
        record(arguments.executable, scratch, arguments.folder)
    except Failure as failure:
        sys.exit(f"{failure}\nThe networks and their logs are in {scratch}.")
    shutil.rmtree(scratch)


if __name__ == "__main__":
    main()
