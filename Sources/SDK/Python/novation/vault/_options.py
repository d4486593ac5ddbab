"""The command line of `novation-vault`. No error quotes a value, because a misplaced one can be a secret."""

import argparse
import os
import re
from collections.abc import Callable
from typing import Any, NoReturn, TypeVar

from .._address import account_bytes
from .._destinations import VAULT_SOURCE, ethereum_address, require_checksum
from .._endpoint import Endpoint, Trust
from .._errors import InvalidInput
from .._wire import DOLLARS, hex32, to_units
from ._contract import AMOUNT_MAX
from ._deployment import DISPUTE_SECONDS, NOTICE_SECONDS
from ._ethereum import Ethereum
from ._log import log
from ._sending import GWEI

T = TypeVar("T")

_DAY_SECONDS: int = 86_400
_FREEZERS_MAX: int = 64


class _StoreOnce(argparse.Action):
    """argparse would keep only the last of an option's values."""

    def __call__(
        self, parser: argparse.ArgumentParser, namespace: argparse.Namespace, values: object, name: str | None = None
    ) -> None:
        given: dict[str, object] = vars(namespace).setdefault("_given", {})
        if given.setdefault(self.dest, values) != values:
            parser.error(f"{name} is given more than once, with different values")
        setattr(namespace, self.dest, values)


class _Parser(argparse.ArgumentParser):
    def __init__(self, **settings: Any) -> None:
        super().__init__(**settings)
        self.register("action", None, _StoreOnce)

    def error(self, message: str) -> NoReturn:
        message = re.sub(r"(invalid choice|ignored explicit argument).*?( \(choose from .*)?$", r"\1\2", message)
        log(f"error: {message}; see `{self.prog} --help`")
        raise SystemExit(2)


def parse_options() -> argparse.Namespace:
    """Exits with 2 if the command line is wrong."""
    parser = _parser()
    options, unknown = parser.parse_known_args()
    if unknown:
        names = [match[0] for word in unknown if (match := re.match("--[a-z-]+(?==|$)", word))]
        parser.error(f"unknown option {names[0]}" if names else "too many arguments")
    if options.command == "deploy" and len(options.freezer) > _FREEZERS_MAX:
        parser.error(f"a new vault takes at most {_FREEZERS_MAX} freezers")
    return options


def _parser() -> _Parser:
    parser = _Parser(prog="novation-vault", description="Deploy and serve a network's USDC vault.", allow_abbrev=False)
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")

    def command(name: str, purpose: str) -> argparse.ArgumentParser:
        return commands.add_parser(name, help=purpose, description=purpose, allow_abbrev=False)

    new_key = command("new-key", "Create an Ethereum key, and print its address.")
    new_key.add_argument("file", metavar="FILE", help="the file to create")
    protection = new_key.add_mutually_exclusive_group(required=True)
    protection.add_argument("--password-file", metavar="FILE", help="encrypt the key with this file's first line")
    protection.add_argument("--unencrypted", action="store_true", help="store the key in the clear")

    deploy = command("deploy", "Create the vault of a running network.")
    _add_ethereum(deploy)
    _add_key(deploy, "pays for the creation, and has no rights afterwards")
    _add_terms(deploy)

    verify = command("verify", "Check that a release's code created the vault, and print its first terms.")
    _add_vault(verify)
    _add(verify, "--transaction", "HASH", _transaction_hash, "the transaction that created it, as `deploy` printed it")

    pay = command("pay", "Send the vault each new group key and each authorised withdrawal, until stopped.")
    _add_vault(pay)
    _add_key(pay, "pays the gas; nothing else should use it")
    _add_node(pay)
    _add_service(pay)
    _add(pay, "--least", "USD", _decimal(DOLLARS, 0, AMOUNT_MAX), "leave smaller withdrawals to their owners", "10")
    meaning = "never pay more for a unit of a withdrawal's gas"
    _add(pay, "--highest-gas-price", "GWEI", _decimal(9, 1, 10**6 * GWEI), meaning, "20")
    meaning = "request no withdrawals while the last day's gas has cost more than this"
    _add(pay, "--daily-gas", "ETHER", lambda text: _decimal(9, 1, 10**6 * GWEI)(text) * GWEI, meaning, "1")

    watch = command("watch", "Freeze the vault after a forgery or a shortfall, until stopped.")
    _add_vault(watch)
    _add_key(watch, "may freeze the vault; nothing else should use it")
    _add(watch, "--node", "SOCKET", _socket, "the Unix socket of your own Novation node")
    _add_service(watch)

    freeze = command("freeze", "Stop deposits and payments. Only the guardian can thaw the vault.")
    _add_vault(freeze)
    _add_key(freeze, "may freeze the vault")

    payouts = command("payouts", "List paid withdrawals, for `novation reconcile payout`.")
    _add_vault(payouts)
    _add(payouts, "--from-number", "N", _decimal(0, 0, 2**63 - 1), "the lowest withdrawal number to list")
    payouts.add_argument("--json", action="store_true", help="print one JSON document")
    return parser


def _add_ethereum(parser: argparse.ArgumentParser) -> None:
    meaning = "an Ethereum node. Other users can read arguments, so give a URL with an API key in NOVATION_ETHEREUM"
    _add(parser, "--ethereum", "URL", _ethereum_url, meaning, variable="NOVATION_ETHEREUM")
    _add(parser, "--ethereum-chain", "N", _decimal(0, 1, 2**63 - 1), "the chain ID that it must serve", "1")


def _add_vault(parser: argparse.ArgumentParser) -> None:
    _add_ethereum(parser)
    _add(
        parser, "--vault", "ADDRESS", _address, "the vault; NOVATION_VAULT sets the default", variable="NOVATION_VAULT"
    )


def _add_key(parser: argparse.ArgumentParser, role: str) -> None:
    _add(parser, "--key", "FILE", str, f"a keystore file, or a private file with a key in hexadecimal, that {role}")
    parser.add_argument("--password-file", metavar="FILE", help="its first line is the keystore file's password")


def _add_node(parser: argparse.ArgumentParser) -> None:
    _add(parser, "--node", "NODE", _node, "the Unix socket or URL of a Novation node")


def _add_service(parser: argparse.ArgumentParser) -> None:
    milliseconds = _decimal(3, 50, 60_000)
    _add(parser, "--every", "SECONDS", lambda text: milliseconds(text) / 1000, "the pause between two passes", "6")
    meaning = "serve /metrics, /healthz and /readyz here"
    parser.add_argument("--metrics-listen", metavar="HOST:PORT", type=_checked(_listen_address), help=meaning)
    meaning = "test the vault, the node and the key once, send nothing, and exit with 0 if all is well"
    parser.add_argument("--check", action="store_true", help=meaning)


def _add_terms(parser: argparse.ArgumentParser) -> None:
    _add_node(parser)
    pin = _checked(lambda text: hex32(text, "it").hex())
    parser.add_argument("--chain", metavar="ID", type=pin, help="fail unless the network has this chain ID")
    parser.add_argument(
        "--group-key", metavar="KEY", type=pin, help="fail unless the network has this key, or a successor of it"
    )
    _add(parser, "--token", "ADDRESS", _address, "the USDC contract")
    _add(parser, "--guardian", "ADDRESS", _checksummed_address, "the operators' multi-signature wallet")
    parser.add_argument(
        "--freezer",
        metavar="ADDRESS",
        type=_checked(_checksummed_address),
        nargs="+",
        action="extend",
        required=True,
        help="the keys that may freeze the vault, one for each operator",
    )
    _add(parser, "--daily-limit", "USD", _decimal(DOLLARS, 1, AMOUNT_MAX), "the allowance that refills in a day")
    meaning = "an existing account, which is credited if the house has no room for a depositor's"
    _add(parser, "--overflow-account", "ACCOUNT", lambda text: account_bytes(text, "it").hex(), meaning)
    _add(parser, "--source", "NAME", str, "the network's custody source", VAULT_SOURCE)
    dispute, notice = _decimal(0, 1, _DAY_SECONDS), _decimal(0, 1, 90 * _DAY_SECONDS)
    _add(parser, "--dispute-period", "SECONDS", dispute, "between a request and its payment", str(DISPUTE_SECONDS))
    _add(parser, "--notice-period", "SECONDS", notice, "before a change by the guardian", str(NOTICE_SECONDS))
    meaning = (
        "allow a guardian that is not known to need several keys, short periods, or a daily limit below the network's"
    )
    parser.add_argument("--allow-weak-terms", action="store_true", help=meaning)
    parser.add_argument("--json", action="store_true", help="print one JSON document")


def _add(
    parser: argparse.ArgumentParser,
    name: str,
    placeholder: str,
    convert: Callable[[str], object],
    meaning: str,
    default: str | None = None,
    variable: str | None = None,
) -> None:
    """An option that is required unless it has a default, or the environment has its variable."""
    if default:
        meaning += f" (default: {default})"
    if variable:
        default = os.environ.get(variable) or None
    parser.add_argument(
        name, metavar=placeholder, type=_checked(convert), default=default, required=default is None, help=meaning
    )


def _checked(convert: Callable[[str], T]) -> Callable[[str], T]:
    """After any other exception than its own, argparse would quote the value."""

    def checked(text: str) -> T:
        try:
            return convert(text)
        except InvalidInput as error:
            raise argparse.ArgumentTypeError(str(error)) from None

    return checked


def _decimal(places: int, least: int, most: int) -> Callable[[str], int]:
    """The bounds and the result are in units of the last place."""

    def convert(text: str) -> int:
        try:
            units = to_units(text, places, "it")
        except InvalidInput:
            units = least - 1
        if not least <= units <= most:
            kind = f"a number with at most {places} decimal places," if places else "a whole number"
            lowest = f"{least / 10**places:.{places}f}".rstrip("0").rstrip(".") if places else least
            raise InvalidInput(f"it must be {kind} from {lowest} to {most // 10**places}")
        return units

    return convert


def _address(text: str) -> str:
    return ethereum_address(text, "it")


def _checksummed_address(text: str) -> str:
    return require_checksum(text, "it")


def _transaction_hash(text: str) -> str:
    if not re.fullmatch("0x[0-9a-fA-F]{64}", text):
        raise InvalidInput("it must be 0x and 64 hexadecimal digits")
    return text.lower()


def _ethereum_url(text: str) -> str:
    Ethereum(text, 1)
    return text


def _node(text: str) -> str:
    """A service would only report a wrong URL in every pass."""
    Endpoint(text, Trust(False, None))
    if not text:
        raise InvalidInput("it must not be empty")
    return text


def _socket(text: str) -> str:
    if not text or "://" in text:
        raise InvalidInput("a watcher believes its node, so it must be the path of your own node's Unix socket")
    return text


def _listen_address(text: str) -> tuple[str, int]:
    match = re.fullmatch(r"(?:\[([0-9a-fA-F:.]+)\]|([\w.-]+)):(\d{1,5})", text, re.ASCII)
    if not match or int(match[3]) > 65_535:
        raise InvalidInput("it must have the form HOST:PORT, such as 127.0.0.1:7488")
    return match[1] or match[2], int(match[3])
