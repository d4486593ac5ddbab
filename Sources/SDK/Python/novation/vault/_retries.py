"""When a payer tries a withdrawal's step again."""

from typing import Literal, get_args

Step = Literal["request", "pay"]

_RETRY_SECONDS_MAX: int = 600


class Retries:
    """After each attempt at a step, the next waits twice as long. That also bounds the gas lost to one that reverts."""

    def __init__(self, first_delay: float) -> None:
        self._first_delay: float = first_delay
        # The last delay and its end, by withdrawal and step.
        self._delays: dict[tuple[int, Step], tuple[float, float]] = {}

    def allows(self, number: int, step: Step, now: float) -> bool:
        return (number, step) not in self._delays or now >= self._delays[number, step][1]

    def delay(self, number: int, step: Step) -> float:
        """The last one, or 0 for a step that has not been tried."""
        return self._delays.get((number, step), (0, 0))[0]

    def note_attempt(self, number: int, step: Step, now: float) -> None:
        earlier = self._delays.get((number, step))
        delay = min(2 * earlier[0], _RETRY_SECONDS_MAX) if earlier else self._first_delay
        self._delays[number, step] = delay, now + delay

    def forget(self, number: int) -> None:
        for step in get_args(Step):
            self._delays.pop((number, step), None)
