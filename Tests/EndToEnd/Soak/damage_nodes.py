"""Damage in the home of one of four validators: the fixture, and what each place goes through."""

import json
import random
import re
import shutil
import time
from pathlib import Path

from cluster import Validator
from damage_answers import Answer, first_height, record, unanswered
from damage_places import Damage, Kind
from damage_site import Site, Witness, create_devnet
from network import Failure, Program, require, wait

TRADERS = ("alice", "bob")
BLOCKS_KEPT = 100
# What meets the damage first.
FINDERS = ("pruning", "backup", "readers", "scrub", "prune", "scrub without copies")


def build(executable: Path, folder: Path) -> None:
    """node0 has every block. node1 has pruned those with the trades, so only its account history knows them."""
    program = Program(executable, folder)

    def trade() -> None:
        for price in range(6300, 6330, 5):
            for name, side in zip(TRADERS, ("buy", "sell") if price % 3 else ("sell", "buy"), strict=True):
                order = ("--instrument", "BTC-22APR26-100000-C", "--side", side, "--quantity", 0.1, "--price", price)
                program.run("order", "place", *order, "--key", name, "--socket", folder / "node0/novation.sock")

    create_devnet(program, folder, "--observers", 1, then=trade)
    with Site(executable, folder) as site:
        full, pruned = site.validators[:2]
        for node in site.validators:
            node.configure(account_history="always" if node in (full, pruned) else "off")
            node.start()
        before_backups = grow(site, BLOCKS_KEPT + 10)
        pruned.terminate()
        prune_once(pruned, BLOCKS_KEPT)
        pruned.start()
        for _ in range(2):
            head = grow(site, 25)
            for node in (full, pruned):
                program.run(*backup_command(node, keep=2))
        require(first_height(pruned) > 0, "node1 has pruned nothing")
        sync_peer(site, pruned, head).kill()
        answers = record(full, head, [site.key(name).public.hex() for name in TRADERS])
        require(not unanswered(pruned, answers), "node1 lacks answers without any damage")
        for node in (full, pruned):
            node.request("/v1/duties", json.dumps({"name": "campaign", "keepFrom": head}).encode())
        recent = max(BLOCKS_KEPT, full.height() - before_backups)
        for node in site.validators:
            node.terminate()
    (folder / "expected.json").write_text(json.dumps({"head": head, "recent": recent, "answers": answers}))


def grow(site: Site, blocks: int) -> int:
    site.until("the validators", lambda: all(node.is_ready() for node in site.validators))
    for _ in range(blocks):
        site.make_block()
    head = site.validators[-1].height()
    site.until("the ledgers", lambda: all(node.has_stored(head) for node in site.validators))
    return head


def prune_once(node: Validator, kept: int) -> None:
    node.configure(history="pruned", keep_blocks=kept)
    node.program.run("prune", "--config", node.config)
    node.configure(keep_blocks=10**6)


def backup_command(node: Validator, keep: int) -> list[object]:
    """A backup is named by its second, so this waits for a free name."""
    folder = node.home / "backups"
    wait("a new second", lambda: not (folder / time.strftime("novation-%Y%m%dT%H%M%SZ", time.gmtime())).exists())
    return ["backup", "--config", node.config, "--into", folder, "--keep", keep]


def sync_peer(site: Site, source: Validator, height: int) -> Validator:
    """An empty observer that follows only `source`."""
    peer = site.observers[0]
    peer.configure(peers=[site.entries[source]])
    shutil.rmtree(peer.home / "ledger")
    peer.start()
    # A new checkpoint waits for a height that is a multiple of 16.
    needs_checkpoint = first_height(source) > 0 and not any(source.home.glob("ledger/checkpoint-*"))
    site.until("the syncing peer", lambda: peer.has_stored(height), makes_blocks=needs_checkpoint)
    return peer


class NodeTrial:
    def __init__(self, site: Site, kind: Kind, turn: int, generator: random.Random) -> None:
        self._site = site
        self._node = generator.choice([node for node in site.validators[:2] if any(node.home.glob(kind.files))])
        self._finder = FINDERS[turn % len(FINDERS)]
        self.circumstances = f", {self._finder} first"
        self.damage = Damage(kind, self._node.home, generator)
        self.witness = Witness(self.damage.file, site.program, site.folder / "commands")
        expected = json.loads((site.folder / "expected.json").read_text())
        self._head: int = expected["head"]
        # Peers always keep these, without which a restored account history could not continue.
        self._blocks_since_backups: int = expected["recent"]
        self._answers = [Answer(*answer) for answer in expected["answers"]]
        self._sample = [answer for answer in self._answers if "/accounts/" in answer.path or generator.random() < 0.05]
        self._backups = self._node.home / "backups"
        self._is_in_backup = self._backups in self.damage.file.parents

    def run(self) -> bool:
        """Whether the damage was gone before an operator acted."""
        node = self._node
        self.witness.run("doctor", "--config", node.config)
        if self.damage.file.name in ("identity.key", "genesis.json") and not self.damage.is_unused:
            self._replace_refused_file()
        self._prepare()
        self._serve()
        is_healed = self._scrub()
        self._prune()
        has_backup = self.witness.run(*backup_command(node, keep=1)).returncode == 0
        require(has_backup or not is_healed or self._is_in_backup, "a healed node cannot be backed up")
        node.terminate()
        self.witness.reads_log(node)
        is_healed = is_healed and self.witness.run("doctor", "--config", node.config).returncode == 0
        is_healed = is_healed and "start" not in self.witness.sources and not self.damage.remains()
        self._restore_on_new_disk()
        return is_healed

    def _replace_refused_file(self) -> None:
        """Only the operator has another copy of these."""
        done = self._site.program.attempt("start", "--config", self._node.config, seconds=30)
        require(done.returncode == 1 and self.witness.hears("start", done.stderr), f"start says: {done.stderr}")
        self.damage.file.write_bytes(self.damage.original)

    def _prepare(self) -> None:
        node, file = self._node, self.damage.file
        if self._is_in_backup:
            backup = next(path for path in self._backups.glob("novation-*") if path.name in file.parts)
            self.witness.run("restore", "--config", node.config, "--from", backup)
        if self._finder == "backup":
            self.witness.run(*backup_command(node, keep=1))
        if self._finder in ("pruning", "prune"):
            node.configure(history="pruned", keep_blocks=BLOCKS_KEPT)
        if self._finder == "prune":
            self.witness.run("prune", "--config", node.config, "--compact")
        for peer in (peer for peer in self._site.validators if peer is not node):
            if self._finder == "scrub without copies":
                prune_once(peer, self._blocks_since_backups)
            peer.start()

    def _start(self, scrub_percent: int = 0) -> None:
        node = self._node
        node.terminate()
        if self._has_scrub:
            node.configure(scrub_percent=scrub_percent)
        node.start()
        self._site.until(f"{node.name} to be ready", lambda: node.is_ready() and node.has_stored(self._head))

    @property
    def _has_scrub(self) -> bool:
        """Release 0.3.0 has none, and shows that the campaign finds faults."""
        return "scrub_percent" in self._node.config.read_text()

    def _serve(self) -> None:
        self._start(100 if self._finder.startswith("scrub") else 0)
        peer = sync_peer(self._site, self._node, self._head)
        lacking = unanswered(peer, [answer for answer in self._sample if not answer.is_history])
        require(not lacking, f"the peer cannot answer {lacking[:1]}")
        peer.kill()
        has_blocks = self.damage.file.name == "ledger.mdb" or self._is_in_backup
        self._sample += unanswered(self._node, self._answers if has_blocks else self._sample)

    def _scrub(self) -> bool:
        """After one pass the node answers everything, or has said what it has lost."""
        node = self._node
        if self._has_scrub:
            if not self._finder.startswith("scrub"):
                self._start(100)
            passed = re.compile(rb"(?m)^novation_scrub_passes_total [1-9]")
            self._site.until("a pass of the scrub", lambda: passed.search(node.request("/metrics")[1]))
        lacking = unanswered(node, self._sample)
        if self._warns():
            return False
        is_history_lost = all(answer.is_history for answer in lacking) and self.witness.reads_log(node)
        require(not lacking or is_history_lost, f"status is silent, but the node cannot answer {lacking[:1]}")
        return not lacking

    def _warns(self) -> bool:
        return self.witness.hears("status", "\n".join(self._node.status().get("warnings", [])))

    def _prune(self) -> None:
        node = self._node
        if self._finder not in ("pruning", "prune"):
            node.configure(history="pruned", keep_blocks=BLOCKS_KEPT)
            self._start()

        def is_done() -> bool:
            # A damaged account history may hold the blocks that a restored one needs.
            is_held = self.damage.file.name == "accounts.mdb" and self._warns()
            return is_held or first_height(node) >= self._head - BLOCKS_KEPT

        self._site.until("pruning", is_done, makes_blocks=True)

    def _restore_on_new_disk(self) -> None:
        """Some backup must have survived the rotation with every answer, the account history included."""
        node = self._node
        node.configure(keep_blocks=10**6)
        for backup in sorted(self._backups.glob("novation-*Z"), reverse=True):
            node.kill()
            for path in [node.home / "ledger/state", *node.home.glob("ledger.before-*")]:
                if path.exists():
                    path.rename(self._site.folder / f"{path.name}-until-{backup.name}")
            if self.witness.run("restore", "--config", node.config, "--from", backup).returncode == 0:
                self._start()
                if not unanswered(node, self._sample):
                    return
        raise Failure("LOST: no remaining backup has what the undamaged one had")
