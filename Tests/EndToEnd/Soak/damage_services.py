"""Damage in what services and users store: the fixture, and what each place goes through."""

import contextlib
import http.client
import json
import random
import shutil
from pathlib import Path

from child import Child
from damage_places import Damage, Kind
from damage_site import Site, Witness, create_devnet
from deployment import SHARD
from network import Node, Program, require, wait

CALL = "BTC-22APR26-100000-C"
PERIODS = ("--segment-period", "500ms", "--challenge-period", "1s", "--halt-period", "7d")


def build(executable: Path, folder: Path) -> None:
    """One validator with a shard's archive, a private book, a swap lock and an exported state."""
    program, node, trader = Program(executable, folder), Node(folder / "node0"), folder / "trader"
    archive = folder / "shard0/attester0/archive"

    def send(name: str, *arguments: object) -> None:
        program.run(*arguments, "--key", name, "--socket", node.socket)

    def use() -> None:
        send("alice", "shard", "deposit", *SHARD, "--amount", 50_000)
        send("authority", "private", "create", 0, "--member", "bob", "--series", CALL, "--spacing", "1s")
        send("bob", "private", "fund", 0, "--amount", 200_000)
        send("bob", "private", "admit", 0, "--client", "alice")
        send("alice", "private", "deposit", 0, "--amount", 50_000)
        program.lab.run("devnet", "trade", 0, "--dir", folder, "--wallets", folder / "wallets", "--count", 1)
        send("bob", "private", "prove", 0, "--wallet", folder / "wallets/bob")
        shard = ("--socket", folder / "shard0/node0/novation.sock")
        program.run("shard", "wait", *SHARD, "--until", "signed", "--socket", node.socket)
        program.run("shard", "withdraw", "--amount", 1000, "--key", folder / "keys/alice.key", *shard)
        trader.mkdir()
        shutil.copy(folder / "keys/bob.key", trader)
        send("alice", "swap", "lock", "--to", "bob", "--amount", 100, "--secret-file", trader / "secret")

        def has_segments_after_snapshot() -> bool:
            numbers = [int(file.name[9:]) for file in archive.glob("snapshot-*[0-9]")]
            return bool(numbers) and (archive / f"segment-{max(numbers) + 4}").exists()

        wait("a snapshot in the archive", has_segments_after_snapshot, 180)

    create_devnet(program, folder, "--validators", 1, "--shards", 1, *PERIODS, then=use)
    archive.rename(folder / "archive")
    shutil.rmtree(folder / "shard0")
    chain = program.ask("export-state", "--config", node.config, "--out", folder / "state")["chain"]
    (folder / "expected.json").write_text(json.dumps({"chain": chain}))


def download(address: str, name: str) -> tuple[int, bytes]:
    kind, _, number = name.partition("-")
    with contextlib.closing(http.client.HTTPConnection(address, timeout=30)) as connection:
        try:
            connection.request("GET", f"/v1/{kind}s/{number}" if number else f"/v1/{kind}")
            reply = connection.getresponse()
            return reply.status, reply.read()
        except ConnectionError:
            return 0, b""


class ServiceTrial:
    circumstances = ""

    def __init__(self, site: Site, kind: Kind, generator: random.Random) -> None:
        self._site, self._node = site, site.validators[0]
        shutil.copytree(site.folder / "archive", site.folder / "source")
        self.damage = Damage(kind, site.folder, generator)
        self.witness = Witness(self.damage.file, site.program, site.folder / "commands")

    def run(self) -> bool:
        """Whether the damage was gone before an operator acted."""
        if self.damage.file.name != "state":
            self._node.start()
            self._site.until("the node", self._node.is_ready)
        if self.damage.file.parent.name == "archive":
            return self._serve_archive()
        if self.witness.run(*self._command()).returncode != 0:
            require(self.damage.remains(), "LOST: a command that failed has changed the file")
            self.damage.file.write_bytes(self.damage.original)
            self._site.program.run(*self._command())
        return False

    def _command(self) -> list[object]:
        """One that needs the damaged file."""
        site, file, folder = self._site, self.damage.file, self._site.folder
        if file.name == "state":
            chain = json.loads((folder / "expected.json").read_text())["chain"]
            return ["verify", file, "--chain", chain, "--genesis", folder / "genesis.json"]
        if file.suffix == ".client":
            return ["private", "check", 0, "--wallet", folder / "wallets/alice", *site.signed_by("alice")]
        alice = site.key("alice").public.hex()
        if file.suffix == ".member":
            files = ["--out", folder / "offer.json", "--wallet", folder / "wallets/bob"]
            return ["private", "offer", 0, "--client", alice, *files, *site.signed_by("bob")]
        files = ["--secret-file", folder / "trader/secret", "--key", folder / "trader/bob.key"]
        return ["swap", "claim", "--payer", alice, "--revealed", *files, "--socket", self._node.socket]

    def _attester(self, name: str, source: str) -> tuple[Child, str]:
        site, address = self._site, self._site.reserve_address()
        words = ["shard", "attest", *SHARD, "--socket", self._node.socket, "--key", self._node.home / "identity.key"]
        words += ["--dir", site.folder / name, "--listen", address, "--from", f"http://{source}"]
        child = Child(name, site.program, words, site.folder / f"{name}.log")
        site.adopt(child)
        child.start()
        site.until(f"the attester of {name}", lambda: download(address, "segment-0")[0])
        return child, address

    def _serve_archive(self) -> bool:
        """An empty archive, which follows only the damaged one, must come to prove the same claim as a good one."""
        site = self._site
        good = {file.name: file.read_bytes() for file in (site.folder / "source").iterdir()}
        _, source = self._attester("source", site.reserve_address())
        damaged, address = self._attester("archive", source)
        for name, content in good.items():
            status, body = download(address, name)
            require(status == 404 or body == content, f"WRONG DATA: the archive serves another {name}")
        _, peer = self._attester("peer", address)
        claim = f"claims/{site.key('alice').public.hex()}"
        site.until(
            "the syncing peer", lambda: (own := download(peer, claim))[0] == 200 and own == download(source, claim)
        )
        self.witness.reads_log(damaged)
        return not self.damage.remains()
