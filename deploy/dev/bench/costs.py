#!/usr/bin/env python3
"""Measures the simulator's processor costs (docs/spec/development/simulation.md): profiles
a devnet at several loads, and fits each part of the profile to the nodes'
counters. Needs perf, ss and swift-demangle, and the right to profile the kernel."""

import argparse
import itertools
import json
import re
import socket
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import systems
from systems import BenchError, say

VALIDATORS: int = 4
SAMPLE_NANOSECONDS: int = 1_000_000
LOADS: dict[str, list[str]] = {
    "100/s": ["--only", "held", "--rate", "100", "--seconds", "5"],
    "1000/s": ["--only", "held", "--rate", "1000", "--seconds", "3"],
    "3000/s": ["--only", "held", "--rate", "3000", "--seconds", "2"],
    "saturated": ["--only", "single", "--seconds", "2"],
    "batches": ["--only", "batch", "--seconds", "1"],
}

# A sample belongs to the first part whose pattern is in its stack. A part's time is fitted to the listed kinds of
# `Work`. Stacks end inside libsodium and the C library, which have no frame pointers, so some patterns name leaves.
# "run" absorbs the benchmark's own set-up and receipt look-ups.
PARTS: list[tuple[str, str, list[str]]] = [
    ("router", r"swift_job_run|_dispatch_|^NIO-ELT-2|default-qos", ["run"]),
    ("checks", r"TransactionCheck\.", ["check", "transactionChecked", "action"]),
    ("threshold", r"Certifier|Threshold|SigningSession|Replica\.(share|certify|take\(stateVote)", ["thresholdSigner"]),
    ("verifying", r"Ed25519Verifier", ["signatureReceived"]),
    ("signing", r"Signer\.sign|SigningKey\.sign|crypto_sign|[fg]e25519|sc25519", ["signatureMade"]),
    ("execution", r"Replica\.executeOne", ["block", "transactionExecuted", "action"]),
    (
        "ledger",
        r"LedgerWriter|LMDBStore|mdb_|^TP.*(fdatasync|buffered_write|deflate|longest_match)",
        ["commit", "blockCommitted", "transactionCommitted", "action"],
    ),
    ("journal", r"^TP", ["journalWrite", "byte"]),
    ("responses", r"sendReceipts", ["response", "action"]),
    ("requests", r"Direct[A-Z]|HTTP|SubmissionVerifier|unix_stream", ["request", "action", "run"]),
    ("writes", r"PeerNetwork\.flush|chacha20|poly1305", ["socketWrite", "byte"]),
    ("reads", r"readable0", ["socketRead", "byte"]),
    ("receiving", r"Replica\.receive", ["messageReceived", "byte"]),
    ("effects", r"ReplicaHost\.performEffects", ["messageSent", "transactionExecuted"]),
    ("replica", r"ReplicaHost\.turn", ["block", "transactionExecuted", "action"]),
    ("polling", r"SelectableEventLoop|epoll", ["turn", "request"]),
    ("allocation, hashing", r"", ["block", "transactionExecuted", "action"]),
]


@dataclass
class Profile:
    """One load, summed over the validators."""

    report: dict[str, float]
    counts: dict[str, float]
    stacks: dict[str, int]

    def nanoseconds(self) -> Counter[str]:
        times: Counter[str] = Counter()
        for stack, samples in self.stacks.items():
            times[next(name for name, pattern, _ in PARTS if re.search(pattern, stack))] += samples * SAMPLE_NANOSECONDS
        return times


def scrape(path: Path) -> str:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(10)
        connection.connect(str(path))
        connection.sendall(b"GET /metrics HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n")
        return b"".join(iter(lambda: connection.recv(1 << 16), b"")).decode()


def count_work(directory: Path, pids: list[str]) -> dict[str, float]:
    text = "".join(scrape(path) for path in directory.glob("node*/novation.sock"))

    def total(name: str) -> float:
        return sum(float(value) for value in re.findall(rf"^novation_{name}\S* (\S+)$", text, re.MULTILINE))

    def signed(direction: str) -> float:
        return total(rf'peer_messages_total\S*"{direction}",kind="(?:vote|proposal|batch|ack)"')

    # On loopback every write is one segment.
    sessions = systems.run(["ss", "--tcp", "--info", "--processes", "--numeric", "--oneline"], 10).splitlines()
    own = "\n".join(line for line in sessions if any(f"pid={pid}," in line for pid in pids))
    segments = sum(map(float, re.findall(r"data_segs_out:(\d+)", own)))
    blocks, transactions = total("blocks_final_total"), total("executed_transactions_total")
    return {
        "turn": total("turn_seconds_count"),
        "socketRead": segments,
        "socketWrite": segments,
        "messageReceived": total(r'peer_messages_total\S*"received"'),
        "messageSent": total(r'peer_messages_total\S*"sent"'),
        "byte": total("peer_bytes_total"),
        "signatureMade": signed("sent") / (VALIDATORS - 1),
        "signatureReceived": signed("received"),
        "request": transactions / VALIDATORS,
        "response": transactions / VALIDATORS,
        "check": total(r'lane_batches_total\{event="(?:sealed|received)"'),
        "transactionChecked": transactions,
        "block": blocks,
        "transactionExecuted": transactions,
        "action": total("actions_total"),
        "thresholdSigner": blocks * VALIDATORS,
        "journalWrite": total("journal_write_seconds_count"),
        "commit": total("commit_seconds_count"),
        "blockCommitted": blocks,
        "transactionCommitted": transactions,
        "journalSeconds": total("journal_write_seconds_sum"),
        "commitSeconds": total("commit_seconds_sum"),
    }


def profile(executable: Path, directory: Path, load: list[str]) -> Profile:
    pids = [path.read_text().strip() for path in directory.glob("node*/pid")]
    data = directory / "perf.data"
    record = ["perf", "record", "--quiet", "-g", "-e", "cpu-clock", "-c", str(SAMPLE_NANOSECONDS), "-p", ",".join(pids)]
    before = count_work(directory, pids)
    output = systems.run([*record, "-o", data, "--", executable, "bench", "--dir", directory, "--json", *load], 300)
    after = count_work(directory, pids)
    script = systems.run(["perf", "script", "-i", data, "-F", "comm,ip,sym"], 300)
    text = subprocess.run(["swift-demangle", "--simplified"], input=script, capture_output=True, text=True, check=True)
    stacks = Counter(re.sub(r"\n\s*[0-9a-f]+ ", ";", stack.strip()) for stack in text.stdout.strip().split("\n\n"))
    counts = {name: after[name] - before[name] for name in after} | {"run": 1}
    figures = json.loads(output)["loads"][0]
    report = {name: figures[name] for name in ("transactionsPerSecond", "allNodeCores", "generatorCores")}
    return Profile(report | figures["latency"], counts, stacks)


def least_squares(rows: list[list[float]]) -> list[float] | None:
    """The x that brings each row times x closest to one, or None if the columns are dependent."""
    size = len(rows[0])
    matrix = [[sum(row[i] * [*row, 1][j] for row in rows) for j in range(size + 1)] for i in range(size)]
    for i in range(size):
        pivot = matrix[i][i]
        if pivot <= 1e-9 * sum(row[i] ** 2 for row in rows):
            return None
        matrix[i] = [value / pivot for value in matrix[i]]
        for other in set(range(size)) - {i}:
            factor = matrix[other][i]
            matrix[other] = [a - factor * b for a, b in zip(matrix[other], matrix[i], strict=True)]
    return [row[size] for row in matrix]


def fit(kinds: list[str], samples: list[tuple[dict[str, float], float]]) -> dict[str, float]:
    """Prices, none negative, with the least squared relative error. `samples` pairs counts with nanoseconds."""
    best: tuple[float, dict[str, float]] = (float("inf"), {})
    for chosen in (subset for size in range(len(kinds)) for subset in itertools.combinations(kinds, size + 1)):
        rows = [[counts[kind] / time for kind in chosen] for counts, time in samples if time > 0]
        prices = least_squares(rows) if rows else None
        if prices is not None and min(prices) >= 0:
            error = sum((sum(a * b for a, b in zip(row, prices, strict=True)) - 1) ** 2 for row in rows)
            if error < best[0]:
                best = (error, dict(zip(chosen, prices, strict=True)))
    return best[1]


def show(profiles: dict[str, Profile]) -> None:
    times = {load: profile.nanoseconds() for load, profile in profiles.items()}
    prices: dict[str, float] = {kind: 0 for _, _, kinds in PARTS for kind in kinds}
    print(f"{'ms measured / fitted':22}" + "".join(f"{load:>12}" for load in profiles))
    for part, _, kinds in PARTS:
        fitted = fit(kinds, [(profile.counts, times[load][part]) for load, profile in profiles.items()])
        for kind, price in fitted.items():
            prices[kind] += price
        cells = [
            f"{times[load][part] / 1e6:.0f}/{sum(profile.counts[k] * p for k, p in fitted.items()) / 1e6:.0f}"
            for load, profile in profiles.items()
        ]
        print(f"{part:22}" + "".join(f"{cell:>12}" for cell in cells))
    print()
    for load, profile in profiles.items():
        counts, report = profile.counts, profile.report
        measured = times[load].total()
        residual = sum(counts[kind] * price for kind, price in prices.items()) / measured - 1
        print(
            f"{load}: residual {residual:+.0%}; {report['transactionsPerSecond']:.0f} tx/s, "
            f"{report['allNodeCores']:.2f} cores, p50 {report['p50Milliseconds']:.1f} ms, "
            f"p99 {report['p99Milliseconds']:.1f} ms, {counts['transactionExecuted'] / counts['block']:.1f} tx/block, "
            f"journal write {counts['journalSeconds'] / counts['journalWrite'] * 1e3:.2f} ms"
        )
    print("\nFor Tests/Lab/Simulator/Costs/MeasuredCosts.swift, in nanoseconds:")
    del prices["run"]
    for kind, price in prices.items():
        print(f"    .{kind}: {round(float(f'{price:.2g}')):_},")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--executable", type=Path, default=Path(".build/novation"), help="a release build")
    parser.add_argument("--dir", type=Path, default=Path("/var/tmp"), help="where the devnet goes")
    parser.add_argument("--profiles", type=Path, default=Path(".build/costs.json"), help="where the profiles go")
    parser.add_argument("--refit", action="store_true", help="fit the saved profiles instead of measuring")
    options = parser.parse_args()
    if options.refit:
        return show({load: Profile(**saved) for load, saved in json.loads(options.profiles.read_text()).items()})
    systems.require_disk(options.dir)
    profiles: dict[str, Profile] = {}
    with systems.devnet(options.executable, options.dir, "--validators", str(VALIDATORS)) as directory:
        for name, load in LOADS.items():
            say(f"load {len(profiles) + 1} of {len(LOADS)}: {name}")
            try:
                profiles[name] = profile(options.executable, directory, load)
            except BenchError as error:
                # perf gives up if a thread ends while it attaches.
                say(f"trying again after: {error}")
                profiles[name] = profile(options.executable, directory, load)
            options.profiles.write_text(json.dumps({each: vars(found) for each, found in profiles.items()}))
    return show(profiles)


if __name__ == "__main__":
    try:
        main()
    except (BenchError, OSError) as error:
        sys.exit(f"costs.py: {error}")
