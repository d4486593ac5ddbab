"""Runs each case of a promtool test file against only the alerts that it names. `AlertTests` runs this script.

Given the whole rule file, promtool evaluates every rule at every minute of every case. The results are the same
as long as no rule reads another's output and every case checks alerts by name, so this script requires both.
"""

import argparse
import re
import subprocess
import sys
import tempfile
from pathlib import Path


def only_alerts(rules: str, names: set[str]) -> str:
    """The rule file without the other alerts. A rule ends before the first line that is not indented further."""
    rule = r"(?m)^( +)- alert: (\w+)\n(?:\1 .*\n|\n)*"
    return re.sub(rule, lambda match: match[0] if match[2] in names else "", rules)


def write_cases(rules: str, tests: str, folder: Path) -> list[Path]:
    """Writes a test file and a rule file for each case, and returns the test files."""
    if re.search(r"\brecord:|\bALERTS", rules) or "promql_expr_test" in tests:
        sys.exit("a rule or a case may depend on rules that it does not name")
    header, *cases = re.split(r"(?m)^(?=  - )", tests)
    files = []
    for number, case in enumerate(cases):
        names = set(re.findall(r"alertname: (\w+)", case))
        selected = only_alerts(rules, names)
        if not names or names != set(re.findall(r"- alert: (\w+)", selected)):
            sys.exit(f"this case names no alert, or one without a rule:\n{case}")
        (folder / f"rules-{number}.yml").write_text(selected)
        files.append(folder / f"case-{number}.yml")
        files[-1].write_text(re.sub(r"(?m)^rule_files:.*", f"rule_files: [rules-{number}.yml]", header) + case)
    return files


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rules", type=Path, help="the rule file")
    parser.add_argument("tests", type=Path, help="the test file")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        files = write_cases(arguments.rules.read_text(), arguments.tests.read_text(), Path(folder))
        sys.exit(subprocess.run(["promtool", "test", "rules", *files]).returncode)


if __name__ == "__main__":
    main()
