"""How interfaces.sh samples a pair of feature and interface, and shows it. Nothing here starts a node."""

import json
import signal
import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "deploy/dev/bench"))

import interface_timings  # noqa: E402
from interface_timings import Call, Pair  # noqa: E402


def taking(*milliseconds: float) -> Call:
    """A further call fails."""
    remaining = iter(milliseconds)
    return lambda _: next(remaining)


def measured(on_new: Call, on_large: Call, feature: str = "book", interface: str = "http") -> Pair:
    pair = Pair(feature, interface)
    pair.measure(on_new, on_large, rounds=3, timeout_seconds=60)
    return pair


class PairTests(unittest.TestCase):
    def test_the_networks_take_turns_and_only_the_first_call_is_cold(self) -> None:
        calls: list[tuple[str, bool]] = []

        def noted(network: str) -> Call:
            def call(is_first: bool) -> float:
                calls.append((network, is_first))
                return 1

            return call

        measured(noted("new"), noted("large"))
        self.assertEqual([network for network, _ in calls], ["new", "large", "large", "new"] * 2)
        self.assertEqual([is_first for _, is_first in calls], [True] * 2 + [False] * 6)

    def test_the_first_call_stands_apart_from_the_median(self) -> None:
        pair = measured(taking(900, 1, 2, 9), taking(500, 6, 5, 7))
        self.assertEqual(pair.cells()[2:], ("2.00", "6.00", "3.00", "900", "500"))

    def test_a_slow_call_is_made_once(self) -> None:
        pair = measured(taking(9, 2, 2, 2), taking(5000))
        self.assertEqual(pair.cells()[2:], ("2.00", "*5,000", "2,500", "9.00", ""))

    def test_a_timeout_passes_a_client_that_retries_and_gives_a_lower_bound(self) -> None:
        def retrying(_: bool) -> float:
            try:
                signal.raise_signal(signal.SIGALRM)
            except Exception:
                return 1
            return 2

        pair = measured(taking(9, 2, 2, 2), retrying)
        self.assertEqual(pair.cells()[2:], ("2.00", ">60,000", ">30,000", "9.00", ""))
        self.assertEqual(signal.getitimer(signal.ITIMER_REAL), (0, 0))

    def test_a_failure_gives_no_figure_and_comes_before_the_slowest(self) -> None:
        def refused(_: bool) -> float:
            raise OSError("refused")

        pairs = [measured(taking(1, 1, 1, 1), call) for call in (taking(2, 2, 2, 2), refused, taking(5000))]
        ranked = interface_timings.slowest_first(pairs)
        self.assertEqual([pair.cells()[3] for pair in ranked], ["failed", "*5,000", "2.00"])
        self.assertEqual([pair.failure for pair in ranked], ["book through http: refused", None, None])
        self.assertEqual(ranked[0].document()["large"], {"failure": "refused", "samples": []})

    def test_the_rows_of_make_bench_get_the_rounds_of_the_idle_account(self) -> None:
        pairs = [measured(taking(9, 1, 2, 3), taking(5000), *key) for key in interface_timings.IDLE_FIGURES.values()]
        samples = interface_timings.samples_of(json.loads(json.dumps({"pairs": [pair.document() for pair in pairs]})))
        self.assertEqual(tuple(samples), interface_timings.FIGURES)
        self.assertEqual((samples["ledger.new"], samples["ledger.large"]), ([1, 2, 3], [5000]))
