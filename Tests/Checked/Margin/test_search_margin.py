#!/usr/bin/env python3
"""Runs the margin search on generated moves, with the solver and the checked build's engine. It skips without SciPy.

An argument names another MarginProbe.
"""

import importlib.util
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "deploy/dev/margin"))

import margin_markets as markets  # noqa: E402
import search_margin  # noqa: E402
from margin_probe import Probe  # noqa: E402

PROGRAM = sys.argv[1] if len(sys.argv) > 1 else str(search_margin.PROBE)
SURFACE = markets.generated_surface()
MOVES = markets.generated_moves(SURFACE)


class SearchTests(unittest.TestCase):
    def test_margin_8_no_portfolio_loses_more_than_its_margin(self) -> None:
        with Probe(PROGRAM) as probe:
            findings = search_margin.search(probe, SURFACE, MOVES)
        for finding in findings:
            with self.subTest(finding.move):
                self.assertLessEqual(finding.bound, 1)
                self.assertEqual(finding.trial.debt, 0)
                # Where these two are far apart, the program no longer describes the engine's margin.
                self.assertAlmostEqual(finding.trial.ratio, finding.bound, delta=0.1)

    def test_a_bent_smile_leaves_a_debt_without_margin_8(self) -> None:
        bends = [move for move in MOVES if move.name.startswith("middle")]
        with Probe(PROGRAM, "smileShapesIgnored") as probe:
            findings = search_margin.search(probe, SURFACE, bends)
        self.assertGreater(max(finding.trial.ratio for finding in findings), 1.5)
        self.assertGreater(max(finding.trial.debt for finding in findings), 0)


if __name__ == "__main__":
    if importlib.util.find_spec("scipy") is None:
        print("SciPy is missing: run deploy/dev/test-tools.sh")
        sys.exit(77)
    unittest.main(argv=sys.argv[:1], buffer=True)
