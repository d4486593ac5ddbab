"""The soak's judges must pass what is flat and fail what leaks or pauses."""

import unittest
from collections.abc import Callable

from flatness import Usage, judge_flatness
from growth import MemoryHistory
from judges import Gap, Point, Verdict, longest_gap, table, trend

SECONDS = 1800


def series(value: Callable[[int], float], seconds: int = SECONDS) -> list[Point]:
    return [Point(second, value(second)) for second in range(0, seconds + 1, 2)]


def memory(value: Callable[[int], float], age: Callable[[int], int] = lambda second: second) -> MemoryHistory:
    history = MemoryHistory()
    for second in range(0, SECONDS + 1, 2):
        history.add(second - age(second), Point(second, value(second)))
    return history


def healthy() -> dict[str, Usage]:
    """Both warm up for five minutes; `restarted` does so again every four."""

    def usage(age: Callable[[int], int]) -> Usage:
        return Usage(
            memory=memory(lambda second: 30 + min(age(second), 300) / 10, age),
            descriptors=series(lambda second: 30 + second % 6),
            disk=series(lambda second: min(age(second), 180)),
            journal=series(lambda second: 1 + second % 170 / 10),
        )

    return {"survivor": usage(lambda second: second), "restarted": usage(lambda second: second % 240)}


def failures(usage: dict[str, Usage], seconds: int = SECONDS, speedup: float = 0) -> list[str]:
    heights = series(lambda second: 50 * (second + speedup * max(0, second - seconds / 2)))
    return [row.name.strip() for row in judge_flatness(usage, heights, "survivor", seconds, 300) if not row.passed]


class GapTests(unittest.TestCase):
    def test_finds_the_longest_gap_in_any_order(self) -> None:
        self.assertEqual(longest_gap([9, 1, 2, 8], 0, 10), Gap(6, 2))

    def test_silence_at_either_end_counts(self) -> None:
        self.assertEqual(longest_gap([7, 8, 9], 0, 10), Gap(7, 0))
        self.assertEqual(longest_gap([1, 2], 0, 10), Gap(8, 2))

    def test_moments_outside_the_period_do_not_count(self) -> None:
        self.assertEqual(longest_gap([-50, 60], 0, 10), Gap(10, 0))


class TrendTests(unittest.TestCase):
    def test_a_steady_leak_shows_in_full(self) -> None:
        self.assertAlmostEqual(trend(series(lambda second: second / 100), 900, 1800) or 0, 9)

    def test_spikes_and_a_sawtooth_are_flat(self) -> None:
        self.assertEqual(trend(series(lambda second: 500 if second > 1750 else 50), 900, 1800), 0)
        self.assertAlmostEqual(trend(series(lambda second: second % 60), 900, 1800) or 0, 0, delta=3)

    def test_missing_samples_give_no_figure(self) -> None:
        self.assertIsNone(trend(series(lambda _: 1, seconds=1300), 900, 1800))


class FlatnessTests(unittest.TestCase):
    def test_warming_up_and_restarts_pass(self) -> None:
        self.assertEqual(failures(healthy()), [])

    def test_a_memory_leak_of_3_kib_a_second_fails(self) -> None:
        usage = healthy()
        usage["survivor"].memory = memory(lambda second: 60 + second * 3 / 1024)
        self.assertEqual(failures(usage), ["survivor: memory growth"])

    def test_memory_that_grows_with_each_restart_fails(self) -> None:
        usage = healthy()
        usage["restarted"].memory = memory(lambda second: 50 + second // 240 * 12, lambda second: second % 240)
        self.assertEqual(failures(usage), ["second half, restarted: median above that"])

    def test_a_descriptor_lost_in_every_other_fault_fails(self) -> None:
        usage = healthy()
        usage["survivor"].descriptors = series(lambda second: 30 + second // 120)
        self.assertEqual(failures(usage), ["second half, survivor: growth"])

    def test_files_that_pile_up_across_restarts_fail(self) -> None:
        usage = healthy()
        usage["restarted"].disk = series(lambda second: 180 + second // 240 * 10)
        self.assertEqual(failures(usage), ["second half, restarted: peak above that"])

    def test_disk_may_follow_the_block_rate_and_no_more(self) -> None:
        usage = healthy()
        usage["survivor"].disk = series(lambda second: 180 if second < 1000 else 270)
        self.assertEqual(failures(usage, speedup=0.5), [])
        self.assertEqual(failures(usage, speedup=0.2), ["second half, survivor: peak above that"])

    def test_a_journal_that_is_never_rewritten_fails(self) -> None:
        usage = healthy()
        usage["survivor"].journal = series(lambda second: second / 10)
        self.assertEqual(failures(usage), ["disk: largest journal"])

    def test_a_node_without_samples_fails(self) -> None:
        self.assertEqual(len(failures({**healthy(), "restarted": Usage()})), 3)

    def test_a_short_run_does_not_mistake_warming_up_for_a_leak(self) -> None:
        self.assertEqual(failures(healthy(), seconds=240), [])


class TableTests(unittest.TestCase):
    def test_shows_each_value_beside_its_limit(self) -> None:
        rows = [Verdict("sent", 1200, None), Verdict("pause", 5.5, 5, "s"), Verdict("lost", 0, 0)]
        self.assertEqual(
            table(rows).splitlines(),
            [
                "check  measured   limit",
                "sent      1,200       -",
                "pause    5.50 s  5.00 s  FAILED",
                "lost          0       0  ok",
            ],
        )
