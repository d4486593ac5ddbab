#!/usr/bin/env python3
"""Runs built Swift tests as several processes, and checks that every selected test ran or was expected to skip.

Suites that start nodes mostly wait, and they block their threads while they do, so each gets a process of its own.
Every other target gets one. Those that only compute run at the lowest priority, until the others are done.
"""

import argparse
import contextlib
import json
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

Lane = Literal["waiting", "computing"]

# The beginnings of the names of tests that depend on the real clock, or change the state of their process.
WAITING: tuple[str, ...] = (
    "ClientTests.",
    "DevToolsTests.",
    "LongNetworkTests.",
    "NetworkTests.",
    "NodeTests.",
    "PlatformTests.",
    "ShardServicesTests.",
    "TextFuzzTests.",
)
# A process takes a second to find its tests, so only these are worth one for each suite.
BY_SUITE: tuple[str, ...] = ("LongNetworkTests.", "NetworkTests.")
# These start first, so that no long job is left to run alone at the end.
LONGEST: tuple[str, ...] = (
    "MutantTests",
    "Manual/run.sh",
    "SimulatorTests",
    "ReplicaTests",
    "EngineTests",
    "test_random.py",
    "test_faults_periods.py",
    "/ValidatorTests",
    "/SessionTests",
    "/ThresholdTests",
    "/RunbookTests",
    "/TurnoverTests",
    "/CareTests",
    "/ReopenTests",
    "/ServiceRuntimeTests",
    "/CrashTests",
    "/StateSyncTests",
    "/UpgradeTests",
    "/NameResolutionTests",
    "/HTTPTests",
    "/CommandTests",
    "/ServiceTests",
    "/SilentClientTests",
    "/ObserverTests",
    "/ShareRepairTests",
    "/LinkTests",
    "/RetentionTests",
    "/PathTests",
    "/FrozenNodeTests",
    "/SignerTests",
    "/ShardTests",
    "/run.sh",
    "/StandstillTests",
    "/TwoLivesTests",
    "NodeTests",
    "DevToolsTests",
    ".PeerNetworkTests",
)
JOB_SECONDS_MAX: int = 3600
# A script reports a skip with this exit code, as Automake's tests do.
SKIPPED: int = 77


@dataclass(frozen=True)
class Job:
    """One process: some Swift tests, or a script."""

    name: str
    lane: Lane
    command: tuple[str, ...]
    tests: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Outcome:
    passed: int
    skipped: list[str]
    failure: str | None


@dataclass(frozen=True)
class Times:
    """Seconds. Processor time includes the processes that the job waited for, but not detached nodes."""

    wall: float
    processor: float
    tests: dict[str, float]


class Run:
    """A started job. It leads a session and a process group, so that whatever it leaves behind can be ended with it."""

    def __init__(self, job: Job, folder: Path, yields: bool) -> None:
        self.job: Job = job
        self._yields: bool = yields
        self._began: float = time.monotonic()
        self._processor_seconds: float = 0
        stem: str = re.sub(r"\W+", "-", job.name)
        self._log: Path = folder / f"{stem}.log"
        self._events: Path = folder / f"{stem}.events"
        command: list[str] = list(job.command)
        if job.tests:
            command += ["--event-stream-output-path", str(self._events), "--event-stream-version", "0"]
        if yields:
            command = ["nice", "-n", "19", *command]
        # What the clients remember of remote nodes stays out of the real home, and apart from other jobs.
        variables = {**os.environ, "XDG_DATA_HOME": str(folder / f"{stem}.data")}
        with self._log.open("wb") as log:
            self._process: subprocess.Popen[bytes] = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True, env=variables
            )
        if yields:
            self._set_session_niceness(19)

    def stop_yielding(self) -> None:
        """So that other programs cannot starve it. Unlike a process's niceness, a session's is reset without root."""
        if self._yields:
            self._yields = False
            self._set_session_niceness(0)

    def _set_session_niceness(self, niceness: int) -> None:
        """Where the kernel shares the processors between sessions, `nice` counts only within one. See sched(7)."""
        for _ in range(5):
            try:
                Path(f"/proc/{self._process.pid}/autogroup").write_text(str(niceness))
            except BlockingIOError:
                # Ordinary users may do this only ten times a second.
                time.sleep(0.11)
                continue
            except OSError:
                pass
            return

    def is_over(self) -> bool:
        pid, status, usage = os.wait4(self._process.pid, os.WNOHANG)
        if pid:
            self._process.returncode = os.waitstatus_to_exitcode(status)
            self._processor_seconds = usage.ru_utime + usage.ru_stime
        return pid != 0 or time.monotonic() - self._began > JOB_SECONDS_MAX

    def stop(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()

    def finish(self) -> Outcome:
        code: int | None = self._process.poll()
        self.stop()
        if not self.job.tests and code in (0, SKIPPED):
            return Outcome(1, [], None) if code == 0 else Outcome(0, [self.job.name], None)
        ended, skipped = set(self._instants("testEnded")), set(self._instants("testSkipped"))
        missing: list[str] = sorted(self.job.tests - ended - skipped)
        if code == 0 and not missing:
            if "NOVATION_MEASURE" in os.environ:
                print(self._output())
            return Outcome(len(ended), sorted(skipped), None)
        reason: str = f"stopped after {JOB_SECONDS_MAX} s" if code is None else f"exit code {code}"
        if missing:
            reason += f"; {len(missing)} tests did not finish, such as {missing[0]}"
        return Outcome(0, sorted(skipped), f"{self._output()}\n{self.job.name}: {reason}")

    def times(self) -> Times:
        started, ended = self._instants("testStarted"), self._instants("testEnded")
        tests: dict[str, float] = {test: ended[test] - started[test] for test in sorted(ended.keys() & started.keys())}
        return Times(time.monotonic() - self._began, self._processor_seconds, tests)

    def _output(self) -> str:
        """What the job printed, without the lines for tests that started or passed."""
        lines: list[str] = self._log.read_text(errors="replace").splitlines()
        return "\n".join(line for line in lines if not line.startswith(("◇", "✔")))

    def _instants(self, kind: str) -> dict[str, float]:
        """When each of the job's tests had an event of this kind."""
        found: dict[str, float] = {}
        for line in self._events.read_text(errors="replace").splitlines() if self._events.exists() else []:
            # A process that crashed can leave half a line.
            with contextlib.suppress(json.JSONDecodeError):
                payload = json.loads(line)["payload"]
                if payload.get("kind") == kind:
                    # An event adds the source location to the name.
                    found[payload.get("testID", "").rpartition("/")[0]] = payload["instant"]["absolute"]
        return {test: instant for test, instant in found.items() if test in self.job.tests}


def any_of(beginnings: set[str]) -> str:
    return f"^({'|'.join(sorted(map(re.escape, beginnings)))})"


def swift_jobs(arguments: argparse.Namespace) -> list[Job]:
    """A job with a test that matches `--full` runs at full volume."""
    base: tuple[str, ...] = (arguments.executable, "--testing-library", "swift-testing")
    listing: str = subprocess.run([*base, "--list-tests"], check=True, capture_output=True, text=True).stdout
    groups: defaultdict[str, set[str]] = defaultdict(set)
    for test in filter(re.compile(arguments.filter).search, listing.splitlines()):
        target: str = test.partition(".")[0]
        suite: str = test.partition("`")[0].rpartition("/")[0]
        groups[suite if test.startswith(BY_SUITE) and suite else target].add(test)
    jobs: list[Job] = []
    for name, tests in groups.items():
        is_waiting: bool = min(tests).startswith(WAITING)
        # One argument cannot hold the names of a large target's tests, so the shorter list is given.
        others = {test for test in listing.splitlines() if test.startswith(f"{name}.")} - tests
        options = ["--filter", any_of(tests)]
        if not name.startswith(BY_SUITE) and len(others) < len(tests):
            options = ["--filter", any_of({f"{name}."}), *(["--skip", any_of(others)] if others else [])]
        if is_waiting or arguments.serial:
            options.append("--no-parallel")
        is_full: bool = bool(arguments.full) and any(re.search(arguments.full, test) for test in tests)
        command: tuple[str, ...] = (*(["env", "NOVATION_TEST_FULL=1"] if is_full else []), *base, *options)
        jobs.append(Job(name, "waiting" if is_waiting else "computing", command, frozenset(tests)))
    return jobs


def rank(job: Job) -> int:
    return next((place for place, name in enumerate(LONGEST) if job.name.endswith(name)), len(LONGEST))


def run_all(jobs: list[Job], slots: dict[Lane, int], folder: Path) -> tuple[dict[str, Outcome], dict[str, Times]]:
    pending: list[Job] = sorted(jobs, key=rank)
    running: list[Run] = []
    outcomes: dict[str, Outcome] = {}
    times: dict[str, Times] = {}
    try:
        while pending or running:
            has_waiting = any(job.lane == "waiting" and job.name not in outcomes for job in jobs)
            if not has_waiting:
                for run in running:
                    run.stop_yielding()
            for job in list(pending):
                if sum(run.job.lane == job.lane for run in running) < slots[job.lane]:
                    pending.remove(job)
                    running.append(Run(job, folder, yields=has_waiting and job.lane == "computing"))
            time.sleep(0.1)
            for run in [run for run in running if run.is_over()]:
                running.remove(run)
                outcome = outcomes[run.job.name] = run.finish()
                verdict: str = "FAILED" if outcome.failure else "ok" if outcome.passed else "skipped"
                times[run.job.name] = run.times()
                seconds: float = times[run.job.name].wall
                print(f"[{len(outcomes):3}/{len(jobs)}] {verdict:7} {seconds:4.0f} s  {run.job.name}", flush=True)
                if outcome.failure:
                    print(outcome.failure, flush=True)
    finally:
        for run in running:
            run.stop()
    return outcomes, times


def times_table(times: dict[str, Times]) -> str:
    """Each job, the costliest first, and then its tests. Tests that run in parallel also wait for each other."""
    rows: list[str] = ["kind\twall\tprocessor\tname"]
    for name, job in sorted(times.items(), key=lambda entry: -entry[1].processor):
        rows.append(f"job\t{job.wall:.1f}\t{job.processor:.1f}\t{name}")
        rows += [f"test\t{wall:.1f}\t\t{test}" for test, wall in sorted(job.tests.items(), key=lambda entry: -entry[1])]
    return "\n".join(rows) + "\n"


def not_listed(tests: list[str], file: Path) -> list[str]:
    """The tests that match none of the file's patterns."""
    lines: list[str] = file.read_text().splitlines()
    patterns: list[str] = [line for line in lines if line and not line.startswith("#")]
    return [test for test in tests if not any(re.search(pattern, test) for pattern in patterns)]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("executable", help="the built tests")
    parser.add_argument("--filter", default="", help="run the tests whose names match this regular expression")
    parser.add_argument("--full", default="", help="run the suites that match this expression at full volume")
    parser.add_argument("--script", action="append", default=[], help="also run this command as a test")
    parser.add_argument("--network-script", action="append", default=[], help="likewise, for one that starts nodes")
    parser.add_argument("--suites", type=int, help="suites with nodes to run at once (default: 5 on 2 processors)")
    parser.add_argument("--expected-skips", type=Path, help="patterns of the tests that may skip (default: any)")
    parser.add_argument("--strict", action="store_true", help="fail if any other test skips")
    parser.add_argument(
        "--times", type=argparse.FileType("w"), metavar="FILE", help="write the seconds of each job and test"
    )
    parser.add_argument("--serial", action="store_true", help="run a job's tests one at a time, to time each alone")
    arguments: argparse.Namespace = parser.parse_args()
    try:
        re.compile(arguments.filter)
    except re.error as error:
        parser.error(f"--filter {arguments.filter!r} is not a regular expression: {error}")
    if arguments.suites is not None and arguments.suites < 1:
        parser.error(f"--suites is {arguments.suites}, and must be at least 1")
    return arguments


def main() -> int:
    arguments: argparse.Namespace = parse_arguments()
    began: float = time.monotonic()
    scripts = [Job(script, "computing", tuple(shlex.split(script))) for script in arguments.script]
    scripts += [Job(script, "waiting", tuple(shlex.split(script))) for script in arguments.network_script]
    jobs = swift_jobs(arguments) + [job for job in scripts if re.search(arguments.filter, job.name)]
    if not jobs:
        example = "ConsensusTests.Suite/test()"
        print(f"No test of this tier matches {arguments.filter!r}. Names look like {example}.", file=sys.stderr)
        return 2
    processors: int = len(os.sched_getaffinity(0))
    slots: dict[Lane, int] = {"waiting": arguments.suites or 2 * processors + 1, "computing": processors}
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="novation-tests-") as folder:
        outcomes, times = run_all(jobs, slots, Path(folder))
    if arguments.times:
        with arguments.times as file:
            file.write(times_table(times))

    skipped: list[str] = [test for outcome in outcomes.values() for test in outcome.skipped]
    surprises: list[str] = not_listed(skipped, arguments.expected_skips) if arguments.expected_skips else []
    failed: list[str] = [name for name, outcome in outcomes.items() if outcome.failure]
    for test in surprises:
        print(f"skipped, but not listed in {arguments.expected_skips}: {test}")
    for name in failed:
        print(f"failed: {name}")
    passed: int = sum(outcome.passed for outcome in outcomes.values())
    print(f"{passed} passed, {len(skipped)} skipped, {len(failed)} suites failed, {time.monotonic() - began:.0f} s")
    return 1 if failed or (surprises and arguments.strict) else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
