"""A trusted group key that moves forward through certified successions, and never back (REKEY-6)."""

from collections.abc import Sequence

from ._errors import ProofError, malformed_as
from ._key_memory import KeyMemory
from ._succession import Succession
from ._trees import require


class RetiredKey(ProofError):
    """A later key has replaced the proof's. The same request to an up-to-date node gives a proof that counts."""


class OtherKey(ProofError):
    """The certificate at `height` is not signed by the trusted key, and does not say by which."""

    def __init__(self, message: str, height: int) -> None:
        super().__init__(message)
        self.height: int = height


class TrustedKey:
    """The key that the user has named is only where trust starts.

    Threads can share it without a lock, so it can be pickled: a step is only ever added, and the memory decides which.
    """

    def __init__(self, start: bytes) -> None:
        self._memory: KeyMemory = KeyMemory()
        self._successors: dict[bytes, bytes] = {}
        # A slow thread may set it back, but `current` walks on from there.
        self._recent: bytes = start

    @property
    def current(self) -> bytes:
        """The newest key that any of this user's programs has verified, and the only one whose certificates count."""
        key, passed = self._recent, set()
        while successor := self._successors.get(key) or self._memory.successor(key):
            if key in passed:
                raise self._memory.damage(key)
            passed.add(key)
            key = self._successors.setdefault(key, successor)
        self._recent = key
        return key

    def knows(self, key: bytes) -> bool:
        """Whether it is the current key or a retired one."""
        return key == self.current or key in self._successors

    def follow(self, printed: Sequence[str], chain: bytes) -> None:
        """Follows those successions, oldest first, that lead on from the current key.

        Raises `ProofError` for one that this key has not signed, and if a retired key has signed a second successor.
        """
        steps = len(self._successors)
        try:
            with malformed_as(ProofError, "a succession of the group key"):
                for text in printed:
                    self._take(Succession.read(bytes.fromhex(text)), chain)
        finally:
            if len(self._successors) != steps:
                self._memory.flush()

    def require(self, key: bytes, successions: Sequence[str], chain: bytes) -> None:
        """Raises unless a certificate under `key` counts, once the successions that came with it have been followed."""
        if key == self.current:
            return
        self.follow(successions, chain)
        trusted = self.current
        mismatch = f"the certificate is under the group key {key.hex()}, not under the trusted {trusted.hex()}"
        if key in self._successors:
            advice = "that key has been replaced, so fetch the proof again from an up-to-date node"
            raise RetiredKey(f"{mismatch}: {advice}")
        require(key == trusted, mismatch)

    def _take(self, succession: Succession, chain: bytes) -> None:
        old, new = succession.old_key, succession.new_key
        if old not in self._successors and old == self.current:
            unsigned = f"the succession to {new.hex()} is not signed by the trusted group key {old.hex()}"
            require(succession.is_signed(chain), unsigned)
            # Another thread may have taken this very step, and more, during the check.
            is_circle = (new == old or new in self._successors) and self._successors.get(old) != new
            require(not is_circle, f"a succession leads back to the group key {new.hex()}")
            self._successors.setdefault(old, self._memory.note(old, new))
        # An honest key names one successor. The first stays trusted, or any retired key could stop a client.
        if self._successors.get(old, new) != new and succession.is_signed(chain):
            raise ProofError(
                f"FORGERY: the group key {old.hex()} has certified two successors, first {self._successors[old].hex()} "
                f"and now {new.hex()}. Ask validators whom you trust which is theirs. Only if it is the second, delete "
                f"{self._memory.path(old)} and any trust file that followed it, and pin that key"
            )
