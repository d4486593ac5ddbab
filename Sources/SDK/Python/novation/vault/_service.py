"""Runs a service's duties until it is told to stop. Each has a thread, so a slow one never delays another."""

import signal
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ._health import Health
from ._log import log, without_url_paths
from ._monitoring import MonitoringServer
from ._notifier import notify
from ._passes import Passes

# A service keeps nothing that it would have to save, so it does not wait long for a node that hangs.
_STOP_SECONDS: int = 2
_REVIEW_SECONDS: int = 1


@dataclass(frozen=True)
class Duty:
    """`perform` is called again `pause` seconds after it has ended. What it raises is the problem of `name`."""

    name: str
    perform: Callable[[], None]
    pause: float

    def attempt(self, health: Health) -> None:
        try:
            self.perform()
            health.clear(self.name)
        except Exception as error:
            health.note_failure(self.name, error)


def serve(name: str, duties: Sequence[Duty], health: Health, metrics_address: tuple[str, int] | None) -> None:
    """Returns after SIGTERM or SIGINT."""
    # Threads inherit the mask, so these signals wait for `sigtimedwait`.
    stop_signals = {signal.SIGTERM, signal.SIGINT}
    signal.pthread_sigmask(signal.SIG_BLOCK, stop_signals)
    stop = threading.Event()
    untried = {duty.name for duty in duties}
    passes = Passes(health)

    def repeat(duty: Duty) -> None:
        while not stop.is_set():
            passes.begin(duty.name, time.monotonic())
            duty.attempt(health)
            passes.end(duty.name)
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

    while True:
        # systemd replaces a service that stops saying WATCHDOG=1.
        is_stuck = passes.review(time.monotonic()) or not all(thread.is_alive() for thread in threads)
        status = health.obstacle() or ("starting" if untried else "ready")
        notify("READY=1", f"STATUS={without_url_paths(status)}", *([] if is_stuck else ["WATCHDOG=1"]))
        if signal.sigtimedwait(stop_signals, _REVIEW_SECONDS):
            break
    notify("STOPPING=1")
    stop.set()
    deadline = time.monotonic() + _STOP_SECONDS
    for thread in threads:
        thread.join(max(0, deadline - time.monotonic()))
    log(f"{name} stopped")
