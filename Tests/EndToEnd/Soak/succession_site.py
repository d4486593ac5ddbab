"""An anchor whose validators are replaced, with a vault, a shard and a linked network, as children of this process."""

import json
from pathlib import Path

from child import Child
from cluster import Validator
from deployment import PERIODS, SPONSOR, Network, Service, open_link
from local_chain import LocalChain
from network import Program, free_port, say, wait
from seats import ChangingCluster
from succession_vault import SoakVault

# The shard and the peer have one validator each, so that all of this fits on two cores.
LAYOUT = ("--vault", "--observers", 1, "--shards", 1, "--shard-validators", 1, *PERIODS)


class Site:
    """Creating one makes the networks, and leaves them stopped.

    Users, relayers and watchers use an observer, which outlasts every validator. Each validator has two attesters of
    its own, one for the vault and one for the shard.
    """

    def __init__(self, program: Program, scratch: Path, seed: int) -> None:
        self._program, self._scratch = program, scratch
        say("creating the networks")
        folder, peer = scratch / "anchor", scratch / "peer"
        self.cluster = ChangingCluster(program, folder, seed, *LAYOUT)
        try:
            program.run("devnet", "up", "--detach", "--dir", peer, "--like", folder, "--validators", 1)
        finally:
            program.attempt("devnet", "down", "--dir", peer)
        self.anchor = Network("anchor", folder, program)
        self.observer = self.anchor.first = Validator(folder / "observer0", program)
        self.cluster.nodes.append(self.observer)
        self.shard = Network("shard", folder / "shard0", program)
        self.peer = Network("peer", peer, program, "--synthetic-seed", seed)
        self._entry = json.loads((folder / "devnet.json").read_text())["shards"][0]
        self._services: list[Child] = []
        self._attesters: dict[Validator, list[Child]] = {}

    @property
    def _children(self) -> list[Child]:
        attesters = [child for pair in self._attesters.values() for child in pair]
        return [*self._services, *attesters, self.shard.first, self.peer.first, *self.cluster.nodes]

    def start(self, ethereum: LocalChain) -> None:
        self.observer.set_ledger_options({"history": "full"})
        for node in (*self.cluster.nodes, self.shard.first, self.peer.first):
            node.start()
        self.cluster.wait_until_ready()
        for node in (self.observer, self.shard.first, self.peer.first):
            wait(f"{node.name} to be ready", node.is_ready, 120, 0.5)
        self._start_shard_services()
        self.link = open_link(self.anchor, self.peer)
        relay = ["link", "relay", "--from", self.observer.socket, "--to", self.peer.first.socket]
        self._program.run(*relay, "--once", "--key", self._key(SPONSOR))
        self._run("link-relayer", *relay, "--key", self._key(SPONSOR))
        self.vault = SoakVault(ethereum, self.anchor, self._scratch)
        self._services += self.vault.services
        for validator in self.cluster.validators:
            self.enlist(validator)
        say(f"{len(self._children)} processes are running")

    def new_user(self, name: str, *networks: Network) -> Path:
        """A key that every network's commands find by its name, with an account on each of `networks`."""
        made = self._program.ask("key", "new", name, "--unencrypted")
        for network in networks:
            network.ask("transfer", "--to", name, "--amount", 10_000, "--key", SPONSOR)
        return Path(made["path"])

    def _key(self, name: str) -> Path:
        return self.anchor.folder / f"keys/{name}.key"

    def _run(self, name: str, *arguments: object) -> None:
        self._services.append(Service(self._scratch / name, self._program, arguments, []))
        self._services[-1].start()

    def _duty(self, command: str, name: str, node: Validator, key: Path) -> list[object]:
        """The arguments that a shard's signer, attesters and watcher have in common."""
        archive = self.shard.folder / name / "archive"
        archive.parent.mkdir(exist_ok=True)
        own = ["--socket", node.socket, "--key", key, "--dir", archive]
        return ["shard", command, "--shard", self._entry["chainId"], *own]

    def _start_shard_services(self) -> None:
        node, (signer,) = self.shard.first, self._entry["signers"]
        relay = ("--from", self.observer.socket, "--to", node.socket, "--key", self._key("relayer"))
        self._run("shard-relayer", "link", "relay", *relay)
        sign = self._duty("sign", "signer0", self.observer, node.home / "identity.key")
        genesis = self.shard.folder / "genesis.json"
        self._run("signer", *sign, "--listen", signer, "--node", node.socket, "--genesis", genesis)
        watch = self._duty("watch", "watcher", self.observer, self._key("watcher"))
        self._run("shard-watcher", *watch, "--from", f"http://{signer}")

    def enlist(self, validator: Validator) -> None:
        """What the operator of a new seat does: it names an attestation key, and starts both attesters."""
        key = self._program.ask("key", "new", f"{validator.name}-attestation", "--unencrypted")
        self.cluster.vote(validator, "attestation-key", "set", key["publicKey"])
        name = validator.name.replace("node", "attester")
        attest = self._duty("attest", name, validator, self.cluster.identity_key(validator))
        attest += ["--listen", f"127.0.0.1:{free_port()}", "--from", f"http://{self._entry['signers'][0]}"]
        self._attesters[validator] = [
            self.vault.attester(validator, Path(key["path"])),
            Service(self._scratch / name, self._program, attest, [validator]),
        ]
        for attester in self._attesters[validator]:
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
