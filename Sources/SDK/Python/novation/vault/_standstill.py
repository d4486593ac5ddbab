"""Tells a network that has halted from a node that is only catching up, is cut off, or waits for its disk."""

from ._ledger import Position


class Standstill:
    """It goes by what the node has achieved. A node's word that it is syncing rests on what other validators claim."""

    def __init__(self) -> None:
        self._position: Position | None = None
        self._since: float = 0

    def seconds(self, position: Position, now: float) -> float:
        """For how long the node has been seen at this position, with another validator connected each time.

        A node whose disk hangs stands still while the others go on. Its own report of that counts, because no forger
        can cause it. The heights that its peers claim do not.
        """
        if position != self._position:
            self._position, self._since = position, now
        return now - self._since if position.has_peers and not position.is_disk_stuck else 0
