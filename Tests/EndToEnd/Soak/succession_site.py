"""An anchor whose validators are replaced, with a vault, a shard and a linked network, as children of this process."""

from pathlib import Path

from child import Child
from cluster import Validator
from deployment import PERIODS, SHARD, SPONSOR, Network, Service, open_link
from local_chain import LocalChain
from network import Program, free_port, say, wait
from seats import ChangingCluster
from succession_vault import SoakVault
from vault_processes import Member

# Enough for a bond.
FUNDS = 200_000


class Site:
    """Creating one makes the networks, and leaves them stopped.

    Users, relayers and watchers use an observer, which outlasts every validator. Each validator has two attesters of
    its own, one for the vault and one for the shard. The shard and the peer have one validator each, so that all of
    this fits on two cores.
    """

    def __init__(self, program: Program, scratch: Path, seed: int) -> None:
        self._program, self._scratch = program, scratch
        say("creating the networks")
        folder, peer = scratch / "anchor", scratch / "peer"
        self.cluster = ChangingCluster(program, folder, seed, "--vault", "--observers", 1)
        try:
            program.run("devnet", "up", "--detach", "--dir", peer, "--like", folder, "--validators", 1)
        finally:
            program.attempt("devnet", "down", "--dir", peer)
        self.anchor = Network("anchor", folder, program)
        self.observer = self.anchor.first = Validator(folder / "observer0", program)
        self.cluster.nodes.append(self.observer)
        self.peer = Network("peer", peer, program, "--synthetic-seed", seed)
        (scratch / "shard").mkdir()
        self.shard_validator = Member(scratch / "shard/node0", program)
        self.shard = Network("shard", scratch / "shard", program)
        self._signer_address = f"127.0.0.1:{free_port()}"
        self._services: list[Child] = []
        self._attesters: dict[Validator, list[Child]] = {}

    @property
    def _children(self) -> list[Child]:
        attesters = [child for own in self._attesters.values() for child in own]
        return [*self._services, *attesters, self.shard.first, self.peer.first, *self.cluster.nodes]

    def start(self, ethereum: LocalChain) -> None:
        """The vault comes first, because only its deposits open accounts."""
        self.observer.set_ledger_options({"history": "full"})
        for node in (*self.cluster.nodes, self.peer.first):
            node.start()
        self.cluster.wait_until_ready()
        for node in (self.observer, self.peer.first):
            wait(f"{node.name} to be ready", node.is_ready, 120, 0.5)
        say("opening the vault")
        self.vault = SoakVault(ethereum, self.anchor, self._scratch)
        self._services += self.vault.services
        for validator in self.cluster.validators:
            self._start_vault_attester(validator)
        say("opening the link")
        self.link = open_link(self.anchor, self.peer)
        relay = ["link", "relay", "--from", self.observer.socket, "--to", self.peer.first.socket]
        self._program.run(*relay, "--once", "--key", self._key(SPONSOR))
        self._run("link-relayer", *relay, "--key", self._key(SPONSOR))
        say("opening the shard")
        self._open_shard()
        say(f"{len(self._children)} processes are running")

    def new_user(self, name: str) -> Path:
        """A key with cash on the anchor, which every network's commands find by its name."""
        made = self._program.ask("key", "new", name, "--unencrypted")
        self.vault.fund(made["publicKey"], FUNDS)
        return Path(made["path"])

    def _key(self, name: str) -> Path:
        return self.anchor.folder / f"keys/{name}.key"

    def _run(self, name: str, *arguments: object) -> None:
        self._services.append(Service(self._scratch / name, self._program, arguments, []))
        self._services[-1].start()

    def _duty(self, command: str, name: str, node: Validator, key: Path) -> list[object]:
        """The arguments that a shard's signer, attesters and watcher have in common."""
        return [
            "shard",
            command,
            *SHARD,
            "--socket",
            node.socket,
            "--key",
            key,
            "--dir",
            self._scratch / name / "archive",
        ]

    def _open_shard(self) -> None:
        """Follows docs/shards.md."""
        member, node, program = self.shard_validator, self.shard.first, self._program
        genesis, key = member.home / "genesis.json", member.identity_key
        origin = ("--from", self.anchor.folder / "genesis.json", "--socket", self.observer.socket)
        program.run("shard", "genesis", genesis, "--name", SHARD[1], *origin)
        seat = ("--validator", member.name, "--key", member.public_key, "--address", member.address)
        program.run("genesis", "add", genesis, *seat)
        node.start()
        # Registering equal terms approves them.
        for validator in self.cluster.validators[:3]:
            self.anchor.ask("shard", "register", genesis, *PERIODS, "--key", self.cluster.identity_key(validator))
        self.vault.fund(member.public_key, FUNDS)
        watcher = self.new_user("shard-watcher")
        wait("the shard to be ready", node.is_ready, 120, 0.5)
        self._run("shard-relayer", "link", "relay", "--from", self.observer.socket, "--to", node.socket, "--key", key)
        sign = self._duty("sign", "signer", self.observer, key)
        self._run("signer", *sign, "--listen", self._signer_address, "--node", node.socket, "--genesis", genesis)
        watch = self._duty("watch", "watcher", self.observer, watcher)
        self._run("watcher", *watch, "--from", f"http://{self._signer_address}")
        for validator in self.cluster.validators:
            self._start_shard_attester(validator)
        self.anchor.ask("shard", "bond", "post", *SHARD, "--key", key)

    def enlist(self, validator: Validator) -> None:
        """What the operator of a new seat does: it names an attestation key, and starts both attesters."""
        self._start_vault_attester(validator)
        self._start_shard_attester(validator)

    def _start_vault_attester(self, validator: Validator) -> None:
        key = self._program.ask("key", "new", f"anchor-{validator.name}-attestation", "--unencrypted")
        self.cluster.vote(validator, "attestation-key", "set", key["publicKey"])
        self._start_attester(validator, self.vault.attester(validator, Path(key["path"])))

    def _start_shard_attester(self, validator: Validator) -> None:
        name = f"shard-attester-{validator.name}"
        attest = self._duty("attest", name, validator, self.cluster.identity_key(validator))
        attest += ["--listen", f"127.0.0.1:{free_port()}", "--from", f"http://{self._signer_address}"]
        self._start_attester(validator, Service(self._scratch / name, self._program, attest, [validator]))

    def _start_attester(self, validator: Validator, attester: Child) -> None:
        self._attesters.setdefault(validator, []).append(attester)
        attester.start()

    def dismiss_attesters(self, validator: Validator) -> None:
        for attester in self._attesters.pop(validator):
            attester.kill()

    def check_running(self) -> None:
        for child in self._children:
            child.check_running()

    def kill(self) -> None:
        for child in self._children:
            child.kill()
