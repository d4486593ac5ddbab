"""What a node says beside a receipt: why it refused, by how much, and which stops outlast a position.

No proof covers any of this. It must never hide the outcome of a transaction, so whatever is malformed counts as absent.
"""

import logging
from typing import TypeVar

from ._errors import ReadError, malformed_as, printable
from ._model import Document, Model
from .models import RejectionFigures, StopWarning

M = TypeVar("M", bound=Model)

_LOG: logging.Logger = logging.getLogger("novation")


def words_of(error: object) -> tuple[str, str]:
    """The message and the hint of an error. A proof fixes its own, so the node then puts better ones into `advice`."""
    if not isinstance(error, dict):
        return "", ""
    words = error["advice"] if isinstance(error.get("advice"), dict) else error
    return printable(str(words.get("message") or "")), printable(str(words.get("hint") or ""))


def figures_of(receipt: Document) -> RejectionFigures | None:
    return _read(RejectionFigures, receipt.get("figures"))


def stop_warnings_of(receipt: Document) -> list[StopWarning]:
    rows = receipt.get("stopWarnings")
    found = (_read(StopWarning, row) for row in rows) if isinstance(rows, list) else ()
    return [warning for warning in found if warning]


def log_stop_warnings(receipt: Document) -> None:
    """Not through `warnings`, whose filters could raise after the transaction has executed."""
    for warning in stop_warnings_of(receipt):
        # A maker may replace its resting order many times a second.
        _LOG.log(logging.INFO if warning.once_filled else logging.WARNING, "%s", printable(warning.message))


def _read(kind: type[M], document: object) -> M | None:
    if not isinstance(document, dict):
        return None
    try:
        with malformed_as(ReadError, "an explanation"):
            return kind.read(document)
    except ReadError:
        return None
