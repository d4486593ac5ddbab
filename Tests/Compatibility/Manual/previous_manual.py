"""Runs the examples of the previous release's manual on this checkout's executable and Python package.

It makes a mirror of the checkout that has that release's README, pages and example programs. Then it starts the tests
of today's manual with NOVATION_MANUAL set to the mirror. run.sh names the release.
"""

import argparse
import os
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

from runners import PAGES_LEFT_OUT, RUNNERS
from upgrade_steps import UPGRADE_STEPS, UpgradeStep

ROOT: Path = Path(__file__).resolve().parents[3]
PYTHON_FOLDERS: tuple[str, ...] = ("Tests/EndToEnd/Python", "Tests/EndToEnd/Vault")
EXAMPLE: re.Pattern[str] = re.compile(r"^```(sh|python)$|<!-- runbook: ", re.MULTILINE)


class Mirror:
    """A folder with a release's manual. Everything else in it is a link into the checkout."""

    def __init__(self, commit: str, folder: Path) -> None:
        self._folder: Path = folder
        manual = ["README.md", ":(glob)docs/*.md", "docs/examples"]
        archive = subprocess.run(["git", "archive", commit, *manual], cwd=ROOT, stdout=subprocess.PIPE, check=True)
        subprocess.run(["tar", "-x", "-m", "-C", folder], input=archive.stdout, check=True)
        for entry in [*ROOT.iterdir(), *(ROOT / "docs").iterdir()]:
            link = folder / entry.relative_to(ROOT)
            if entry.suffix != ".md" and not link.exists():
                link.symlink_to(entry)

    def pages_with_examples(self) -> set[str]:
        pages = self._folder.rglob("*.md")
        return {str(page.relative_to(self._folder)) for page in pages if EXAMPLE.search(page.read_text())}

    def take(self, step: UpgradeStep) -> None:
        file = self._folder / step.file
        text = file.read_text()
        if step.old not in text:
            sys.exit(f"{step.file} of the release does not contain {step.old!r}: remove that upgrade step")
        file.write_text(text.replace(step.old, step.new))


def require_announced(steps: tuple[UpgradeStep, ...]) -> None:
    newest_release = (ROOT / "CHANGELOG.md").read_text().split("\n## ")[1]
    upgrading = " ".join(newest_release.partition("\n### Upgrading")[2].partition("\n### ")[0].split())
    missing = sorted({step.announcement for step in steps if step.announcement not in upgrading})
    if missing:
        sys.exit(f"the upgrade steps in CHANGELOG.md do not mention {missing}")


def python_command(runner: str) -> str:
    file, name = runner.split()
    for folder in PYTHON_FOLDERS:
        path = ROOT / folder / file
        if path.exists() and f"def {name}" in path.read_text():
            selection = [file] if folder.endswith("Vault") else ["-p", file]
            return shlex.join([f"{folder}/run.sh", *selection, "-k", name])
    sys.exit(f"runners.py names {runner}, which is no test")


def require_swift_tests(program: str, names: list[str]) -> None:
    command = [program, "--testing-library", "swift-testing", "--list-tests"]
    listing = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    missing = [name for name in names if f"/{name}" not in listing]
    if missing:
        sys.exit(f"runners.py names {missing}, which are no tests")


def run_tests(program: str, runners: list[str], mirror: Path) -> int:
    swift_tests = [runner for runner in runners if ".py " not in runner]
    require_swift_tests(program, swift_tests)
    scripts = [python_command(runner) for runner in runners if runner not in swift_tests]
    selection = "|".join(re.escape(name) for name in [*(f"/{name}" for name in swift_tests), *scripts])
    # The release tier counts this script as one suite, so it runs only one at a time.
    command = ["deploy/dev/run-tests.py", program, "--suites", "1", "--filter", selection]
    command += [f"--network-script={script}" for script in scripts]
    command += ["--expected-skips", "Tests/expected-skips.txt"]
    if os.environ.get("NOVATION_STRICT_SKIPS"):
        command.append("--strict")
    return subprocess.run(command, cwd=ROOT, env=os.environ | {"NOVATION_MANUAL": str(mirror)}).returncode


def build_swift_example(mirror: Path) -> int:
    command = ["deploy/dev/example-package.sh", ".build/previous-example"]
    return subprocess.run(command, cwd=ROOT, env=os.environ | {"NOVATION_MANUAL": str(mirror)}).returncode


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit", help="the release's commit")
    parser.add_argument("program", help="the built Swift tests")
    parser.add_argument("files", nargs="*", metavar="FILE", help="run only the examples of these files of the manual")
    parser.add_argument("--swift", action="store_true", help="only build the example of the Swift library")
    options = parser.parse_args()
    if unknown := set(options.files) - set(RUNNERS):
        parser.error(f"runners.py has no tests for {sorted(unknown)}")

    with tempfile.TemporaryDirectory(prefix="novation-manual-") as name:
        folder = Path(name)
        mirror = Mirror(options.commit, folder)
        if missed := mirror.pages_with_examples() - {*RUNNERS, *PAGES_LEFT_OUT}:
            sys.exit(f"add the tests of {sorted(missed)} to runners.py")
        for step in UPGRADE_STEPS:
            mirror.take(step)
        runners = [runner for file in options.files or RUNNERS for runner in RUNNERS[file]]
        code = build_swift_example(folder) if options.swift else run_tests(options.program, runners, folder)
    require_announced(UPGRADE_STEPS)
    return code


if __name__ == "__main__":
    sys.exit(main())
