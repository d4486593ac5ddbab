"""Judges whether memory, descriptors and disk are flat over the second half of a soak.

A restart hides a leak, so one validator, the survivor, is only ever paused, and its trend is judged. The others begin
anew after each fault; they must stay at or below the levels of the first half.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field

from judges import Point, Verdict, excess, level, peak, trend

MIB = 1 << 20
# The node's bounded caches fill within this time under load; the largest holds 8,192 blocks.
CACHE_FILL_SECONDS = 450
# Of the survivor's level. The allocator keeps what a burst needed, such as catching up after a pause.
MEMORY_TOLERANCE = 0.05
# A restarted node has also replayed its journal and caught up.
RESTARTED_MEMORY_TOLERANCE = 0.25
# Requests in flight and two checkpoint files come and go. One descriptor lost per fault would be 15.
DESCRIPTOR_TOLERANCE = 6
# A ledger's file is as large as its busiest retention period needed, and the block rate varies.
DISK_TOLERANCE = 0.10
# The journal is a sawtooth: it is rewritten at the first commit after it has passed 16 MiB.
JOURNAL_LIMIT = 20 * MIB


@dataclass
class Usage:
    """What one validator used over time; sizes are in MiB."""

    memory: list[Point] = field(default_factory=list)
    descriptors: list[Point] = field(default_factory=list)
    # Everything in its home but the journal.
    disk: list[Point] = field(default_factory=list)
    journal: list[Point] = field(default_factory=list)


def judge_flatness(usage: Mapping[str, Usage], survivor: str, seconds: float, keep_seconds: float) -> list[Verdict]:
    """If the first half is too short to reach a steady state, memory or disk is reported without a limit."""
    return [
        *judge_memory(usage, survivor, seconds),
        *judge_descriptors(usage, survivor, seconds),
        *judge_disk(usage, seconds, is_steady=seconds / 2 >= 2 * keep_seconds),
    ]


def judge_memory(usage: Mapping[str, Usage], survivor: str, seconds: float) -> list[Verdict]:
    half = seconds / 2
    baseline = peak(usage[survivor].memory, 0, half)
    verdicts = [Verdict(f"memory: {survivor}'s peak in the first half", baseline, None, "MiB")]
    for name, used in usage.items():
        if name == survivor:
            what, measured, tolerance = "growth", trend(used.memory, half, seconds), MEMORY_TOLERANCE
        else:
            what, tolerance = "median above that", RESTARTED_MEMORY_TOLERANCE
            measured = excess(level(used.memory, half, seconds), baseline)
        limit = tolerance * (baseline or 0) if half >= CACHE_FILL_SECONDS else None
        verdicts.append(Verdict(f"  second half, {name}: {what}", measured, limit, "MiB"))
    return verdicts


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


def judge_disk(usage: Mapping[str, Usage], seconds: float, is_steady: bool) -> list[Verdict]:
    half = seconds / 2
    baseline = peak([point for used in usage.values() for point in used.disk], 0, half)
    limit = DISK_TOLERANCE * (baseline or 0) if is_steady else None
    verdicts = [Verdict("disk: largest home in the first half, without its journal", baseline, None, "MiB")]
    for name, used in usage.items():
        measured = excess(peak(used.disk, half, seconds), baseline)
        verdicts.append(Verdict(f"  second half, {name}: peak above that", measured, limit, "MiB"))
    journal = peak([point for used in usage.values() for point in used.journal], 0, seconds)
    return [*verdicts, Verdict("disk: largest journal", journal, JOURNAL_LIMIT / MIB, "MiB")]
