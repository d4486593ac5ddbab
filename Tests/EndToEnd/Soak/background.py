"""Threads that repeat a step until they are stopped, and whose failures reach the main thread."""

import threading
import traceback
from collections.abc import Callable

from network import Failure


class Background:
    def __init__(self) -> None:
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []
        self._errors: list[str] = []

    def repeat(self, step: Callable[[], float]) -> None:
        """Calls `step` over and over on a new thread. It returns the seconds to wait before the next call."""

        def run() -> None:
            try:
                while not self._stopping.wait(max(0, step())):
                    pass
            except Failure as failure:
                self._errors.append(str(failure))
            except Exception:
                self._errors.append(traceback.format_exc())

        self._threads.append(threading.Thread(target=run, daemon=True))
        self._threads[-1].start()

    def check(self) -> None:
        if self._errors:
            raise Failure(self._errors[0])

    def stop(self) -> None:
        """Lets the steps that are under way finish."""
        self._stopping.set()
        for thread in self._threads:
            thread.join()
        self.check()
