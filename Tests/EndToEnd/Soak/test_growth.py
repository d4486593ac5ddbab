"""The memory judge on synthetic series."""

import itertools
import random
import unittest
from collections.abc import Callable

from flatness import judge_process_memory
from growth import HOUR, LOADED_NODE, PLAIN_SERVICE, QUIET_NODE, MemoryHistory, Profile
from judges import Point

Shape = Callable[[int], float]
HARMLESS: dict[str, Shape] = {
    "flat": lambda _: 0,
    "warm-up": lambda age: min(age, 240) / 10,
    "sawtooth": lambda age: age % 170 / 20,
    "slow sawtooth": lambda age: age % 350 / 40,
    "spikes": lambda age: 100 * (age % 200 < 20),
}


def history(shape: Shape, restarts: tuple[int, ...] = (), seconds: int = 1800) -> MemoryHistory:
    """`shape` gives the MiB at each age. Every sample also has up to 0.2 MiB of noise."""
    memory, generator = MemoryHistory(), random.Random(1)
    for pid, (start, end) in enumerate(itertools.pairwise([0, *restarts, seconds])):
        for second in range(start, end, 5):
            memory.add(pid, Point(second, shape(second - start) + generator.uniform(0, 0.2)))
    return memory


def leaking(shape: Shape, mib_per_hour: float, size: float = 2) -> Shape:
    return lambda age: size + shape(age) + mib_per_hour * age / HOUR


def step(at: int) -> Shape:
    return lambda age: 30 * (age >= at)


class GrowthTests(unittest.TestCase):
    def passes(self, memory: MemoryHistory, profile: Profile = PLAIN_SERVICE) -> bool:
        verdict = memory.judge_growth("process", profile, is_required=True)
        self.assertIsNotNone(verdict.measured)
        return verdict.passed

    def test_warm_up_sawtooth_and_spikes_pass_with_and_without_a_restart(self) -> None:
        for (name, shape), restarts in itertools.product(HARMLESS.items(), [(), (500,), (900,)]):
            self.assertTrue(self.passes(history(shape, restarts)), (name, restarts))

    def test_none_of_them_hides_a_leak(self) -> None:
        for name, shape in HARMLESS.items():
            self.assertFalse(self.passes(history(leaking(shape, 4))), name)

    def test_a_single_step_passes_at_any_time_and_hides_no_leak(self) -> None:
        for at in range(0, 1800, 50):
            self.assertTrue(self.passes(history(step(at))), at)
            self.assertFalse(self.passes(history(leaking(step(at), 3))), at)

    def test_a_slow_leak_is_measured_and_fails_at_any_size(self) -> None:
        for size in (2, 2000):
            verdict = history(leaking(HARMLESS["flat"], 3, size)).judge_growth("process", PLAIN_SERVICE, True)
            self.assertAlmostEqual(verdict.measured or 0, 3, delta=0.3)
            self.assertFalse(verdict.passed)

    def test_a_leak_in_steps_fails(self) -> None:
        self.assertFalse(self.passes(history(lambda age: age // 500)))

    def test_a_restart_at_any_time_hides_no_leak_of_a_small_process(self) -> None:
        for restart, (rate, failed) in itertools.product(range(100, 1800, 100), [(0, 0), (4, 1)]):
            memory = history(leaking(HARMLESS["flat"], rate), (restart,))
            verdicts = judge_process_memory("relayer", memory, PLAIN_SERVICE, False, 1800)
            self.assertEqual([one.name for one in verdicts if not one.passed], ["relayer: memory growth"] * failed)

    def test_a_bounded_table_excuses_only_its_own_rate(self) -> None:
        self.assertTrue(self.passes(history(leaking(HARMLESS["warm-up"], 6)), LOADED_NODE))
        self.assertFalse(self.passes(history(leaking(HARMLESS["warm-up"], 9)), LOADED_NODE))

    def test_a_bounded_table_must_stop_growing(self) -> None:
        self.assertTrue(self.passes(history(lambda age: 8 * min(1, age / HOUR), seconds=4 * HOUR), QUIET_NODE))
        self.assertFalse(self.passes(history(lambda age: 8 * age / HOUR, seconds=4 * HOUR), QUIET_NODE))

    def test_a_survivor_must_have_a_figure_in_a_long_run(self) -> None:
        for seconds, passed in [(600, True), (1800, False)]:
            (verdict,) = judge_process_memory("node0", history(step(0), seconds=600), QUIET_NODE, True, seconds)
            self.assertEqual((verdict.measured, verdict.passed), (None, passed))
