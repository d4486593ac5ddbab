"""What the soaks share: their options, their scratch directory and their final report."""

import argparse
import secrets
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from judges import Verdict, table
from network import Failure, say


class Harness:
    def __init__(
        self, command: str, description: str, is_timed: bool = True, minutes: float = 30, interval: float = 60
    ) -> None:
        self.parser = argparse.ArgumentParser(prog=command, description=description.splitlines()[0])
        self._ranges: list[tuple[str, float, float]] = [("--seed", 0, 2**63)]
        add = self.parser.add_argument
        add("--executable", type=Path, default=Path(".build/novation"), help="default: build this checkout")
        add("--seed", type=int, default=secrets.randbelow(10**6), help="of faults, load and prices (default: random)")
        add("--keep-files", action="store_true", help="keep logs, ledgers and samples of a run that passes, too")
        if is_timed:
            self.add_number("--minutes", float(minutes), 1, 10_000, "length of the run")
            self.add_number("--interval", float(interval), 10, 600_000, "seconds from one fault to the next")

    def add_number(self, flag: str, default: float, least: float, most: float, meaning: str) -> None:
        self.parser.add_argument(flag, type=type(default), default=default, help=f"{meaning} (default: {default:g})")
        self._ranges.append((flag, least, most))

    def _parse(self) -> argparse.Namespace:
        options = self.parser.parse_args()
        if "minutes" in options:
            self._ranges.append(("--interval", 10, options.minutes * 60))
        for flag, least, most in self._ranges:
            if not least <= (value := getattr(options, flag[2:].replace("-", "_"))) <= most:
                self.parser.error(f"{flag} is {value:g}, but must be from {least:g} to {most:g}")
        if shutil.which(options.executable.resolve()) is None:
            self.parser.error(f"{options.executable} is not an executable")
        return options

    def conduct(self, run: Callable[[argparse.Namespace, Path, list[Verdict]], None]) -> int:
        """`run` adds to the list what it could measure, even if it then raises. Returns the exit code."""
        options = self._parse()
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.default_int_handler)
        scratch = Path(tempfile.mkdtemp(prefix="novation-soak-"))
        length = f"{options.minutes:g} minutes, " if "minutes" in options else ""
        say(f"{length}seed {options.seed}, in {scratch}")
        verdicts: list[Verdict] = []
        failure = ""
        try:
            run(options, scratch, verdicts)
        except (Failure, subprocess.TimeoutExpired) as error:
            failure = str(error)
        except KeyboardInterrupt:
            failure = "interrupted"
        if verdicts:
            print(f"\n{table(verdicts)}\n")
        if failure or not all(verdict.passed for verdict in verdicts):
            say(f"FAILED: {failure or 'see the table'}")
            say(f"logs and samples are in {scratch}")
            repeated = sys.argv[1:] if "--seed" in sys.argv else [*sys.argv[1:], "--seed", str(options.seed)]
            say(f"the same faults again: {self.parser.prog} {shlex.join(repeated)}")
            return 1
        if not options.keep_files:
            shutil.rmtree(scratch)
        say("passed")
        return 0
