"""Where a user's verifiers note which key has succeeded which (REKEY-6). The command and the Swift libraries share it.

`successors/OLD_KEY` is a symbolic link whose text is the key that `OLD_KEY` has certified as its successor. A link
appears whole and is never replaced, so concurrent processes need no lock. Only a verifier that already trusts the old
key ever reads it, so a stranger's proof under the stranger's key misleads nobody else.
"""

import os
from contextlib import suppress
from pathlib import Path

from ._errors import ProofError, advise
from ._wire import hex32

# The links that could not be written. They last until the process exits.
_unwritten: dict[Path, bytes] = {}


def known_folder() -> Path | None:
    """`$XDG_DATA_HOME/novation/known`, or below `~/.local/share`. None without a home directory."""
    data, home = os.environ.get("XDG_DATA_HOME", ""), os.environ.get("HOME", "")
    base = Path(data) if os.path.isabs(data) else Path(home, ".local/share") if os.path.isabs(home) else None
    return base / "novation/known" if base else None


class KeyMemory:
    def __init__(self) -> None:
        known = known_folder()
        self._folder: Path | None = known / "successors" if known else None

    def path(self, key: bytes) -> Path:
        return (self._folder or Path("successors")) / key.hex()

    def successor(self, key: bytes) -> bytes | None:
        """None if none is known. Raises `ProofError` if the link is damaged."""
        path = self.path(key)
        if path in _unwritten or self._folder is None:
            return _unwritten.get(path)
        try:
            return hex32(os.readlink(path), "the successor")
        except (FileNotFoundError, NotADirectoryError, PermissionError):
            return None
        except (OSError, ValueError):
            raise self.damage(key) from None

    def note(self, key: bytes, successor: bytes) -> bytes:
        """Notes the successor unless another is noted already, and returns the one that counts. Then call `flush`."""
        if self._folder:
            with suppress(OSError):
                self._folder.mkdir(mode=0o700, parents=True, exist_ok=True)
                self.path(key).symlink_to(successor.hex())
        if noted := self.successor(key):
            return noted
        if not _unwritten:
            advise(f"the new group key cannot be remembered in {self._folder or 'a home directory'}: set XDG_DATA_HOME")
        return _unwritten.setdefault(self.path(key), successor)

    def flush(self) -> None:
        """Makes the new links survive a loss of power."""
        if self._folder is None:
            return
        with suppress(OSError):
            descriptor = os.open(self._folder, os.O_RDONLY)
            try:
                os.fsync(descriptor)
            finally:
                os.close(descriptor)

    def damage(self, key: bytes) -> ProofError:
        return ProofError(f"{self.path(key)} is damaged: delete it, and the succession is learnt again")
