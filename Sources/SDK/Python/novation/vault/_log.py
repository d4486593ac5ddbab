"""Lines on standard error."""

import re
import sys
from contextlib import suppress

from .._errors import NovationError, printable

_URL: re.Pattern[str] = re.compile(r"\b(\w+://)(?:[^\s/]*@)?([^\s/?#]*)\S*")


def without_url_paths(text: str) -> str:
    """Any URL keeps only its scheme, host and port, because one with an API key may be in the wrong option."""
    return _URL.sub(r"\1\2", text)


def log(text: str) -> None:
    line = printable(without_url_paths(text))
    # A log that cannot be written must not keep a watcher from freezing the vault.
    with suppress(OSError):
        sys.stderr.write(line + "\n")
        sys.stderr.flush()


def describe(error: Exception) -> str:
    """Only this package's own messages are known to hold no secret."""
    return str(error) if isinstance(error, NovationError) else f"an unexpected {type(error).__name__} occurred"
