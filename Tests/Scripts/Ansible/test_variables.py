"""What an inventory may set is a promise to operators. This reads the role's files, and does not need Ansible."""

import re
import runpy
import unittest
from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[3]
ROLE: Path = ROOT / "deploy/ansible/roles/novation"
LISTING: str = "Tests/Architecture/ansible-api.txt"


def variables(defaults: str) -> list[str]:
    """Each variable of a YAML file with its default as it is written there, on one line."""
    found: list[str] = []
    for line in defaults.splitlines():
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        if line.startswith((" ", "-")) and found:
            found[-1] += " " + line.strip()
        else:
            found.append(line.strip())
    return found


def surface() -> set[str]:
    """The variables, the keys of `novation_found` and the groups of hosts, with their types or defaults."""
    checks = runpy.run_path(str(ROLE / "filter_plugins/novation_inventory.py"))
    switches = re.findall(r'terms\.get\("(\w+)", (True|False)\)', (ROLE / "library/novation_genesis.py").read_text())
    return {
        *variables((ROLE / "defaults/main.yml").read_text()),
        *(f"novation_found.{key}: {type(example).__name__}" for key, example in checks["FOUNDING_TERMS"].items()),
        *(f"novation_found.{key} = {default}" for key, default in switches),
        *(f"group {checks[group]}" for group in ("VALIDATORS", "STANDBYS", "OBSERVERS")),
    }


class VariableTests(unittest.TestCase):
    def test_the_variables_and_their_defaults_are_the_listed_ones(self) -> None:
        declared, listed = surface(), set((ROOT / LISTING).read_text().splitlines())
        problems = [f"Removing or changing this breaks inventories: {line}" for line in sorted(listed - declared)]
        problems += [f"To promise this, add it to {LISTING}: {line}" for line in sorted(declared - listed)]
        if problems:
            self.fail("\n".join(problems))

    def test_a_default_may_have_several_lines(self) -> None:
        defaults = "# A comment.\nport: 1\n\nhosts:\n  # Another.\n  - a\n  - b\nbackup: true\n"
        self.assertEqual(variables(defaults), ["port: 1", "hosts: - a - b", "backup: true"])
