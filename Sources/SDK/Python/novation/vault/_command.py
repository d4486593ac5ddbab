"""The command `novation-vault`. Its exit codes are those of `novation`."""

import json
import time
from argparse import Namespace
from collections.abc import Callable

from .._client import Client
from .._destinations import VAULT_SOURCE
from .._errors import NovationError, ReadError
from .._wire import DOLLARS, from_units
from ._contract import Contract
from ._deployment import Plan, deploy, verify_creation
from ._errors import OutcomeUnknown
from ._ethereum import Ethereum
from ._events import payouts
from ._freezer import Freezer
from ._health import Health
from ._ledger import ledger_of
from ._log import describe, log
from ._options import parse_options
from ._payable import dollars
from ._payer import Payer, PayerOptions
from ._sending import POLL_SECONDS
from ._service import Duty, serve
from ._wallet import Wallet, create_key_file
from ._watcher import Watcher

_FAILED: int = 1
_UNREACHABLE: int = 3
_UNKNOWN_OUTCOME: int = 4
_FREEZE_SECONDS: int = 600


def main() -> int:
    options = parse_options()
    commands: dict[str, Callable[[Namespace], None]] = {
        "new-key": _new_key,
        "deploy": _deploy,
        "verify": _verify,
        "pay": _pay,
        "watch": _watch,
        "freeze": _freeze,
        "payouts": _payouts,
    }
    try:
        commands[options.command](options)
    except KeyboardInterrupt as interrupt:
        # A note names the transaction that was waiting for a block.
        notes = getattr(interrupt, "__notes__", None)
        log(f"error: {notes[0] if notes else 'interrupted'}")
        return _UNKNOWN_OUTCOME if notes else _FAILED
    except Exception as error:
        log(f"error: {describe(error)}")
        if isinstance(error, OutcomeUnknown):
            return _UNKNOWN_OUTCOME
        return _UNREACHABLE if isinstance(error, ReadError) and error.code == "unreachable" else _FAILED
    return 0


def _new_key(options: Namespace) -> None:
    print(create_key_file(options.file, options.password_file).address)


def _deploy(options: Namespace) -> None:
    wallet = _wallet(options)
    plan = Plan(
        token=options.token,
        source=options.source,
        overflow_account=options.overflow_account,
        guardian=options.guardian,
        freezers=options.freezer,
        daily_limit=options.daily_limit,
        dispute_period=options.dispute_period,
        notice_period=options.notice_period,
        allows_weak_terms=options.allow_weak_terms,
    )
    with Client(options.node, chain_id=options.chain, group_key=options.group_key) as client:
        done = deploy(plan, client, _ethereum(options), wallet)
    chain_id, group_key, owed = done.network.chain_id, done.network.group_key, str(from_units(done.owed, DOLLARS))
    if options.json:
        network = {"chainId": chain_id, "groupKey": group_key}
        print(json.dumps({"vault": done.vault, "transaction": done.transaction, **network, "owed": owed}))
    else:
        facts = {"vault": done.vault, "transaction": done.transaction, "chain ID": chain_id, "group key": group_key}
        _print_facts([*facts.items(), ("owed", dollars(done.owed))])
    log("The vault is frozen until its guardian thaws it. First have every operator run `novation-vault verify`.")
    if options.source != VAULT_SOURCE:
        log("If this vault succeeds another, pay nothing in: the move brings the funds. Thaw it only after that.")
    if done.owed > 0:
        log(f"Then pay {dollars(done.owed)} to the vault by a plain transfer, and start the watchers before the thaw.")


def _verify(options: Namespace) -> None:
    terms, freezers = verify_creation(_contract(options), options.transaction)
    _print_facts(
        [
            ("token", terms.token),
            ("source", str(terms.source)),
            ("chain ID", terms.network.chain_id),
            ("group key", terms.network.group_key),
            ("overflow account", terms.overflow_account),
            ("guardian", terms.guardian),
            *(("freezer", freezer) for freezer in freezers),
            ("daily limit", dollars(terms.daily_limit)),
            ("dispute period", f"{terms.dispute_period} s"),
            ("notice period", f"{terms.notice_period} s"),
        ]
    )
    log("A release's code created the vault with these terms. Compare them with what the operators agreed on.")
    log("The group key is the vault's first. `novation vault status` compares its present one with the network's.")


def _print_facts(facts: list[tuple[str, str]]) -> None:
    width = max(len(name) for name, _ in facts)
    for name, value in facts:
        print(f"{name:{width}}  {value}")


def _pay(options: Namespace) -> None:
    contract, health = _contract(options), Health()
    choices = PayerOptions(options.least, options.highest_gas_price, options.daily_gas, options.every)
    payer = Payer(contract, options.node, _wallet(options), choices, health)
    if options.check:
        _check_service(contract, options.node, payer.check_key, health)
    else:
        serve("vault-pay", payer.duties(), health, options.metrics_listen)


def _watch(options: Namespace) -> None:
    contract, health = _contract(options), Health()
    watcher = Watcher(contract, options.node, _wallet(options), health)
    if options.check:
        _check_service(contract, options.node, watcher.check_key, health)
    else:
        serve("vault-watch", watcher.duties(options.every), health, options.metrics_listen)


def _check_service(contract: Contract, node: str, check_key: Callable[[], None], health: Health) -> None:
    """A fault of the vault or of Ethereum ends it. Those of the node and the key are logged, as a service would."""
    contract.check()
    block = contract.ethereum.block()
    terms = contract.report(block).terms

    def check_node() -> None:
        with ledger_of(node, terms.network.chain_id) as ledger:
            contract.ethereum.require_recent(block, ledger.books(terms.source).time)

    for duty in (Duty("node", check_node, 0), Duty("key", check_key, 0)):
        duty.attempt(health)
    if any(health.counts().values()):
        raise NovationError("the service could not do its work until these problems are solved")
    print("the vault, the node and the key are in order")


def _freeze(options: Namespace) -> None:
    contract = _contract(options)
    freezer = Freezer(contract, _wallet(options))
    contract.check()
    deadline = time.monotonic() + _FREEZE_SECONDS
    reason = "no block has it yet"
    try:
        while time.monotonic() < deadline:
            try:
                if block := freezer.attempt():
                    print(f"the vault is frozen in block {block.number}")
                    return
            except NovationError as error:
                # Once a transaction may be on its way, only the vault's state can tell the outcome.
                if freezer.transaction is None:
                    raise
                reason = str(error)
            time.sleep(POLL_SECONDS)
    except KeyboardInterrupt:
        if freezer.transaction is None:
            raise
        reason = "the wait was interrupted"
    raise OutcomeUnknown("the vault's freeze", str(freezer.transaction), reason)


def _payouts(options: Namespace) -> None:
    contract = _contract(options)
    contract.check()
    final, latest = contract.ethereum.finalized(), contract.ethereum.block()
    found = list(payouts(contract, latest, lambda number: number >= options.from_number))
    if contract.paid_total(latest) != (contract.paid_total(final) if final else 0):
        log("warning: Ethereum has not finalized the latest payments, so list them again before you book them")
    rows = [
        {
            "number": payout.number,
            "account": payout.account,
            "amount": str(from_units(payout.amount, DOLLARS)),
            "payee": payout.payee,
        }
        for payout in sorted(found, key=lambda payout: payout.number)
    ]
    if options.json:
        print(json.dumps({"payouts": rows}))
    else:
        for row in rows:
            print(*row.values())


def _wallet(options: Namespace) -> Wallet:
    return Wallet.load(options.key, password_file=options.password_file)


def _ethereum(options: Namespace) -> Ethereum:
    return Ethereum(options.ethereum, options.ethereum_chain)


def _contract(options: Namespace) -> Contract:
    return Contract(_ethereum(options), options.vault)
