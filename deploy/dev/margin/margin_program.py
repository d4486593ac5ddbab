"""The linear program that finds the portfolio which loses most in a given move, for a given initial margin.

A margin is made of sums and maxima of amounts that are linear in the positions. "The margin is at most M" can
therefore be written as linear constraints, with one further variable for each maximum. The engine supplies all
coefficients, and this file knows only how they are combined:

    margin = max(each scenario's loss,
                 the sum over the expiries of what each loses when its forward moves (Z1),
                 the sum over the expiries, and the knots of their smiles, of what each knot loses (MARGIN-8))
             + the charges for long options, for short options and for the net delta

It leaves out the floor (MARGIN-1), the vega charge (Z2) and the concentration slope. These only add margin, so the
program's optimum is an upper bound on what any portfolio really loses. The exception is a portfolio of long options
alone, whose margin may be lower (MARGIN-4). But that one cannot lose more than its margin in any move.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from margin_probe import ContractRisk, Portfolio

# The coefficient of each variable, by its number.
Row = dict[int, float]

# A worthless option needs no margin, so without this limit the program could buy more than an account may hold.
CONTRACTS_MAX = 10_000
# The smallest quantity that can be traded.
LOT = 0.001


@dataclass(frozen=True)
class Solution:
    portfolio: Portfolio
    # The loss for each dollar of the margin as the program computes it.
    ratio: float


class MarginProgram:
    """The constraints on all portfolios of some contracts whose margin is at most `budget`.

    No variable is negative. Variables 2i and 2i + 1 are the long and the short quantity of contract i, and those for
    the maxima follow. Each of `rows` must be at most 0, and `margin` at most the budget.
    """

    def __init__(self, risks: list[ContractRisk], budget: float, with_smiles: bool) -> None:
        self.budget = budget
        self.rows: list[Row] = []
        self._quantity_count = 2 * len(risks)
        self.variable_count = self._quantity_count

        listed = list(enumerate(risks))
        losses = [_loss((i, risk.scenarios[slot]) for i, risk in listed) for slot in range(len(risks[0].scenarios))]
        forward_losses: Row = {}
        smile_losses: Row = {}
        for expiry in sorted({risk.expiry for risk in risks}):
            members = [(i, risk) for i, risk in listed if risk.expiry == expiry]
            fall_and_rise = [_loss((i, risk.forward[way]) for i, risk in members) for way in (0, 1)]
            forward_losses[self._maximum(fall_and_rise)] = 1
            for knot in range(len(risks[0].smile) if with_smiles else 0):
                smile_losses[self._magnitude(_loss((i, risk.smile[knot]) for i, risk in members))] = 1

        worst_loss = self._maximum([*losses, forward_losses, smile_losses])
        delta_charge = self._magnitude(_loss((i, risk.delta_charge) for i, risk in listed))
        self.margin: Row = {worst_loss: 1, delta_charge: 1}
        for i, risk in listed:
            self.margin[2 * i] = risk.long_charge
            self.margin[2 * i + 1] = risk.short_charge

    def margin_of(self, portfolio: Portfolio) -> float:
        """A portfolio's margin as the program sees it."""
        values = [0.0] * self.variable_count
        for contract, quantity in portfolio.items():
            values[2 * contract + (quantity < 0)] = abs(quantity)
        # Each row ends with the maximum that it bounds, and comes after the rows of the maxima that it uses.
        for row in self.rows:
            *terms, (maximum, _) = row.items()
            values[maximum] = max(values[maximum], sum(values[variable] * factor for variable, factor in terms))
        return sum(values[variable] * factor for variable, factor in self.margin.items())

    def worst_portfolio(self, gains: list[float]) -> Solution:
        """The portfolio that loses most if a long position in each contract has the given gain."""
        # Only this method needs SciPy, which has no types and may not be installed.
        from scipy import optimize, sparse  # type: ignore[import-untyped, import-not-found, unused-ignore]

        rows = [*self.rows, self.margin]
        values = [value for row in rows for value in row.values()]
        row_numbers = [number for number, row in enumerate(rows) for _ in row]
        variables = [variable for row in rows for variable in row]
        loss = _loss(enumerate(gains))
        result = optimize.linprog(
            [-loss.get(variable, 0) for variable in range(self.variable_count)],
            A_ub=sparse.coo_array((values, (row_numbers, variables)), shape=(len(rows), self.variable_count)),
            b_ub=[0] * len(self.rows) + [self.budget],
            bounds=[(0, CONTRACTS_MAX if v < self._quantity_count else None) for v in range(self.variable_count)],
            method="highs",
            # The rows are dense, and simplifying them takes longer than solving the program.
            options={"presolve": False},
        )
        if not result.success:
            raise RuntimeError(f"the solver has failed: {result.message}")
        quantities = {i: float(result.x[2 * i] - result.x[2 * i + 1]) for i in range(len(gains))}
        portfolio = {i: quantity for i, quantity in quantities.items() if abs(quantity) >= LOT / 2}
        return Solution(portfolio, max(0, -result.fun) / self.budget)

    def _maximum(self, amounts: list[Row]) -> int:
        """Adds a variable that is at least each of the amounts, and returns its number."""
        variable = self.variable_count
        self.variable_count += 1
        self.rows += [{**amount, variable: -1} for amount in amounts]
        return variable

    def _magnitude(self, amount: Row) -> int:
        """Adds a variable that is at least the amount and its opposite, and returns its number."""
        return self._maximum([amount, {variable: -value for variable, value in amount.items()}])


def _loss(gains: Iterable[tuple[int, float]]) -> Row:
    """What a portfolio loses, given the number of each contract and what a long position in it gains."""
    row: Row = {}
    for contract, gain in gains:
        if gain != 0:
            row[2 * contract] = -gain
            row[2 * contract + 1] = gain
    return row
