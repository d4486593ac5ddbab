"""How fast a backup and an export read the traffic that a running devnet has stored."""

import time
from pathlib import Path

import systems

# Each for a second: the single orders that filled the ledger, those that the backup stored, and the rows of the export.
FIGURES: tuple[str, ...] = ("storedSingle", "backedUpOrders", "exportedRows")
# So long that the orders outweigh what any backup costs.
SINGLE_SECONDS: int = 20
PATIENCE_SECONDS: int = 600


def backup_seconds(executable: Path, directory: Path) -> float:
    words = [f"--config={directory}/node0/novation.toml", f"--to={directory}/backup"]
    began = time.monotonic()
    systems.run([executable, "backup", *words], PATIENCE_SECONDS)
    return time.monotonic() - began


def exported_rows_per_second(executable: Path, directory: Path) -> float:
    began = time.monotonic()
    text = systems.run([executable, "export", "trades", f"--socket={directory}/node0/novation.sock"], PATIENCE_SECONDS)
    seconds = time.monotonic() - began
    # The first line has the headings.
    return (text.count("\n") - 1) / seconds
