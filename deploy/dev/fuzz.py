#!/usr/bin/env python3
"""Shares processor time between fuzz targets; `campaign.sh fuzz`, `texts` and `budget` build the fuzzer and run this.

Every target gets a first slice. Later slices go to targets at random, weighted by the edges that their last slice
added. FOLDER keeps the corpus, the logs, the inputs that broke a target, and the totals in progress.json.
"""

import argparse
import json
import os
import random
import re
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from pathlib import Path

# In processor-seconds, like every limit here but the timeout: a process of low priority can be starved for long.
FIRST_SLICE, LATER_SLICE, LOADING_MAX, INPUT_MAX = 15, 45, 300, 30
OPTIONS = ["-timeout=300", "-rss_limit_mb=3000", "-print_final_stats=1"]


@dataclass
class Totals:
    seconds: float = 0
    executions: int = 0
    edges: int = 0
    new_edges: int = 0
    # Until the next run, which tries it first.
    broken: bool = False


def processor_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class Campaign:
    def __init__(self, fuzzer: Path, targets: list[str], budget: float | None, each: float) -> None:
        self.fuzzer, self.budget, self.each = fuzzer, budget, each
        self.file = Path("progress.json")
        saved = json.loads(self.file.read_text()) if self.file.exists() else {}
        self.totals = {name: Totals() for name in targets} | {name: Totals(**row) for name, row in saved.items()}
        self.targets = targets
        self.first = [name for name in targets if not budget or self[name].broken or not self[name].seconds]
        self.running: set[str] = set()
        self.lock = threading.Lock()
        self.stopping = threading.Event()

    def __getitem__(self, name: str) -> Totals:
        return self.totals[name]

    def spent(self) -> float:
        return sum(self[name].seconds for name in self.targets)

    def choose(self) -> tuple[str, float] | None:
        if self.first:
            return self.first.pop(0), self.each
        ready = [name for name in self.targets if name not in self.running and not self[name].broken]
        if not ready or self.spent() >= (self.budget or 0):
            return None
        return random.choices(ready, [1 + self[name].new_edges for name in ready])[0], LATER_SLICE

    def work(self) -> None:
        while not self.stopping.is_set():
            with self.lock:
                if not (choice := self.choose()):
                    return
                name, seconds = choice
                self.running.add(name)
            result = self.run_slice(name, seconds)
            with self.lock:
                self.running.remove(name)
                self.record(name, result)

    def record(self, name: str, result: Totals) -> None:
        result.seconds = round(result.seconds + self[name].seconds, 2)
        result.executions += self[name].executions
        result.edges = result.edges or self[name].edges
        self.totals[name] = result
        draft = self.file.with_suffix(".new")
        draft.write_text(json.dumps({name: asdict(row) for name, row in self.totals.items()}, indent=1))
        draft.replace(self.file)
        print(
            f"[{self.spent():.0f}{f'/{self.budget:.0f}' if self.budget else ''} s] {name}: {result.seconds:.0f} s,",
            f"{result.executions} executions, {result.edges} edges (+{result.new_edges})"
            + (f", BROKEN: see {Path(f'{name}.log').resolve()}" if result.broken else ""),
            flush=True,
        )

    def run_slice(self, name: str, seconds: float) -> Totals:
        corpus, seeds, log = Path("corpus", name), Path("seeds", name), Path(f"{name}.log")
        corpus.mkdir(parents=True, exist_ok=True)
        seeds.mkdir(parents=True, exist_ok=True)
        stale = all(seed.stat().st_mtime < self.fuzzer.stat().st_mtime for seed in seeds.iterdir())
        if stale and self.run(["seeds", name, str(seeds)], log, 0)[0] != 0:
            return Totals(broken=not self.stopping.is_set())
        longest = max(6000, *(seed.stat().st_size for seed in seeds.iterdir()))
        options = [name, *OPTIONS, f"-artifact_prefix=crash-{name}-", f"-stop_file={log.with_suffix('.stop')}"]
        status, used = self.run([*options, f"-max_len={longest}", str(corpus), str(seeds)], log, seconds)
        text = log.read_text(errors="replace")
        # A timeout counts only if its input fails again.
        if (slow := re.search(r"written to (\S+-timeout-\w+)", text)) is not None:
            status = self.run([*options, slow[1]], log.with_suffix(".again"), 0)[0]
            if status == 0:
                Path(slow[1]).unlink()
        counts = [int(count) for count in re.findall(r"^(?:#|stat::number_of_executed_units: )(\d+)", text, re.M)]
        edges = [int(count) for count in re.findall(r" cov: (\d+)", text[text.find("INITED") :])] or [0]
        broken = status != 0 and not self.stopping.is_set()
        return Totals(used, max(counts, default=0), edges[-1], edges[-1] - edges[0], broken)

    def run(self, arguments: list[str], log: Path, seconds: float) -> tuple[int, float]:
        """Runs the fuzzer for `seconds` after it has loaded its corpus. Returns its status and processor time."""
        stop = log.with_suffix(".stop")
        stop.unlink(missing_ok=True)
        with log.open("wb") as output:
            child = subprocess.Popen([self.fuzzer, *arguments], stdout=output, stderr=output, process_group=0)
        end: float | None = None
        while not (ended := os.wait4(child.pid, os.WNOHANG))[0]:
            used = processor_seconds(child.pid)
            if end is None and b"INITED" in log.read_bytes():
                end = used + seconds
            limit = LOADING_MAX if end is None else end + INPUT_MAX
            if self.stopping.is_set() or used > limit + INPUT_MAX:
                os.kill(child.pid, signal.SIGKILL)
            elif used > limit and b"deadly signal" not in log.read_bytes():
                # libFuzzer then saves the input that it is stuck on.
                os.kill(child.pid, signal.SIGABRT)
            elif end is not None and used >= end:
                # libFuzzer ignores an empty file.
                stop.write_text("stop")
            time.sleep(0.5)
        child.returncode = os.waitstatus_to_exitcode(ended[1])
        stop.unlink(missing_ok=True)
        return child.returncode, ended[2].ru_utime + ended[2].ru_stime


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--budget", type=float, help="processor-seconds in all, with those of earlier runs")
    parser.add_argument("--each", type=float, default=FIRST_SLICE, help="processor-seconds of the first slices")
    parser.add_argument("--workers", type=int, default=os.cpu_count())
    parser.add_argument("fuzzer", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("targets", nargs="*")
    options = parser.parse_args()
    fuzzer = options.fuzzer.resolve()
    # Swift's metadata, and the tagged pointers of its indirect enumerations, look like leaks at exit.
    os.environ.update(SWIFT_BACKTRACE="enable=no", ASAN_OPTIONS="detect_leaks=0")
    known = subprocess.check_output([fuzzer, "list"], text=True).split()
    if unknown := set(options.targets) - set(known):
        parser.error(f"unknown targets: {', '.join(sorted(unknown))}")
    options.folder.mkdir(parents=True, exist_ok=True)
    os.chdir(options.folder)
    campaign = Campaign(fuzzer, list(dict.fromkeys(options.targets or known)), options.budget, options.each)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: campaign.stopping.set())
    with ThreadPoolExecutor(options.workers) as pool:
        for worker in [pool.submit(campaign.work) for _ in range(options.workers)]:
            worker.result()
    broken = [name for name in campaign.targets if campaign[name].broken]
    print(f"{campaign.spent():.0f} processor-seconds in all; broken: {', '.join(broken) or 'none'}")
    return 1 if broken or campaign.stopping.is_set() else 0


if __name__ == "__main__":
    sys.exit(main())
