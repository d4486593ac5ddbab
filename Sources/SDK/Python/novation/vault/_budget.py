"""Bounds what a payer spends on gas. Withdrawals have no fee, so a flood of them could otherwise drain its key."""

_DAY_SECONDS: int = 86_400


class GasBudget:
    """A token bucket that refills evenly in a day. Amounts are in wei, and times in Ethereum's seconds.

    Only the payer uses its key, so every fall of the balance is gas, whether the transaction succeeded or not.
    """

    def __init__(self, daily: int) -> None:
        self._daily: int = daily
        self._spent: int = 0
        # The balance and the time of the last note.
        self._last: tuple[int, int] | None = None

    @property
    def left(self) -> int:
        return self._daily - self._spent

    def note_balance(self, balance: int, now: int) -> None:
        earlier_balance, earlier = self._last or (balance, now)
        refilled = self._daily * max(0, now - earlier) // _DAY_SECONDS
        self._spent = max(0, self._spent - refilled) + max(0, earlier_balance - balance)
        self._last = balance, max(now, earlier)
