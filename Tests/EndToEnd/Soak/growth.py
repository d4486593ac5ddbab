"""Judges the rate at which a process retains memory. The limit does not depend on the size of the process.

Each incarnation is cut into windows after its warm-up. What it retains at a window is the least that it holds from then
on, which ignores spikes, and a sawtooth of up to two windows. Its largest rise between two windows is left out, because
a table may grow once. A leak shows in all the other rises.
"""

import itertools
import statistics
from collections import defaultdict
from typing import NamedTuple

from judges import Point, Verdict

HOUR = 3600
WINDOW_SECONDS = 180
RISES_MIN = 2
# In MiB an hour: just below one step of malloc's heap, which is 128 KiB, in each window.
GROWTH_LIMIT = 2.0


class BoundedTable(NamedTuple):
    """It still fills after the warm-up, and excuses no growth once the process is older than `full_after_seconds`."""

    mib_per_hour: float
    full_after_seconds: float


class Profile(NamedTuple):
    """How a kind of process grows without a leak."""

    warm_up_seconds: float
    tables: tuple[BoundedTable, ...] = ()

    @property
    def shortest_run(self) -> float:
        """In which a process that is never restarted must get a verdict, with half a minute for missed samples."""
        return self.warm_up_seconds + (RISES_MIN + 2) * WINDOW_SECONDS + 30

    def limit(self, age: float) -> float:
        return GROWTH_LIMIT + sum(table.mib_per_hour for table in self.tables if age < table.full_after_seconds)


# Half an hour of them, in at most 1.5 MiB.
INDEX_PRICES = BoundedTable(3, 1800)
# The hashes of the last 131,072 transactions of a validator's lane, at 10 a second and about 80 bytes each.
LANE_HASHES = BoundedTable(3, 131_072 / 10)
# 8,192 blocks for streams, of about 1 KiB. Under light load they take an hour or more, and at most a heartbeat each.
STREAM_BLOCKS = BoundedTable(8, 8192)
# Under load, the blocks for streams and 211 s of nonces fill during the warm-up.
LOADED_NODE = Profile(450, (INDEX_PRICES, LANE_HASHES))
QUIET_NODE = Profile(450, (INDEX_PRICES, STREAM_BLOCKS))
# Signers, attesters and watchers hold a shard's state.
SHARD_SERVICE = Profile(240, (INDEX_PRICES,))
PLAIN_SERVICE = Profile(240)


class Rise(NamedTuple):
    mib: float
    age: float


class MemoryHistory:
    """The samples of one node or service, in MiB."""

    def __init__(self) -> None:
        self._incarnations: defaultdict[int, list[Point]] = defaultdict(list)

    def add(self, pid: int, sample: Point) -> None:
        self._incarnations[pid].append(sample)

    @property
    def samples(self) -> list[Point]:
        return sorted(itertools.chain(*self._incarnations.values()))

    def judge_growth(self, name: str, profile: Profile, is_required: bool) -> Verdict:
        """A process that never ran for long enough has no figure, which fails if one `is_required`."""
        incarnations = list(self._incarnations.values())
        rises = [rise for samples in incarnations for rise in sorted(self._rises(samples, profile))[:-1]]
        title = f"{name}: memory growth"
        if len(rises) < RISES_MIN:
            return Verdict(title, None, GROWTH_LIMIT if is_required else None, "MiB/h")
        rate = statistics.fmean(rise.mib for rise in rises) * HOUR / WINDOW_SECONDS
        return Verdict(title, rate, statistics.fmean(profile.limit(rise.age) for rise in rises), "MiB/h")

    @staticmethod
    def _rises(samples: list[Point], profile: Profile) -> list[Rise]:
        began, lifetime = samples[0].seconds, samples[-1].seconds - samples[0].seconds
        windows = int((lifetime - profile.warm_up_seconds) // WINDOW_SECONDS)
        ages = [profile.warm_up_seconds + number * WINDOW_SECONDS for number in range(windows)]
        retained = {age: min(one.value for one in samples if one.seconds - began >= age) for age in ages}
        return [Rise(retained[later] - retained[age], age) for age, later in itertools.pairwise(ages)]
