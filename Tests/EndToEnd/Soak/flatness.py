"""Judges whether memory, descriptors and disk are flat over the second half of a soak.

A restart hides a leak, so one validator, the survivor, is only ever paused, and its trend is judged. The others begin
anew after each fault; they must stay at or below the levels of the first half. growth.py judges leaks of memory.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from growth import LOADED_NODE, MemoryHistory, Profile
from judges import Point, Verdict, excess, largest_rise, level, peak, trend

MIB = 1 << 20
# A restarted node has replayed up to 8 MiB of journal, and the allocator cannot return the free end of each heap.
RESTARTED_MEMORY_TOLERANCE = 0.50
# Requests in flight and two checkpoint files come and go. One descriptor lost per fault would be 15.
DESCRIPTOR_TOLERANCE = 6
# Checkpoints come and go, and a ledger's free pages are never all reusable at once.
DISK_TOLERANCE = 0.10
# Four state syncs in a row keep a checkpoint, and the blocks after it, for up to this long (SYNC-4). With a shorter
# retention the faults decide how large a ledger gets.
CHECKPOINT_HOLD_SECONDS = 270
# The journal is a sawtooth: it is rewritten at the first commit after it has passed 8 MiB.
JOURNAL_LIMIT = 20 * MIB


@dataclass
class Usage:
    """What one validator used over time; sizes are in MiB."""

    memory: MemoryHistory = field(default_factory=MemoryHistory)
    descriptors: list[Point] = field(default_factory=list)
    # Everything in its home but the journal.
    disk: list[Point] = field(default_factory=list)
    journal: list[Point] = field(default_factory=list)


def judge_flatness(
    usage: Mapping[str, Usage], heights: Sequence[Point], survivor: str, seconds: float, keep_seconds: float
) -> list[Verdict]:
    """If the first half is too short to reach a steady state, memory or disk is reported without a limit."""
    return [
        *judge_memory(usage, survivor, seconds),
        *judge_descriptors(usage, survivor, seconds),
        *judge_disk(usage, heights, seconds, keep_seconds),
    ]


def judge_memory(usage: Mapping[str, Usage], survivor: str, seconds: float) -> list[Verdict]:
    baseline = peak(usage[survivor].memory.samples, 0, seconds / 2)
    verdicts = [Verdict(f"memory: {survivor}'s peak in the first half", baseline, None, "MiB")]
    for name, used in usage.items():
        is_required = name == survivor and seconds >= LOADED_NODE.shortest_run
        verdicts.append(used.memory.judge_growth(f"  {name}", LOADED_NODE, is_required))
        if name != survivor:
            verdicts.append(judge_restarts(f"  second half, {name}: median above that", used.memory, baseline, seconds))
    return verdicts


def judge_process_memory(
    name: str, memory: MemoryHistory, profile: Profile, is_survivor: bool, seconds: float
) -> list[Verdict]:
    """For processes of different kinds: one that may be restarted is also compared with its own first half."""
    growth = memory.judge_growth(name, profile, is_survivor and seconds >= profile.shortest_run)
    if is_survivor:
        return [growth]
    baseline = peak(memory.samples, 0, seconds / 2)
    return [growth, judge_restarts("  second half's median above the first's peak", memory, baseline, seconds)]


def judge_restarts(title: str, memory: MemoryHistory, baseline: float | None, seconds: float) -> Verdict:
    """Finds what grows from one incarnation to the next, such as a file that each start loads."""
    half = seconds / 2
    limit = RESTARTED_MEMORY_TOLERANCE * (baseline or 0) if half >= LOADED_NODE.warm_up_seconds else None
    return Verdict(title, excess(level(memory.samples, half, seconds), baseline), limit, "MiB")


def judge_descriptors(usage: Mapping[str, Usage], survivor: str, seconds: float) -> list[Verdict]:
    half = seconds / 2
    baseline = level(usage[survivor].descriptors, 0, half)
    verdicts = [Verdict(f"descriptors: {survivor}'s median in the first half", baseline, None)]
    for name, used in usage.items():
        if name == survivor:
            what, measured = "growth", trend(used.descriptors, half, seconds)
        else:
            what, measured = "median above that", excess(level(used.descriptors, half, seconds), baseline)
        verdicts.append(Verdict(f"  second half, {name}: {what}", measured, DESCRIPTOR_TOLERANCE))
    return verdicts


def judge_disk(
    usage: Mapping[str, Usage], heights: Sequence[Point], seconds: float, keep_seconds: float
) -> list[Verdict]:
    """A faster machine makes more blocks of the same load. If the second half had more to retain, it may need more."""
    half = seconds / 2
    baseline = peak([point for used in usage.values() for point in used.disk], 0, half)
    before, after = (largest_rise(heights, keep_seconds, start, start + half) for start in (0, half))
    tolerance = DISK_TOLERANCE + max(0, after / max(1, before) - 1)
    limit = tolerance * (baseline or 0) if CHECKPOINT_HOLD_SECONDS <= keep_seconds <= half / 2 else None
    verdicts = [
        Verdict("most blocks in a retention period, first half", before, None),
        Verdict("most blocks in a retention period, second half", after, None),
        Verdict("disk: largest home in the first half, without its journal", baseline, None, "MiB"),
    ]
    for name, used in usage.items():
        measured = excess(peak(used.disk, half, seconds), baseline)
        verdicts.append(Verdict(f"  second half, {name}: peak above that", measured, limit, "MiB"))
    journal = peak([point for used in usage.values() for point in used.journal], 0, seconds)
    return [*verdicts, Verdict("disk: largest journal", journal, JOURNAL_LIMIT / MIB, "MiB")]
