"""What happens on `governed`, `unwound`, `repaired`, `deferred` and `legacy`, which have one validator each.

`governed` has every kind of market change, an overdue surface, and an expiry inside a gap. `repaired` ends in the
middle of a default, and so does `unwound`, which stays at protocol version 5 to write that version's lost hedges.
`deferred` has open price steps. It stays at version 4, because under later rules a single validator cannot move an
unusable mark. `legacy` stays at version 3, because only the default rules of that version write claims, close-outs and
reliefs.
"""

import time

from network import require, say, wait
from recording import PROTOCOL_VERSION, Recording
from scenarios import ETHER, EXPIRING, FEES, FUTURE, listing, stage_of

CLOSE_OUTS, RELIEFS, OPEN_GAINS, LOST_HEDGES, REPAIRS = 36, 37, 79, 109, 131
LEGACY_VERSION, UNCARRIED_VERSION, UNWINDING_VERSION = 3, 4, 5
# The number of ETH among the underlyings, as keys of records have it.
ETHER_ID = b"\x01"
# More than the 10 s without an index that make an outage (LIQ-2).
OUTAGE_SECONDS = 13
LATER_ETHER = "ETH-25SEP26"
LISTING_RULE = {
    **{"underlying": "BTC", "days": 1, "weeks": 0, "months": 0, "quarters": 0, "hour": 8, "limit": 20},
    **{"strikes": 1, "stepPpm": 50_000, "tick": "1", "lot": "0.01", "futureTick": "1", "futureLot": "0.01"},
}


def open_network(net: Recording, version: int = PROTOCOL_VERSION, **terms: object) -> None:
    """One validator, two hours before an expiry."""
    net.add_node("node0")
    net.prices = {"BTC": 100_000, "ETH": 3_500}
    net.expiries = [f"2026-{day}T08:00:00Z" for day in ["03-27", "06-26", "09-25"]]
    funds = {"alice": 2_000_000, "maker": 9_000_000, "node0": 100_000, "bob": 10_000, "dave": 25_000, "erin": 10_000}
    net.create(
        ["node0"],
        {net.account(name): amount for name, amount in funds.items()},
        "2026-03-27T06:00:00Z",
        1,
        protocolVersion=version,
        instruments=listing(EXPIRING, FUTURE, ETHER, LATER_ETHER),
        listingRules=[LISTING_RULE],
        fees=FEES,
        liquidation={"graceSeconds": 1, "bookTurns": 1, "auctionTurns": 2, "lastTurns": 2},
        custody={"sources": ["bank"]},
        parameters={"marginNoticeSeconds": 3_600},
        **terms,
    )
    net.start("node0")
    net.move(BTC=100_000, ETH=3_500)
    wait("a certificate", lambda: net.nodes["node0"].get("/v1/certificates/latest"))
    net.trade("alice", "maker", EXPIRING, "1", 100_000)


def enact(net: Recording, *change: object) -> None:
    """The only validator is a quorum."""
    events = net.nodes["node0"].events("topics=governance", seconds=60)
    net.command("node0", "validator", "propose", *change)
    require(any(event.get("state") == "inForce" for _, event in events), f"{change} did not come into force")


def change_the_market(net: Recording) -> None:
    say("market changes")
    enact(net, "parameter", "governance.noticeSeconds", 1)
    enact(net, "parameter", "fees.tiers", "80000:250:0", "fees.takerPpm", 400)
    enact(net, "parameter", "custody.sources", "bank,chain")
    enact(net, "underlying", "SOL")
    enact(net, "custodian", net.account("carol"))
    enact(net, "listing-authority", net.account("frank"))
    enact(net, "payment", "--amount", 5, "--to", "insurance")
    for fund in ["insurance", "house-capital"]:
        net.command("alice", "fund", fund, "--amount", 100)
    net.save_proofs({"account": ["query", "account", net.account("alice"), "--proof"]})


def confirm_a_measure(net: Recording) -> None:
    """Bob becomes the risk manager, and the quorum confirms his raise of a margin."""
    say("a confirmed measure")
    enact(net, "risk-manager", net.account("bob"))
    net.command("bob", "risk", "margin", "BTC", "10%", "--reason", "a fast market")
    enact(net, "confirm", "BTC", "margin")


def doubt_a_price(net: Recording) -> None:
    """The doubt outlasts the recording (HALT-12)."""
    say("a price doubt")
    net.command("bob", "risk", "halt", "ETH", "--doubt-price", "--reason", "index under review")


def correct_a_deposit(net: Recording) -> None:
    """Carol's key attests a mistyped deposit. Frank has given most of it away, so he owes the house (CORRECT-4)."""
    say("an attestation key and a correction")
    net.command("node0", "validator", "attestation-key", "set", net.account("carol"))
    deposit = ["--source", "bank", "--number", 1, "--account", net.account("frank"), "--amount", 500]
    net.command("carol", "attest", "deposit", *deposit)
    net.command("frank", "transfer", "--to", net.account("alice"), "--amount", 460)
    enact(net, "correction", *deposit, "--new-amount", 50)


def carry_a_surface(net: Recording) -> None:
    """The last expiry gets no more surfaces, and its carried one is soon overdue (CARRY-4)."""
    say("an overdue surface")
    net.command("node0", "validator", "propose", "parameter", "surfaceCarrySeconds", 2)
    net.expiries.pop()
    wait("an overdue surface", lambda: b'"overdue"' in net.nodes["node0"].request("/v1/oracle")[1])


def list_option(net: Recording, name: str) -> None:
    net.act("authority", {"type": "list", "instruments": [{"instrument": name, "tick": "1", "lot": "0.01"}]})


def postpone_an_unwinding(net: Recording) -> None:
    """Erin's tear-up takes Bob's hedge. Both hold an option whose smile keeps jumping, which the house cannot close.

    So Bob's repair waits (STOP-13), and Erin stays a debtor whose payers may still get a refund (CHARGE-8).
    """
    say("a lost hedge, and payments that await a refund")
    option = LATER_ETHER + "-5000-C"
    list_option(net, option)
    for name in ["bob", "erin"]:
        net.trade(name, "alice", option, "0.01", 200)
    net.trade("bob", "erin", ETHER, "10", 3_500)
    net.trade("maker", "bob", LATER_ETHER, "10", 3_500)
    jump_with_a_doubted_smile(net)
    wait("Bob's lost hedge", lambda: net.has_record(LOST_HEDGES, net.keys["bob"].public), 10)
    net.stop("node0")


def postpone_a_repair(net: Recording) -> None:
    """Erin's tear-up takes the futures that hedge node0's short calls, which the house cannot close (STOP-16)."""
    say("a repair that waits")
    option = LATER_ETHER + "-5000-C"
    list_option(net, option)
    net.trade("alice", "node0", option, "10", 200)
    net.trade("node0", "erin", ETHER, "10", 3_500)
    jump_with_a_doubted_smile(net)
    wait("the open repair", lambda: net.has_record(REPAIRS, net.keys["node0"].public + ETHER_ID), 10)
    net.stop("node0")


def jump_with_a_doubted_smile(net: Recording) -> None:
    """Each round reports 25 points more than the one before, so a jump always awaits confirmation (SURF-4)."""
    began = time.monotonic()
    net.volatility = lambda: 0.8 + 0.25 * (time.monotonic() - began)
    time.sleep(1)
    net.prices["ETH"] = 10_000


def defer_a_gain(net: Recording) -> None:
    """Dave's future loses more than he has while his call has no price, so Alice's gain is locked (CHARGE-6)."""
    say("a hidden debt")
    call = "BTC-25SEP26-100000-C"
    list_option(net, call)
    net.trade("dave", "maker", call, "1", 16_800)
    net.trade("alice", "dave", FUTURE, "1", 100_000)
    net.expiries.pop()
    time.sleep(OUTAGE_SECONDS)
    net.move(BTC=130_000)
    wait("Alice's deferred gain", lambda: net.has_record(OPEN_GAINS, net.keys["alice"].public))


def open_a_step(net: Recording) -> None:
    """Under version 4, a price that returns after an outage is not usable during the grace, so its step stays open.

    The house then keeps the firm mark from before the outage, and what a later trade gains against it (CHARGE-1).
    """
    say("an open price step")
    net.trade("bob", "maker", ETHER, "5", 3_500)
    enact(net, "parameter", "liquidation.graceSeconds", 600)
    del net.prices["ETH"]
    time.sleep(OUTAGE_SECONDS)
    net.move(ETH=3_600)
    net.trade("bob", "maker", ETHER, "1", 3_600)
    wait("Bob's open gain", lambda: net.has_record(OPEN_GAINS, net.keys["bob"].public))
    require(net.has_record(OPEN_GAINS, net.keys["alice"].public), "Alice's gain is no longer deferred")
    net.nodes["node0"].root(net.nodes["node0"].height())
    net.stop("node0")


def default(net: Recording) -> None:
    """Erin's tear-up takes Bob's hedge, which gives him relief. Dave's close-out stays open."""
    say("a relief and a close-out")
    net.trade("bob", "erin", ETHER, "10", 3_500)
    net.trade("maker", "bob", LATER_ETHER, "10", 3_500)
    net.trade("maker", "dave", FUTURE, "1", 100_000)
    net.move(ETH=10_000)
    wait("Bob's relief", lambda: net.has_record(RELIEFS, net.keys["bob"].public))
    wait("the end of Erin's default", lambda: not stage_of(net, "erin"))
    enact(net, "parameter", "liquidation.lastTurns", 600)
    net.move(BTC=140_000)
    wait("Dave's close-out", lambda: net.has_record(CLOSE_OUTS, net.keys["dave"].public))
    net.nodes["node0"].root(net.nodes["node0"].height())
    net.stop("node0")


def skip_an_expiry(net: Recording) -> None:
    say("an expiry inside a gap")
    node = net.nodes["node0"]
    net.prices.clear()
    net.stop("node0")
    net.serve("node0", "start", "--config", node.config, f"--clock-ahead={3 * 3_600}")
    node.root(node.height_above(wait("node0 to answer", node.height) + 3))
    net.stop("node0")
