"""Which executable the demos get, and which tier compiles each test target."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

# A real build takes minutes, so this one compiles a program that prints the name of its build.
COMPILE = r"""#!/usr/bin/env bash
echo "$1" >>compiled
folder=.build/builds/$1/release
[ "$1" != release ] || folder=.build/release
mkdir -p "$folder"
clang -static -x c - -o "$folder/$3" <<<"int puts(const char *); int main() { puts(\"$1\"); }"
"""


class ExecutableTests(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree("deploy", self.root / "deploy")
        (self.root / "deploy/dev/compile.sh").write_text(COMPILE)
        for name in "Package.swift", "Sources/A.swift", "Sources/B.swift", "Tests/ATests/A":
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).touch()

    def build(self, *arguments: str) -> tuple[str, str]:
        """What was compiled, and what the demos then run."""
        (self.root / "compiled").write_text("")
        command = ["env", "-u", "SUDO_USER", str(self.root / "deploy/build.sh"), *arguments]
        subprocess.run(command, check=True, capture_output=True)
        chosen = subprocess.check_output([self.root / ".build/bin/novation"], text=True)
        return (self.root / "compiled").read_text().strip(), chosen.strip()

    def test_the_demos_use_the_optimised_executable_while_it_is_up_to_date(self) -> None:
        self.assertEqual(self.build("any"), ("quick", "quick"))
        self.assertEqual(self.build(), ("release", "release"))
        self.assertEqual(self.build("any"), ("", "release"))
        self.assertEqual(self.build("quick"), ("quick", "release"))
        (self.root / "Sources/A.swift").write_text("changed")
        self.assertEqual(self.build("any"), ("quick", "quick"))

    def test_the_laboratory_is_built_only_on_request_and_beside_the_executable(self) -> None:
        self.build("any", "--lab")
        self.assertEqual(subprocess.check_output([self.root / ".build/quick/novation-lab"]), b"quick\n")
        self.build()
        self.assertFalse((self.root / ".build/novation-lab").exists())
        self.build("any", "--lab")
        self.assertEqual(subprocess.check_output([self.root / ".build/novation-lab"]), b"release\n")

    def test_installing_compiles_only_when_the_optimised_executable_is_stale(self) -> None:
        self.build("quick")
        self.assertFalse((self.root / ".build/novation").exists())
        self.assertEqual(self.build("install"), ("release", "release"))
        self.assertEqual(self.build("install"), ("", "release"))
        (self.root / "Package.resolved").write_text('"revision" : "1"')
        self.assertEqual(self.build("install"), ("release", "release"))
        (self.root / "Sources/B.swift").unlink()
        self.assertEqual(self.build("install"), ("release", "release"))


class TierTests(unittest.TestCase):
    def targets(self, function: str) -> set[str]:
        command = ["bash", "-c", f"source deploy/dev/common.sh && {function}"]
        return set(subprocess.check_output(command, text=True).split())

    def test_every_target_is_in_one_tier(self) -> None:
        tiers = [self.targets(f"{tier}_targets") for tier in ("quick", "checked", "release")]
        self.assertTrue(all(tiers))
        self.assertCountEqual([target for tier in tiers for target in tier], self.targets("test_targets Tests"))

    def test_the_quick_tier_has_every_area(self) -> None:
        quick = self.targets("quick_targets")
        for area in Path("Tests/Unit").iterdir():
            self.assertTrue(quick & {target.name for target in area.iterdir()}, area)

    def test_the_manifest_declares_every_target(self) -> None:
        """The manifest ignores a name that it does not know, so an undeclared target would never run."""
        declarations = re.findall(r'\btests\(\s*((?:"\w+"(?:, )?)+)', Path("Package.swift").read_text())
        declared = {f"{name}Tests" for names in declarations for name in re.findall(r"\w+", names)}
        self.assertEqual(declared, self.targets("test_targets Tests"))
