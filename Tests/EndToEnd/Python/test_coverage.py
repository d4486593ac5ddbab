"""Fails when the node's source has a trader's action, route, parameter, topic or event that the package lacks."""

import dataclasses
import inspect
import re
import unittest
from typing import get_args

from local_network import ROOT
from novation import Cancel, Client, models
from novation._actions import SelfTrade, TimeInForce, encode_actions
from novation._queries import Queries
from test_actions import SAMPLES
from test_encoding import NAMES

ACTIONS_LEFT_OUT = {
    "sealed": "submit(sealed=True) makes it",
    "delivery link.relay link.rekey link.catchUp link.follow link.conflict": "a relayer sends them",
    "shard.register shard.approve shard.bond shard.unbond": "validators admit a shard",
    "shard.sign shard.attest shard.challenge shard.verdict shard.notice shard.payouts": "services check a shard",
    "book.create book.admit book.fund book.hedge book.sheet book.submit book.open": "the member runs a book",
    "book.claim": "it needs the openings in the wallet of `novation private`",
}
ROUTES_LEFT_OUT = {
    "/healthz /readyz": "they are for load balancers",
    "/v1/blocks /v1/blocks?from /v1/blocks?limit /v1/records?after": "binary data for relayers and attesters",
    "/v1/links/*?cursor": "`link` follows the pages by itself",
    "/v1/keys?after /v1/keys?from": "a client follows the successions by itself",
    "/v1/certificates/*?votes": "the package does not verify votes",
}
# These calls pass any filter on, or set the parameters themselves.
UNTYPED_PARAMETERS = {
    "/v1/instruments": "underlying expiry kind strike minStrike maxStrike state",
    "/v1/stream": "topics instruments underlying expiry account from",
    "/v1/transactions": "wait",
}
AN_EVENT_OF_EACH_TOPIC = {
    "account": "fill",
    "blocks": "block",
    "books": "book",
    "certificates": "certificate",
    "funding": "funding",
    "governance": "marketChange",
    "greeks": "expiryGreeks",
    "instruments": "instrument",
    "interchain": "swapLocked",
    "liquidations": "liquidation",
    "margin": "marginCall",
    "marks": "price",
    "orders": "orders",
    "private": "privateBook",
    "sealing": "sealQueued",
    "settlements": "settlement",
    "trades": "trade",
}


def source(pattern: str) -> str:
    return re.sub(r"//.*", "", "".join(path.read_text() for path in (ROOT / "Sources").rglob(pattern + ".swift")))


def cases(file: str, enum: str) -> dict[str, int]:
    """An enum's cases with their raw values, or else their places."""
    (body,) = re.findall(rf"enum {enum}\b[^{{]*\{{([^{{}}]*)", source(file))
    declared = ",".join(re.findall(r"\bcase ((?:.*,\n)*.*)", re.sub(r"\([^)]*\)", "", body)))
    return {
        name: int(value or place) for place, (name, value) in enumerate(re.findall(r"(\w+)(?: = (\d+))?", declared))
    }


def words(lists: dict[str, str]) -> set[str]:
    return set(" ".join(lists).split())


def route(path: str, parameters: list[str]) -> set[str]:
    """`proof` is left out: `get` fetches the proofs that the package cannot verify."""
    path = re.sub(r"\{.*?\}", "*", path)
    names = (re.sub("_(.?)", lambda match: match[1].upper(), name) for name in parameters if name != "proof")
    return {path, *(f"{path}?{name}" for name in names)}


class CoverageTests(unittest.TestCase):
    def test_each_trader_s_action_has_a_class(self) -> None:
        encoded = encode_actions(SAMPLES, NAMES)
        tags = cases("ActionTag", "ActionTag")
        operators = re.findall(r"\.(\w+)", source("OperatorActions").partition("true")[0])
        missing = {
            name for name, tag in tags.items() if name not in operators and tag not in {data[0] for data in encoded}
        }
        for system, enum in {"swap": "SwapAction", "link": "Tag", "shard": "Tag", "book": "Tag"}.items():
            sent = {data[5] for data in encoded if data[0] == tags[system]}
            inner = cases(f"{system.title()}Action", enum)
            self.assertLessEqual(sent, set(inner.values()))
            missing |= {f"{system}.{name}" for name, tag in inner.items() if tag not in sent}
        self.assertEqual(missing, words(ACTIONS_LEFT_OUT))
        forced = {data[39] for data in encoded if data[0] == tags["shard"] and data[5] == 5}
        self.assertEqual(forced, set(cases("HomeMessage", "ForcedAction").values()))

    def test_orders_and_cancels_have_each_choice(self) -> None:
        self.assertEqual(tuple(cases("ClearingModel/**/*", "TimeInForce")), get_args(TimeInForce))
        self.assertEqual(tuple(cases("ClearingModel/**/*", r"SelfTrade\w*")), get_args(SelfTrade))
        # `resting` has no field, because it is what four of the others send by default.
        self.assertEqual(len(cases("Action", "CancelSelector").keys() - {"resting"}), len(dataclasses.fields(Cancel)))

    def test_each_public_route_and_parameter_has_a_query(self) -> None:
        routes = source("Routes")
        for name, text in re.findall(r'let (\w+): String = "(.*)"', routes):
            routes = routes.replace(f"\\({name})", text).replace(f"query: {name}", f'query: "{text}"')
        public = re.findall(r'"(/[^"]*)",\s*\.everyone([^{]*)', routes)
        self.assertEqual(len(public), routes.count(".everyone"))
        missing = {item for path, rest in public for item in route(path, "".join(rest.split('"')[1::2]).split())}
        for path, parameters in UNTYPED_PARAMETERS.items():
            missing -= route(path, parameters.split())
        for query in (getattr(Client, name) for name in vars(Queries) if not name.startswith("_")):
            taken = inspect.signature(query).parameters
            unpacked = [
                kind for rest in taken.values() if rest.kind is rest.VAR_KEYWORD for kind in get_args(rest.annotation)
            ]
            keys = [key for kind in unpacked for key in getattr(kind, "__optional_keys__", ())]
            (path,) = re.findall(r'"(/v1/[^"]*)"', inspect.getsource(query))
            missing -= route(path, [*taken, *keys])
        self.assertEqual(missing, words(ROUTES_LEFT_OUT))

    def test_each_topic_and_event_has_a_class(self) -> None:
        stream = source("Server/Stream/*")
        (topics,) = re.findall(r"static let names: Set<String> = \[([^\]]*)", stream)
        self.assertEqual(set(re.findall(r"\w+", topics)), set(AN_EVENT_OF_EACH_TOPIC))
        events = {
            *AN_EVENT_OF_EACH_TOPIC.values(),
            *re.findall(r'(?:\b(?:add|text|event)\(|\bname:)\s*"(\w+)"', stream),
            *(name for pair in re.findall(r'\bname:[^,"]*\? "(\w+)" : "(\w+)"', stream) for name in pair),
            *re.findall(r'"(seal[A-Z]\w+)"', source("SealEventDocument")),
            *cases("InterchainEvent", "Kind"),
        }
        self.assertEqual(events, set(models.EVENT_TYPES))
