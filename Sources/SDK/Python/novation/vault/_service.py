"""Runs a service's duties until it is told to stop. Each has a thread, so a slow one never delays another."""

import signal
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ._health import Health
from ._log import log
from ._monitoring import MonitoringServer

# A service keeps nothing that it would have to save, so it does not wait long for a node that hangs.
_STOP_SECONDS: int = 2


@dataclass(frozen=True)
class Duty:
    """`perform` is called again `pause` seconds after it has ended. What it raises is the problem of `name`."""

    name: str
    perform: Callable[[], None]
    pause: float


def serve(name: str, duties: Sequence[Duty], health: Health, metrics_address: tuple[str, int] | None) -> None:
    """Returns after SIGTERM or SIGINT."""
    # Threads inherit the mask, so these signals wait for `sigwait`.
    stop_signals = {signal.SIGTERM, signal.SIGINT}
    signal.pthread_sigmask(signal.SIG_BLOCK, stop_signals)
    stop = threading.Event()
    untried = {duty.name for duty in duties}

    def repeat(duty: Duty) -> None:
        while not stop.is_set():
            try:
                duty.perform()
                health.clear(duty.name)
            except Exception as error:
                health.note_failure(duty.name, error)
            untried.discard(duty.name)
            stop.wait(duty.pause)

    if metrics_address:
        server = MonitoringServer(metrics_address, name, health, lambda: bool(untried))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        log(f"metrics on {metrics_address[0]} port {server.server_address[1]}")
    log(f"{name} started")
    threads = [threading.Thread(target=repeat, args=(duty,), daemon=True) for duty in duties]
    for thread in threads:
        thread.start()

    signal.sigwait(stop_signals)
    stop.set()
    deadline = time.monotonic() + _STOP_SECONDS
    for thread in threads:
        thread.join(max(0, deadline - time.monotonic()))
    log(f"{name} stopped")
