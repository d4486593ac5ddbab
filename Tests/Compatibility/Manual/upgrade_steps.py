"""The examples of the previous release's manual that no longer run unchanged. Empty the list after each release."""

from dataclasses import dataclass


@dataclass(frozen=True)
class UpgradeStep:
    """What a reader has to change in one file of that manual. The test makes the same change, and runs the rest."""

    file: str
    old: str
    new: str
    # Words that the newest release's "Upgrading" section in CHANGELOG.md must contain.
    announcement: str


UPGRADE_STEPS: tuple[UpgradeStep, ...] = ()
