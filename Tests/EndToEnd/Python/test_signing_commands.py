"""Each command that signs ends alike at a prompt, in a pipe, under sudo and with --json."""

import json
import os
import re
import shlex
import shutil
import subprocess
import unittest
from collections.abc import Iterator
from string import Template
from typing import Any, ClassVar, NamedTuple

from local_network import PATIENCE, Devnet, execute
from novation import Place
from signing_commands import CALL, MISTAKES, NOT_REQUESTS, USES

USAGE_ERROR = 2


class Ending(NamedTuple):
    code: int
    # Without its numbers, because prices and heights move between two runs.
    error: str


def signing_commands(command: dict[str, Any], path: tuple[str, ...] = ()) -> Iterator[str]:
    """A command that opens a key has an option for the key's password."""
    names = {argument.get("preferredName", {}).get("name") for argument in command.get("arguments", ())}
    if "password-file" in names and not command.get("subcommands"):
        yield " ".join(path)
    for child in command.get("subcommands", ()):
        yield from signing_commands(child, (*path, child["commandName"]))


def has_sudo() -> bool:
    return bool(shutil.which("sudo")) and subprocess.run(["sudo", "-n", "true"], capture_output=True).returncode == 0


class SigningCommandTests(unittest.TestCase):
    net: ClassVar[Devnet]
    names: ClassVar[dict[str, str]]
    sudo: ClassVar[str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.net = net = Devnet("--validators", "1")
        cls.addClassCleanup(net.stop)
        # Where sudo cannot run, this does what it does to a command: it gives it a terminal of its own, and says so.
        imitation = "SUDO_COMMAND={line} script -qec 'exec '{line} /dev/null"
        cls.sudo = f"sudo -n -u '#{os.getuid()}' sh -c 'exec '{{line}}" if has_sudo() else imitation
        client = net.client(net.socket)
        alice, bob = (net.trader(name, client) for name in ("alice", "bob"))
        combo = bob.combo({"ETH-24JUN26-2100-C": 1, "ETH-24JUN26-5250-C": -1})
        cls.names = {"BOB": bob.account, "COMBO": combo, "NODE": net.urls[0].removeprefix("http://")}
        execute(alice, Place(CALL, "buy", 1, 300, client_id=1))
        slip = {"type": "place", "instrument": CALL, "side": "buy", "quantity": "1", "price": "3650"}
        (net.folder / "actions.json").write_text(json.dumps({"actions": [slip]}))
        (net.folder / "quote.json").write_text(bob.firm_quote(alice.account, CALL, "sell", 1, 3650, lifetime=180).text)
        (net.folder / "secret").write_text("22" * 32)
        net.command("key", "new", "stranger", "--unencrypted", "--keystore", net.key_file("bob").parent)
        for step in (
            f"private create 0 --member bob --series {CALL} --key authority",
            "private fund 0 --amount 100000 --key bob",
            "private admit 0 --client alice --key bob",
            "private deposit 0 --amount 50000 --key alice",
            f"private offer 0 --client alice --leg {CALL}:1 --price 3650 --out offer.json --wallet bob --key bob",
        ):
            assert (ending := cls.end_of(cls.line(step))).code == 0, ending

    @classmethod
    def line(cls, words: str) -> str:
        environment = [f"HOME={cls.net.folder}", f"NOVATION_SOCKET={cls.net.socket}", "NO_COLOR=1"]
        key = [] if "--key" in words else ["--key", "stranger"]
        return shlex.join(["env", "-i", *environment, os.environ["NOVATION_EXECUTABLE"], *shlex.split(words), *key])

    @classmethod
    def end_of(cls, script: str) -> Ending:
        result = subprocess.run(
            ["bash", "-o", "pipefail", "-c", script],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            cwd=cls.net.folder,
            timeout=PATIENCE,
        )
        errors = re.findall(r"[eE]rror: (.*)", result.stdout)
        return Ending(result.returncode, re.sub(r"\d[\d.,]*", "N", errors[-1] if errors else "").strip())

    def at_prompt(self, line: str) -> Ending:
        """An interactive shell on a pseudo-terminal. Without the `exit`, it would replace itself with the command."""
        shell = "stty cols 500; bash --norc -ic " + shlex.quote(f"{line}; exit $?")
        return self.end_of(shlex.join(["script", "-qec", shell, "/dev/null"]))

    def common_ending(self, command: str, arguments: str) -> Ending:
        line = self.line(Template(f"{command} {arguments}").substitute(self.names))
        endings = {
            "at a prompt": self.at_prompt(line),
            "in a pipe": self.end_of(f"true | {line} 2>&1 | cat"),
            "under sudo": self.at_prompt(self.sudo.format(line=shlex.quote(line))),
            "with --json": self.end_of(f"{line} --json"),
        }
        self.assertEqual(len(set(endings.values())), 1, endings)
        return endings["in a pipe"]

    def test_every_signing_command_is_tried(self) -> None:
        description = json.loads(self.net.command("--experimental-dump-help"))["command"]
        self.assertEqual(set(signing_commands(description)), {*MISTAKES, *USES, *NOT_REQUESTS})

    def test_a_mistake_is_refused_in_every_setting(self) -> None:
        for command, (arguments, phrase) in MISTAKES.items():
            with self.subTest(command):
                code, error = self.common_ending(command, arguments)
                self.assertEqual(code, 1, error)
                self.assertRegex(error, f"nothing was signed.*{phrase}")

    def test_any_other_command_ends_alike_in_every_setting(self) -> None:
        for command, arguments in USES.items():
            with self.subTest(command):
                code, error = self.common_ending(command, arguments)
                self.assertNotEqual(code, USAGE_ERROR, f"its arguments are out of date: {error}")
                self.assertNotIn("no key named", error)

    def test_only_an_option_skips_the_check(self) -> None:
        quote = "rfq quote " + MISTAKES["rfq quote"][0]
        options = ("--strict", "--no-strict", "--allow-far-price")
        self.assertEqual([self.end_of(self.line(f"{quote} {option}")).code for option in options], [1, 0, 0])
