"""The generated tables of docs/spec: they are current, follow their sources, and leave nothing out."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
MODEL = "Sources/Market/ClearingModel"


def run(root: Path, *options: str) -> subprocess.CompletedProcess[str]:
    command = [str(ROOT / "deploy/dev/reference.py"), "--root", str(root), *options]
    return subprocess.run(command, capture_output=True, text=True, timeout=600)


class ReferenceTests(unittest.TestCase):
    def prepare(self, kind: str, source: str) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.page, self.source = self.root / "docs/spec/page.md", self.root / "source"
        os.makedirs(self.page.parent)
        self.page.write_text(f"Before\n\n<!-- generated: {kind} source -->\n<!-- end -->\n\nAfter\n")
        self.source.write_text((ROOT / source).read_text())
        self.assertEqual(run(self.root).returncode, 0)

    def refusal(self, file: Path, old: str, new: str, *options: str) -> str:
        file.write_text(file.read_text().replace(old, new, 1))
        before = self.page.read_text()
        result = run(self.root, *options)
        self.assertEqual((result.returncode, self.page.read_text()), (1, before))
        return result.stderr

    def test_every_table_is_current(self) -> None:
        result = run(ROOT, "--check")
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_a_changed_source_is_noticed_and_then_written(self) -> None:
        self.prepare("rejections", f"{MODEL}/Rejection.swift")
        self.assertIn("make docs", self.refusal(self.source, "The signature is invalid.", "A | B", "--check"))
        self.assertEqual(run(self.root).returncode, 0)
        self.assertRegex(self.page.read_text(), r"(?s)^Before\n.*\| 1 \| `badSignature` \| A \\\| B \|\n.*\nAfter\n$")

    def test_an_entry_without_words_is_an_error(self) -> None:
        for kind, source, old, new in (
            ("rejections", f"{MODEL}/Rejection.swift", " = 0\n", "  case novel = 255\n"),
            ("actions", f"{MODEL}/Transactions/ActionTag.swift", " = 0\n", "  case novel = 255\n"),
        ):
            with self.subTest(kind):
                self.prepare(kind, source)
                self.assertIn("novel", self.refusal(self.source, old, old + new))

    def test_prose_inside_a_block_is_not_overwritten(self) -> None:
        self.prepare("rejections", f"{MODEL}/Rejection.swift")
        self.assertIn("<!-- end -->", self.refusal(self.page, "<!-- end", "A remark.\n<!-- end"))

    def test_every_governed_parameter_is_found(self) -> None:
        source = (ROOT / MODEL / "Amendments/MarketParameter.swift").read_text()
        names = [".".join(parts) for parts in re.findall(r'Self\(\s*\d+, \.(\w+), "(\w+)"', source)]
        page = (ROOT / "docs/spec/market/clearing/parameters.md").read_text()
        # The notice is no key of a genesis section.
        self.assertEqual([name for name in names if f"\n| `{name}` |" not in page], ["governance.noticeSeconds"])

    def test_every_metric_of_an_alert_or_a_panel_is_found(self) -> None:
        used = "".join(path.read_text() for path in (ROOT / "deploy/monitoring").iterdir())
        names = set(re.findall(r"\b(novation_\w+?)(?:_bucket|_sum|_count)?\b", used))
        sources = "".join(path.read_text() for path in (ROOT / "Sources").rglob("*.swift"))
        declared = re.findall(r'(?i)\b(gauge|counter|histogram)s?\(\s*"(\w+)"', sources)
        kinds = {name: kind.lower() for kind, name in declared}
        self.assertGreater(len(names), 40)
        self.assertEqual(names - kinds.keys(), set())
        # The alerts' tests scrape no attester, and their rules take its series for gauges.
        rules = (ROOT / "deploy/monitoring/prometheus.rules.yml").read_text()
        self.assertEqual({kinds[name] for name in re.findall(r"novation_vault_\w+", rules)}, {"gauge"})
