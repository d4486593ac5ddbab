"""A copy of a stopped devnet on ports of its own, and the messages about a damaged file in it."""

import contextlib
import json
import re
import socket
import subprocess
from collections.abc import Callable
from pathlib import Path

from child import Child
from cluster import Validator
from network import Key, Program, require, wait


class Site(contextlib.ExitStack):
    """Leaving it ends its processes. Copies share their keys, so they must never reach each other."""

    def __init__(self, executable: Path, folder: Path) -> None:
        super().__init__()
        self.folder, self.program = folder, Program(executable, folder)
        self.validators = [Validator(home, self.program) for home in sorted(folder.glob("node?"))]
        self.observers = [Validator(home, self.program) for home in sorted(folder.glob("observer?"))]
        self._children: list[Child] = []
        self._chain = bytes.fromhex(json.loads((folder / "devnet.json").read_text())["chainId"])
        nodes = self.validators + self.observers
        addresses = {node: self.reserve_address() for node in nodes}
        self.entries = {node: f"{index}@{addresses[node]}" for index, node in enumerate(self.validators)}
        for node in nodes:
            peers = [entry for other, entry in self.entries.items() if other is not node]
            node.configure(listen=addresses[node], peers=peers)
            node.configure(home=".", genesis="genesis.json", key="identity.key", socket="novation.sock")
            (node.home / "genesis.json").write_bytes((folder / "genesis.json").read_bytes())
            self.adopt(node)

    def reserve_address(self) -> str:
        """A socket that is bound but does not listen keeps the port from everybody who does not ask for it."""
        holder = self.enter_context(socket.socket())
        holder.bind(("127.0.0.1", 0))
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return f"127.0.0.1:{holder.getsockname()[1]}"

    def adopt(self, child: Child) -> None:
        child.log.write_text("")
        self._children.append(child)
        self.callback(child.kill)

    def key(self, name: str) -> Key:
        return Key(self.folder / "keys" / f"{name}.key")

    def signed_by(self, name: str) -> list[object]:
        return ["--key", self.key(name).path, "--socket", self.validators[0].socket]

    def until(self, what: str, probe: Callable[[], object], makes_blocks: bool = False) -> None:
        """Fails at once if a process ends."""

        def step() -> object:
            for child in self._children:
                child.check_running()
            if not (found := probe()) and makes_blocks:
                self.make_block()
            return found

        wait(what, step, pause=0.1)

    def make_block(self) -> None:
        self.validators[-1].submit(self.key("maker1").transfer(self._chain, self.key("maker2")))


class Witness:
    """Collects the messages that name one file."""

    def __init__(self, file: Path, program: Program, transcript: Path) -> None:
        self._program, self._transcript = program, transcript
        self._name = re.compile(re.escape(str(file)) + r"(?![\w/-]| is unencrypted)")
        self.sources: list[str] = []

    def hears(self, source: str, text: str) -> bool:
        plain = re.sub(r"/[^/\s]+/\.\.(?=/)", "", text.replace("/./", "/"))
        is_named = self._name.search(plain) is not None
        if is_named and source not in self.sources:
            self.sources.append(source)
        return is_named

    def reads_log(self, child: Child) -> bool:
        lines = child.log.read_text(errors="replace").splitlines()
        return self.hears("log", "\n".join(line for line in lines if not re.match(r"\S+ (debug|info) ", line)))

    def run(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        """A command may fail, but only in order and with the file's name."""
        done, command = self._program.attempt(*arguments, "--json"), str(arguments[0])
        with self._transcript.open("a") as transcript:
            print("$ novation", *arguments, f"\n{done.stdout}{done.stderr}exit {done.returncode}", file=transcript)
        text = done.stderr + (done.stdout if done.returncode else "")
        require(done.returncode in (0, 1, 2), f"{command} ended with {done.returncode}: {text[-500:]}")
        if command == "doctor" and done.stdout:
            text = str([finding for finding in json.loads(done.stdout)["findings"] if finding["state"] != "fine"])
        is_named = self.hears(command, text)
        require(is_named or done.returncode == 0, f"{command} failed without naming the file: {text[-700:]}")
        return done


def create_devnet(program: Program, folder: Path, *options: object, then: Callable[[], None] = lambda: None) -> None:
    """Runs `then` on a new devnet, and leaves it stopped."""
    try:
        program.run("devnet", "up", "--detach", "--dir", folder, "--clock-start", "2026-03-25T09:00Z", *options)
        then()
    finally:
        program.attempt("devnet", "down", "--dir", folder)
