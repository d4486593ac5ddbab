"""A node or a service that runs as a child of the soak."""

import signal
import subprocess
from collections.abc import Sequence
from pathlib import Path

from network import Failure, Program, require


class Child:
    def __init__(self, name: str, program: Program, arguments: Sequence[object], log: Path) -> None:
        self.name, self.program, self.log = name, program, log
        self.arguments = [str(argument) for argument in arguments]
        self.process: subprocess.Popen[bytes] | None = None

    def start(self, *more: str) -> None:
        """The kernel kills the child when the calling thread ends, however it ends."""
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", str(self.program.path), *self.arguments, *more],
                env=self.program.environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def send(self, number: signal.Signals) -> None:
        if self.process is not None:
            self.process.send_signal(number)

    def kill(self) -> None:
        self.send(signal.SIGKILL)
        if self.process is not None:
            self.process.wait()
        self.process = None

    def terminate(self) -> None:
        """Stops it as a service manager does, and expects a clean exit."""
        if self.process is None:
            return
        self.process.terminate()
        try:
            code = self.process.wait(30)
        except subprocess.TimeoutExpired:
            raise Failure(f"{self.name} still runs 30 s after SIGTERM") from None
        self.process = None
        require(code == 0, f"{self.name} exited with {code} after SIGTERM")

    def check_running(self) -> None:
        if self.process is not None and (code := self.process.poll()) is not None:
            last = self.log.read_text(errors="replace").splitlines()[-5:]
            raise Failure("\n".join([f"{self.name} exited by itself with {code}:", *last]))
