"""The parts of `make search-margin` that need neither the solver nor the engine."""

import sys
import unittest
from dataclasses import replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "deploy/dev/margin"))

import margin_markets as markets  # noqa: E402
from margin_probe import ContractRisk, Portfolio  # noqa: E402
from margin_program import MarginProgram  # noqa: E402

RISKLESS = ContractRisk(1, [0, 0], [0, 0], [0, 0], long_charge=0, short_charge=0, delta_charge=0)


def margin(risks: list[ContractRisk], portfolio: Portfolio, with_smiles: bool = True) -> float:
    return MarginProgram(risks, 1, with_smiles).margin_of(portfolio)


class ProgramTests(unittest.TestCase):
    def test_the_margin_is_the_worst_scenario_and_the_charges(self) -> None:
        risks = [replace(RISKLESS, scenarios=[-10, 30], long_charge=1, short_charge=5, delta_charge=-2)]
        self.assertEqual(margin(risks, {0: 2}), 2 * (10 + 1 + 2))
        self.assertEqual(margin(risks, {0: -2}), 2 * (30 + 5 + 2))

    def test_forwards_offset_each_other_only_within_an_expiry(self) -> None:
        future = replace(RISKLESS, scenarios=[-18, 18], forward=[-2, 3], delta_charge=1)
        self.assertEqual(margin([future, future], {0: 1, 1: -1}), 0)
        self.assertEqual(margin([future, replace(future, expiry=2)], {0: 1, 1: -1}), 2 + 3)

    def test_the_knots_of_the_smiles_add_up_and_count_as_one_scenario(self) -> None:
        risks = [replace(RISKLESS, smile=[4, 1], scenarios=[-5, 0]), replace(RISKLESS, smile=[0, 3])]
        self.assertEqual(margin(risks, {0: 1, 1: -1}), 4 + 2)
        self.assertEqual(margin(risks, {0: 1, 1: -1}, with_smiles=False), 5)


class MarketTests(unittest.TestCase):
    def test_a_recorded_move_changes_only_the_smiles_that_go_on(self) -> None:
        before = markets.generated_surface(0.5)
        later = markets.generated_surface(0.7)
        after = replace(later, index=1, slices=[replace(part, forward=1) for part in later.slices[1:]])
        [(start, move)] = markets.recorded_moves([before, replace(later, symbol="ETH"), after])
        self.assertEqual(start, before)
        self.assertEqual(move.after, replace(before, slices=[before.slices[0], *later.slices[1:]]))

    def test_every_generated_move_is_a_different_one(self) -> None:
        surface = markets.generated_surface()
        surfaces = [surface, *(move.after for move in markets.generated_moves(surface))]
        self.assertEqual(len({repr(each) for each in surfaces}), 1 + 2 * (len(markets.SHAPES) + len(surface.slices)))
