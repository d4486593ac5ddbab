"""Provides a stored house for an executable: opens a new one, or upgrades the one that an earlier release opened."""

import asyncio
import time
from dataclasses import dataclass
from pathlib import Path

import house_store
import systems
from house_store import HouseStore, Record
from population import CLOCK_START, Population
from systems import say


@dataclass(frozen=True)
class Opening:
    store: HouseStore
    # Where devnets run.
    parent: Path
    accounts: int
    is_protected: bool
    has_history: bool

    def provide(self, executable: Path, opener: Path | None = None) -> Path:
        """The place of a house that `executable` has left under its newest protocol version."""
        variant = f"protected {self.is_protected}, history {self.has_history}"
        place = self.store.place([opener, executable] if opener else [executable], self.accounts, variant)
        if place.exists():
            say(f"    using the house in {place}")
        elif opener:
            with house_store.copy_of(self.provide(opener), executable, self.parent) as record:
                self.store.keep(asyncio.run(self._upgrade(executable, record)), place)
        else:
            words = ["--validators=1", f"--clock-start={CLOCK_START}", *(["--protected"] if self.is_protected else [])]
            with systems.devnet(executable, self.parent, *words) as directory:
                self.store.keep(asyncio.run(self._open(executable, directory)), place)
        return place

    async def _open(self, executable: Path, directory: Path) -> Record:
        house = Population(executable, directory, self.accounts, self.has_history)
        node, began = house.nodes[0], time.monotonic()
        say(f"    opening {house.accounts:,} accounts: pid {node.pid}")
        async with house.priced():
            # Each copy starts after a price outage, whose grace would hold up liquidations for a minute.
            await house.decide("governance.noticeSeconds", 1)
            await house.set_grace(0)
            await house.build()
            figures = {"buildSeconds": time.monotonic() - began, "openedMegabytes": node.anonymous_megabytes()}
            await house.stop()
        return Record(str(directory), house.now(), figures | {"diskMegabytes": node.disk_megabytes()})

    async def _upgrade(self, executable: Path, record: Record) -> Record:
        """The opening's figures are left out, because they are those of the other executable."""
        house = Population(executable, Path(record.directory), self.accounts, self.has_history)
        say(f"    upgrading a house of {house.accounts:,} accounts")
        await house.start(at=record.stopped_at)
        async with house.priced():
            await house.upgrade()
            await house.stop()
        return Record(record.directory, house.now(), {"diskMegabytes": house.nodes[0].disk_megabytes()})
