"""The files in which a user's clients remember the networks that they have met (docs/spec/market/order-entry.md).

The command and the Swift library share them. `nodes/HOST:PORT` holds the chain ID that a URL served first, and
`chains/CHAIN.json` is the trust file of that chain, with the first key that was seen. A file appears whole and is never
replaced. Of two writers the first one wins, and the second is compared with it.
"""

import json
import os
import tempfile
from contextlib import suppress
from pathlib import Path

import httpx

from ._errors import ReadError, advise
from ._key_memory import known_folder
from ._wire import hex32

_FILE_BYTES_MAX: int = 64 << 20
_IMPOSTOR: str = "the node may be an impostor; if validators whom you trust confirm the new"


class KnownNodes:
    """In `$XDG_DATA_HOME/novation/known`, or below `~/.local/share`."""

    def __init__(self) -> None:
        self._folder: Path | None = known_folder()

    def admit(self, chain_id: str, url: str) -> None:
        """Remembers the chain of a new node. Raises `ReadError` if the node has served another."""
        found = self._first_content(f"nodes/{_name_of(url)}", chain_id + "\n")
        if found is None:
            return
        path, content = found
        try:
            known = hex32(content.decode().partition("\n")[0], "the chain ID").hex()
        except ValueError:
            raise _damaged(path) from None
        if known != chain_id:
            change = f"{url} serves the chain {chain_id}, but it served {known} before"
            raise ReadError(f"{change}: {_IMPOSTOR} chain, delete {path}", "wrongChain")

    def group_key(self, chain_id: str, offered: str | None) -> str | None:
        """The key where trust in the chain starts: `offered`, if it had none. A new node offers none."""
        found = self._first_content(f"chains/{chain_id}.json", offered and _trust_file(chain_id, offered))
        if found is None:
            if offered:
                place = self._folder or "a home directory"
                advise(f"the group key cannot be remembered in {place}: set XDG_DATA_HOME, or give group_key")
            return offered
        path, content = found
        try:
            stored = json.loads(content)
            chain, known = (hex32(stored[name], name).hex() for name in ("chainId", "groupKey"))
        except (ValueError, LookupError, TypeError, RecursionError):
            raise _damaged(path) from None
        if chain != chain_id:
            raise _damaged(path)
        return known

    def refusal(self, chain_id: str, offered: str, known: str, url: str) -> ReadError:
        """For a node whose key does not follow from the remembered one."""
        change = f"{url} shows the group key {offered}, but this network's was {known} before"
        return ReadError(f"{change}: {_IMPOSTOR} key, delete {self._folder}/chains/{chain_id}.json", "wrongKey")

    def _first_content(self, name: str, text: str | None) -> tuple[Path, bytes] | None:
        """The file's content, after `text` was written to it if it was missing. None if there still is no file."""
        if self._folder is None:
            return None
        path = self._folder / name
        if text and not os.path.exists(path):
            with suppress(OSError):
                _create(path, text)
        if not os.path.exists(path):
            return None
        try:
            with path.open("rb") as file:
                return path, file.read(_FILE_BYTES_MAX)
        except OSError as error:
            raise ReadError(f"cannot read {path} ({error.strerror}): fix that, or give group_key", "badFile") from None


def _create(path: Path, text: str) -> None:
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", dir=path.parent, suffix=".tmp") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
        os.link(file.name, path)


def _name_of(url: str) -> str:
    parts = httpx.URL(url)
    port = parts.port or (443 if parts.scheme == "https" else 80)
    return f"{parts.raw_host.decode()}:{port}" + parts.raw_path.decode().rstrip("/").replace("/", "%2F")


def _trust_file(chain_id: str, group_key: str) -> str:
    """As `novation verify --trust` begins one, before a proof has shown the validators."""
    unproven = {"retiredKeys": [], "committee": [], "height": 0, "timestamp": "1970-01-01T00:00:00Z"}
    return json.dumps({"chainId": chain_id, "groupKey": group_key, **unproven}, indent=2) + "\n"


def _damaged(path: Path) -> ReadError:
    return ReadError(f"{path} is damaged: delete it, and the node's present answer is remembered", "badFile")
