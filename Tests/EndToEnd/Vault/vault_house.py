"""The Novation side of a vault's test network: its validators, and what traders and operators do there.

Amounts are whole dollars, unless a name says that they are in units, which are millionths of a dollar.
"""

import json
import shutil
from collections.abc import Mapping
from decimal import Decimal
from pathlib import Path
from typing import Any

from network import Key, Program, require
from signed_proofs import Proof
from vault_processes import Member, eventually

TRADERS: tuple[str, ...] = ("alice", "bob", "carol", "whale")
# The account `operators` is also the vault's overflow account.
OPERATORS_FUNDS: int = 100
INSURANCE: int = 1_000
GENESIS_FUNDS: int = OPERATORS_FUNDS + INSURANCE


class House:
    """Creating one starts no process. Every member that it ever has stays in `members`, so that all can be stopped."""

    def __init__(self, program: Program, folder: Path) -> None:
        self.program: Program = program
        self.folder: Path = folder
        self.genesis: Path = folder / "genesis.json"
        self.members: list[Member] = []
        # Those with a seat, oldest first.
        self.validators: list[Member] = []
        # The state from which the chain has resumed, if it has.
        self._resumed_from: Path | None = None
        keys = {name: program.ask("key", "new", name, "--unencrypted") for name in (*TRADERS, "operators")}
        self.keys: dict[str, Key] = {name: Key(Path(made["path"])) for name, made in keys.items()}

    # Founding

    def found(self, count: int, custody: Mapping[str, object], sections: Mapping[str, object]) -> None:
        """`custody` replaces single terms of the genesis, and `sections` whole sections."""
        terms = ["--name", "vault-test", "--network", "test", "--listing-authority", "operators"]
        self.program.run("genesis", "create", self.genesis, *terms, "--vault", "--insurance", INSURANCE)
        funds = ["--account", self.account("operators"), "--amount", OPERATORS_FUNDS]
        self.program.run("genesis", "add", self.genesis, *funds)
        document = json.loads(self.genesis.read_text())
        document["custody"].update(custody)
        self.genesis.write_text(json.dumps(document | dict(sections)))
        self._start_chain(count)

    def resume(self, survivor: Member) -> Any:
        """Follows docs/recovery.md from a stopped node's ledger, with all new validators. Returns the export."""
        state, former = self.folder / "state", self.genesis
        export = self.program.ask("export-state", "--config", survivor.config, "--out", state)
        self.genesis, self._resumed_from = self.folder / "resumed.json", state
        origin = ["--from", state, "--former", former, "--config", survivor.config]
        self.program.run("genesis", "resume", self.genesis, *origin)
        self._start_chain(len(self.validators))
        return export

    def _start_chain(self, count: int) -> None:
        self.validators = [self._new_member() for _ in range(count)]
        for member in self.validators:
            seat = ["--validator", member.name, "--key", member.public_key, "--address", member.address]
            self.program.run("genesis", "add", self.genesis, *seat)
        for member in self.validators:
            shutil.copy(self.genesis, member.home / "genesis.json")
            self._restore_state(member)
        for member in self.validators:
            member.start()
        self.wait_until_ready()

    def _new_member(self, genesis: Path | None = None) -> Member:
        self.members.append(Member(self.folder / f"node{len(self.members)}", self.program, genesis))
        return self.members[-1]

    def _restore_state(self, member: Member) -> None:
        if self._resumed_from:
            self.program.run("restore", "--config", member.config, "--state", self._resumed_from)

    def wait_until_ready(self) -> None:
        def is_ready() -> bool:
            for member in self.validators:
                member.check_running()
            return all(member.is_ready() and member.status().get("groupKey") for member in self.validators)

        eventually("the validators to be ready", is_ready)

    # Operators

    def quorum(self) -> list[Member]:
        """As few running validators as can decide something."""
        running = [member for member in self.validators if member.process]
        return running[: 2 * len(self.validators) // 3 + 1]

    def decide(self, *proposal: object) -> None:
        """Returns once the change is in force."""
        proposer, *others = self.quorum()
        number = proposer.vote("validator", "propose", *proposal)["changeId"]
        for member in others:
            member.vote("validator", "approve", number)

        def is_pending() -> bool:
            return any(change["id"] == number for change in self.read("/v1/validators")["changes"])

        eventually(f"change {number} to come into force", lambda: not is_pending())

    def replace(self, leaver: Member) -> Member:
        """Gives the seat to a new node, and stops the leaver if it runs."""
        newcomer = self._new_member(self.genesis)
        newcomer.configure(peers=[f"{member.public_key}@{member.address}" for member in self.validators])
        self._restore_state(newcomer)
        newcomer.start()
        self.validators = [member for member in self.validators if member is not leaver] + [newcomer]
        self.decide("replace", leaver.name, newcomer.joining_line)
        self.wait_until_ready()
        seated = {row["publicKey"] for row in self.read("/v1/validators")["validators"]}
        require(seated == {member.public_key for member in self.validators}, f"{newcomer.name} did not get the seat")
        leaver.kill()
        return newcomer

    # Traders

    def withdraw(self, name: str, amount: int, destination: str, *options: object) -> int:
        """Returns the withdrawal's number. It does not ask the vault, so it also makes those that are never paid."""
        terms = ("--amount", amount, "--destination", destination, "--no-strict")
        receipt = self.ask("withdraw", *terms, "--key", name, *options)
        return int(receipt["withdrawals"][0])

    def ask(self, *words: object) -> Any:
        return self.program.ask(*words, "--socket", self.node.socket, "--timeout", "2m")

    # Reading

    @property
    def node(self) -> Member:
        return next(member for member in self.validators if member.process)

    def read(self, path: str) -> Any:
        """Waits while the network has no quorum, so that None always means that there is no such thing."""

        def answer() -> tuple[int, bytes] | None:
            status, body = self.node.request(path)
            require(status in (0, 200, 404) or status >= 500, f"{path} is answered with {status}: {body!r}")
            return (status, body) if status in (200, 404) else None

        status, body = eventually(f"an answer to {path}", answer)
        return json.loads(body) if status == 200 else None

    def identity(self) -> tuple[bytes, bytes]:
        """The chain ID and the group key, as the contract's struct `Network`."""
        status = self.read("/v1/status")
        return bytes.fromhex(status["chainId"]), bytes.fromhex(status["groupKey"])

    def account(self, name: str) -> str:
        return self.keys[name].public.hex()

    def cash(self, name: str) -> Decimal:
        account = self.read(f"/v1/accounts/{self.account(name)}")
        return Decimal(account["balances"]["USD"] if account else 0)

    def wait_for_cash(self, name: str, amount: Decimal | int) -> None:
        eventually(f"{name} to have {amount} USD", lambda: self.cash(name) == amount)

    def open_withdrawals(self) -> set[int]:
        return {row["withdrawal"] for row in self.read("/v1/withdrawals")["withdrawals"]}

    def wait_until_closed(self, *numbers: int) -> None:
        eventually(f"withdrawals {numbers} to close", lambda: self.open_withdrawals().isdisjoint(numbers))

    def proof(self, number: int) -> Proof:
        document = self.read(f"/v1/withdrawals/{number}?proof=true")["proof"]
        certificate, (row,) = document["certificate"], document["records"]
        header, root, signature = (bytes.fromhex(certificate[name]) for name in ("header", "stateRoot", "signature"))
        # A path is a count of 4 bytes, the siblings, and one last byte.
        siblings = bytes.fromhex(row["path"])[4:-1]
        path = tuple(siblings[start : start + 32] for start in range(0, len(siblings), 32))
        return Proof(header, root, (signature[:32], signature[32:]), number, bytes.fromhex(row["value"]), path)
