"""Keeps opened houses, so that each is opened once and every measurement runs on a copy.

Opening a large house takes much longer than measuring it. A stored house is the directory of a stopped devnet with one
validator, and a record of how it was left.
"""

import contextlib
import hashlib
import json
import os
import re
import shutil
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

import systems

RECORD: str = "house.json"
# What these files say decides what a house holds, so a change to one of them makes the stored houses useless.
RECIPE: tuple[Path, ...] = (Path(__file__).with_name("population.py"), Path(__file__).with_name("house_opening.py"))


@dataclass(frozen=True)
class Record:
    # The devnet's files name this directory, in which it last ran.
    directory: str
    # On the node's own clock, in seconds since 1970.
    stopped_at: float
    # Those of the opening, such as its duration.
    figures: dict[str, float]


class HouseStore:
    def __init__(self, directory: Path) -> None:
        self._directory: Path = directory

    def place(self, executables: Sequence[Path], accounts: int, variant: str) -> Path:
        """Where the house belongs that these executables have run, in this order. It exists once it is complete."""
        digest = hashlib.sha256(variant.encode())
        for path in (*executables, *RECIPE):
            with path.open("rb") as file:
                digest.update(hashlib.file_digest(file, "sha256").digest())
        return self._directory / f"{executables[-1].name}-{accounts}-{digest.hexdigest()[:12]}"

    def keep(self, record: Record, place: Path) -> None:
        """Moves a stopped devnet's files into the store. An interruption leaves no house rather than a part of one."""
        with systems.scratch(self._directory) as partial:
            house = partial / "house"
            house.mkdir(mode=0o700)
            for entry in Path(record.directory).iterdir():
                shutil.move(entry, house)
            (house / RECORD).write_text(json.dumps(asdict(record)))
            house.rename(place)


@contextlib.contextmanager
def copy_of(place: Path, executable: Path, parent: Path) -> Iterator[Record]:
    """A stopped copy of a stored house, which is stopped again and deleted afterwards."""
    stored = Record(**json.loads((place / RECORD).read_text()))
    with systems.devnet_directory(executable, parent) as directory:
        systems.run(["cp", "--archive", "--reflink=auto", f"{place}/.", directory], 900)
        relocate(directory, stored.directory)
        # The node's first sync must not have to write the whole copy.
        os.sync()
        yield Record(str(directory), stored.stopped_at, stored.figures)


def relocate(directory: Path, former: str) -> None:
    """Makes a copied devnet use its own files, and a free port."""
    for file in (directory / "devnet.json", directory / "node0/novation.toml"):
        text = file.read_text().replace(former, str(directory))
        # Only the first `listen` has a value: that of the peer connections.
        file.write_text(re.sub(r'(?m)^(listen = "127\.0\.0\.1:)\d+', rf"\g<1>{systems.free_ports(1)[0]}", text))
