"""What happens on the networks `market`, `custodian` and `resumed`: trading, custody and validator changes."""

import json
import signal
import struct
import time
from typing import Any

from nacl.public import PrivateKey
from network import digest, require, say, sized, tagged, wait
from recording import PROTOCOL_VERSION, Recording, order
from relay import kind_of

FOUNDERS = ["node0", "node1", "node2", "node3"]
EXPIRING, CALL, PUT = "BTC-27MAR26", "BTC-27MAR26-100000-C", "BTC-27MAR26-100000-P"
FUTURE, NEAR, FAR = "BTC-26JUN26", "BTC-26JUN26-100000-C", "BTC-26JUN26-110000-C"
ETHER = "ETH-26JUN26"
AUCTION_SECONDS = 5
FEES = {
    "takerPpm": 300,
    "makerPpm": 100,
    "premiumCapPpm": 125000,
    "tiers": [{"turnover": "50000", "takerPpm": 200, "makerPpm": -50}],
}


def listing(*names: str) -> list[dict[str, str]]:
    return [{"name": name, "tick": "1", "lot": "0.01"} for name in names]


def open_market(net: Recording) -> None:
    """Four validators and a gateway, 45 minutes of market time before an expiry."""
    for name in [*FOUNDERS, "node4"]:
        net.add_node(name)
    for name in ["observer0", "observer1"]:
        net.add_node(name, "observer")
    for name in FOUNDERS:
        net.nodes[name].configure(gateways=[net.account("observer0")])
    password = net.folder / "keys" / "sealed.password"
    password.write_text("the password of a test key\n")
    password.chmod(0o600)
    sealed = net.program.ask("key", "new", "sealed", "--keystore", password.parent, "--password-file", password)
    funds = {"alice": 2_000_000, "bob": 2_000_000, "maker": 9_000_000, "carol": 20_500, "dave": 7_500, "erin": 14_000}
    funds |= {"frank": 21_000} | dict.fromkeys([*FOUNDERS, "node4"], 100_000)
    net.prices, net.expiries = {"BTC": 100_000, "ETH": 3_500}, ["2026-03-27T08:00:00Z", "2026-06-26T08:00:00Z"]
    net.create(
        FOUNDERS,
        {net.account(name): amount for name, amount in funds.items()} | {sealed["publicKey"]: 1_000},
        "2026-03-27T07:15:00Z",
        25,
        instruments=listing(EXPIRING, CALL, PUT, FUTURE, NEAR, ETHER),
        risk={"surfaceMovePpm": 150000},
        fees=FEES,
        trading={"bandOfMarkPpm": 50000, "bandOfIndexPpm": 25000, "volatilityAuctionSeconds": AUCTION_SECONDS},
        liquidation={"houseCapital": "500", "graceSeconds": 1, "bookTurns": 1, "auctionTurns": 5, "lastTurns": 2},
        custody={"sources": ["bank", "chain"], "delaySeconds": 20},
        parameters={"auctionCooldownFactor": 1},
        sealing={},
    )
    net.start(*FOUNDERS, "observer0")
    net.move(BTC=100_000, ETH=3_500)
    wait("the group key", lambda: net.nodes["node0"].status()["groupKey"])
    index_history(net, "node0")


def index_history(net: Recording, name: str) -> None:
    """The first request makes a node keep its index of orders and P&L."""
    path = f"/v1/accounts/{net.account('alice')}/orders?consistency=local"
    wait(f"the account history of {name}", lambda: net.nodes[name].get(path))


def trade_before_the_expiry(net: Recording) -> None:
    say("trading, and an outage of one index")
    net.trade("alice", "bob", CALL, "2", 300)
    net.trade("maker", "carol", EXPIRING, "1", 100_000)
    net.trade("maker", "dave", ETHER, "10", 3_500)
    net.trade("maker", "erin", ETHER, "10", 3_500)
    require(net.market_time() < "2026-03-27T07:30", "the machine was too slow to trade before the last half hour")
    use_custody(net)
    del net.prices["ETH"]
    silent = time.monotonic()
    net.act("authority", {"type": "list", "instruments": [{"instrument": FAR, "tick": "1", "lot": "0.01"}]})
    hold_volatility_auctions(net)
    time.sleep(max(0, silent + 13 - time.monotonic()))
    net.move(ETH=3_501)


def use_custody(net: Recording) -> None:
    say("deposits, delayed withdrawals, and withdrawals split across owners")
    deposit = {"type": "attest", "source": "bank", "account": net.account("alice"), "amount": "500"}
    for name in FOUNDERS[:3]:
        net.act(name, deposit | {"number": 1})
    net.act("alice", {"type": "withdraw", "amount": "150000", "destination": "first", "source": "bank"})
    net.act("alice", {"type": "cancelWithdrawal", "withdrawal": 1})
    net.act("alice", {"type": "withdraw", "amount": "150000", "destination": "second", "source": "chain"})
    for name in ["bob", "maker", "node0", "node1"]:
        net.act(name, {"type": "withdraw", "amount": "90000", "destination": "split", "source": "bank"})
    for name in FOUNDERS[:3]:
        net.act(name, {"type": "attest", "withdrawal": 3, "paid": True})


def hold_volatility_auctions(net: Recording) -> None:
    """Two owners call an auction and leave it without a trade, then call one that trades."""
    say("volatility auctions")

    def state() -> str:
        return str(net.nodes["node0"].get(f"/v1/instruments/{FUTURE}")["instrument"]["state"])

    for trades in [False, True]:
        net.trade("alice", "bob", FUTURE, "0.1", 108_000)
        require(state() == "auction", "no volatility auction began")
        if trades:
            net.act("maker", order("sell", FUTURE, "0.1", 101_000))
        else:
            for name in ["alice", "bob"]:
                net.act(name, {"type": "cancel", "instrument": FUTURE})
        wait("the end of the auction", lambda: state() == "open")
        # The cooldown is as long as the auction.
        time.sleep(AUCTION_SECONDS + 0.2)
    net.act("bob", {"type": "cancel", "instrument": FUTURE})


def stage_of(net: Recording, name: str) -> str:
    listed = net.nodes["node0"].get("/v1/liquidations?consistency=local").get("liquidations", [])
    return next((entry["stage"] for entry in listed if entry["account"] == net.account(name)), "")


def trade_in_the_last_half_hour(net: Recording) -> None:
    """A late move of the index barely changes the expected settlement price, so Carol is not liquidated."""
    say("the last half hour of an expiry")
    wait("07:35", lambda: net.market_time() > "2026-03-27T07:35")
    net.trade("bob", "alice", PUT, "1", 200)
    net.trade("alice", "bob", EXPIRING, "0.5", 100_000)
    wait("07:52", lambda: net.market_time() > "2026-03-27T07:52")
    net.move(BTC=107_000)
    require(not stage_of(net, "carol"), "Carol is in liquidation")
    path = f"/v1/instruments/{CALL}?consistency=local"
    wait("the settlement", lambda: net.nodes["node0"].get(path)["instrument"]["state"] == "settled")
    net.move(BTC=100_000)


def default(net: Recording) -> None:
    """Dave's positions are auctioned; Erin's debt passes through the whole waterfall, down to the winners."""
    say("liquidation and default")
    net.act("bob", {"type": "fund", "amount": "100"})
    net.act("bob", {"type": "backstop", "amount": "10"})
    net.trade("alice", "maker", ETHER, "100", 3_501)
    net.move(ETH=4_000)
    wait("Dave's auction", lambda: stage_of(net, "dave") == "auction")
    net.act("maker", {"type": "bid", "account": net.account("dave"), "sharePpm": 500_000})
    net.move(ETH=10_000)
    # A debtor is closed in the block that reveals its debt, so the list of liquidations may never show Erin.
    path = f"/v1/accounts/{net.account('erin')}"
    wait("Erin's tear-up", lambda: net.nodes["node0"].get(path).get("positions") == [])
    wait("the end of the defaults", lambda: not stage_of(net, "erin") and not stage_of(net, "dave"))
    net.act("alice", {"type": "fund", "amount": "1000"})


def lose_messages(net: Recording) -> None:
    """Losses and a lost journal make the nodes ask each other for what they lack."""
    say("lost messages and a lost journal")
    with net.filtered(lambda _, to, m: [] if to == "node2" and kind_of(m) == (1, 1) else [m]):
        net.provoke((1, 6))
    with net.filtered(lambda _, to, m: [] if to == "node2" and kind_of(m) == (2, 0) else [m]):
        net.provoke((2, 4), (2, 5), (10,))
    with net.filtered(lambda _, to, m: [] if to == "node2" and kind_of(m) in [(1, 1), (1, 2), (1, 3), (7,)] else [m]):
        net.provoke((1, 7), (1, 3))
    net.stop("node2")
    (net.nodes["node2"].home / "ledger" / "journal").unlink()
    net.start("node2")
    net.provoke((1, 8), (1, 9), (2, 7), (2, 8))


def meet_other_peers(net: Recording) -> None:
    """A second instance of a validator's key, and more observers than a validator serves."""
    say("a duplicate instance, and observers without a place")
    waiting_life = struct.pack("<I?qQB", PROTOCOL_VERSION, True, time.time_ns(), 1, 0)
    session, _ = net.relays.dial("node0", net.relays.keys["node1"], waiting_life)
    net.relays.keep(next(session.messages()))
    sessions = [session]
    while not net.relays.samples[16, 2]:
        session, _ = net.relays.dial("node0", PrivateKey.generate(), struct.pack("<I?", PROTOCOL_VERSION, False))
        sessions.append(session)
        session.send(b"\x0e\x02")
        session.send(struct.pack("<BBH?", 16, 0, 0, False))
        net.relays.keep(next(message for message in session.messages() if message[0] == 16))
    for session in sessions:
        session.close()


def misbehave(net: Recording) -> None:
    """The key of node3 forks its lane and votes twice; the other validators pass the evidence on and report it."""
    say("bonds and offences")
    for name in ["node2", "node3"]:
        net.command(name, "validator", "bond", "post", "4000")
    net.command("alice", "validator", "bond", "post", "100")
    net.command("alice", "validator", "bond", "release", "40")
    rogue = net.keys["node3"]

    def fork(sender: str, receiver: str, message: bytes) -> list[bytes]:
        if (sender, receiver, kind_of(message)) != ("node3", "node0", (2, 0)):
            return [message]
        lane, sequence, previous = struct.unpack_from("<HQ32s", message, 2)
        rival = rogue.batch(net.chain, lane, sequence, previous, rogue.transfer(net.chain, net.keys["alice"]))
        return [message, b"\x02\x00" + rival]

    with net.filtered(fork):
        net.provoke((2, 6))
    net.provoke((2, 1), (2, 2), (2, 3))
    keys = b"".join(net.keys[name].public for name in FOUNDERS)
    committee = tagged(b"novation/committee/v1", net.chain + struct.pack("<QIIII", 0, 4, 1, 1, 4) + keys)
    view = net.nodes["node0"].status()["view"] + 2
    for block in [b"one", b"other"]:
        statement = struct.pack("<QQB?", 0, view, 1, True) + digest(block) + bytes(32)
        signature = rogue.sign(sized(b"novation/vote/v2") + net.chain + committee + statement)
        vote = b"\x01" + statement[:16] + statement[17:] + sized(b"") + struct.pack("<H", 3) + signature
        net.relays.inject("node3", "node0", b"\x01\x02" + vote)
    net.provoke((1, 4))
    wait("the punishment", lambda: net.nodes["node0"].get("/v1/validators")["validators"][3]["jailed"])
    late = net.keys["node0"].transaction(net.chain, struct.pack("<BQIH", 28, 0, 1, 3))
    require(net.nodes["node0"].submit(late)[0] == 200, "the report of a late validator was refused")


def last_change(net: Recording) -> int:
    return int(max(change["id"] for change in net.nodes["node0"].get("/v1/validators")["changes"]))


def decide(net: Recording, *change: object) -> None:
    net.command("node0", "validator", "propose", *change)
    number = last_change(net)
    for name in ["node1", "node2"]:
        net.command(name, "validator", "approve", number)


def announce_a_margin(net: Recording) -> None:
    """Its notice outlasts the recording."""
    decide(net, "parameter", "governance.noticeSeconds", 86_400)
    decide(net, "parameter", "risk.priceRangePpm", "20%")
    wait("the notice", lambda: net.nodes["node0"].status().get("notices"))


def change_validators(net: Recording) -> None:
    """node4 joins, and the jailed node3 leaves by rule."""
    say("a change of validators")
    net.start("node4")
    wait("node4 to catch up", lambda: net.nodes["node4"].height() + 5 > net.nodes["node0"].height())
    decide(net, "add", "node4", net.account("node4"), net.addresses["node4"])

    def changed() -> bool:
        listed = net.nodes["node0"].get("/v1/validators?consistency=local")["validators"]
        return [validator["name"] for validator in listed] == ["node0", "node1", "node2", "node4"]

    net.hurry_until("the new committee", changed, 0.1)
    net.command("node0", "validator", "propose", "data", "node0", "--operator", "Example")
    net.command("node0", "validator", "withdraw", last_change(net))
    net.command("node1", "validator", "propose", "data", "node1", "--country", "FI")
    net.command("node0", "validator", "nominate", "spare", net.account("observer1"), net.addresses["observer1"])


def fill_tables(net: Recording) -> Any:
    """Leaves a record in each table of orders and accounts; gives the receipt of a trade."""
    say("resting orders, delegations, sub-accounts and combos")
    stop = order("sell", FUTURE, "0.1", 80_000) | {"trigger": {"when": "atOrBelow", "level": "81000"}}
    del stop["type"]
    net.act("alice", order("buy", FUTURE, "1", 96_000, clientId=1, display="0.1", label=7), node="observer0")
    net.act("alice", {"type": "amend", "clientId": 1, "quantity": "0.9", "price": "96000"})
    net.act("alice", {"type": "amend", "clientId": 1, "total": "0.8", "price": "96000"})
    net.act("alice", stop | {"type": "trigger"})
    market_stop = ["--side", "sell", "--instrument", FUTURE, "--quantity", "0.1", "--market", "--stop", 80_000]
    net.command("alice", "order", "place", *market_stop)
    guarded = order("sell", FUTURE, "0.1", 130_000)
    net.act("alice", {"type": "link", "kind": "oneCancelsOther", "order": guarded, "triggers": [stop]})
    net.act("bob", order("buy", NEAR, "1", None, volatility="0.55"))
    net.act("maker", {"type": "protect", "underlying": "BTC", "window": "5s", "quantity": "10"})
    quote = {"instrument": FAR, "bidPrice": "7000", "bidQuantity": "1", "askPrice": "9500", "askQuantity": "1"}
    net.act("maker", {"type": "quote", "quotes": [quote]})
    net.act("maker", {"type": "quote", "quotes": [quote | {"bidPrice": "7100", "askPrice": "9400"}]})
    net.act("maker", {"type": "lease", "span": "1h"})
    legs = [{"instrument": NEAR, "ratio": "1"}, {"instrument": FAR, "ratio": "-1"}]
    net.act("maker", {"type": "createCombo", "legs": legs})
    net.trade("alice", "maker", "BTC-COMBO-1", "0.5", 3_700)
    net.act("alice", order("buy", "BTC-COMBO-1", "0.5", 2_000))
    terms = ["--taker", net.account("alice"), "--leg", NEAR, "--side", "sell", "--quantity", "1", "--price", "12000"]
    signing = ["--key", net.keys["maker"].path, "--socket", net.nodes["node0"].socket]
    firm = net.program.run("rfq", "quote", *terms, *signing)
    net.act("alice", {"type": "negotiate", "quotes": [{"bytes": json.loads(firm)["bytes"], "quantity": "1"}]})
    for name in ["carol", "dave", "frank"]:
        net.act("alice", {"type": "delegate", "key": net.account(name), "scope": ["trade"], "until": 1_000_000})
    bid = ["--side", "buy", "--instrument", FUTURE, "--quantity", "0.1", "--price", 95_500]
    for name in ["carol", "frank"]:
        net.command(name, "order", "place", *bid, "--on-behalf-of", net.account("alice"))
    net.act("alice", {"type": "revoke", "key": net.account("dave")})
    net.command("alice", "key", "revoke", net.account("frank"), "--cancel-orders")
    net.command("alice", "key", "delegate", net.account("erin"), "--scope", "trade", "--for", "30d")
    net.act("alice", {"type": "openSubAccount", "number": 1})
    net.command("alice", "account", "mode", "fullyCollateralised", "--subaccount", 1)
    moved: dict[str, object] = {"positions": [{"instrument": NEAR, "quantity": "0.2"}]}
    accept = moved | {"type": "acceptPositions", "from": net.account("alice")}
    accept["until"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))
    net.act("bob", accept)
    net.act("alice", moved | {"type": "transferPositions", "to": net.account("bob")})
    net.act("bob", accept)
    rule = {"type": "setListingRule", "underlying": "ETH", "days": 1, "futureTick": "1", "futureLot": "0.01"}
    net.act("authority", rule)
    net.act("authority", {"type": "setState", "instrument": ETHER, "state": "auction"})
    net.act("node0", {"type": "attest", "source": "bank", "number": 2, "account": net.account("bob"), "amount": "7"})
    for name in ["node0", "node1", "node2"]:
        net.act(name, {"type": "attest", "withdrawal": 2, "paid": True})
    net.act("maker", {"type": "withdraw", "amount": "200000", "destination": "third", "source": "chain"})
    return net.trade("maker", "frank", FUTURE, "1", 100_000)


def appoint_keys(net: Recording) -> None:
    """Dave becomes the risk manager and raises a margin. Carol's key votes for node4."""
    say("a measure and an operator key")
    decide(net, "risk-manager", net.account("dave"))
    net.command("dave", "risk", "margin", "ETH", "10%", "--reason", "a fast market")
    net.command("node4", "validator", "operator-key", net.account("carol"))


def seal_an_order(net: Recording) -> Any:
    """Gives the receipt."""
    terms = ["--side", "buy", "--instrument", FUTURE, "--quantity", "0.1", "--price", 96_500]
    wait("the sealing key", lambda: net.nodes["node0"].get("/v1/sealing").get("key"))
    return net.command("bob", "order", "place", "--sealed", *terms)


def sync_state(net: Recording, observer: str, validators: list[str]) -> None:
    """An observer is told that the old blocks are gone, so the validators cut a checkpoint and it begins with that."""
    say("state sync")
    net.nodes[observer].configure(
        peers=[f"{net.account(name)}@{net.addresses[name]}" for name in validators],
        group_key=net.nodes["node0"].status()["groupKey"],
    )

    def prune(_: str, receiver: str, message: bytes) -> list[bytes]:
        """Empties the lists of blocks, and of other observers that have them."""
        kind = kind_of(message)
        return [bytes(kind) + bytes(4)] if receiver == observer and kind in [(7,), (16, 1), (16, 4)] else [message]

    with net.filtered(prune):
        net.start(observer)
        net.hurry_until("the state to arrive", net.nodes[observer].height, 0.3)
    require(net.relays.samples[(19,)], "the observer did not begin with a state")


def end_in_mid_run(net: Recording) -> None:
    """Stops with a liquidation open and a key generation under way, in which node1 is killed."""
    say("a kill during key generation")

    def reach(place: int) -> None:
        net.hurry_until(f"block {place} of an epoch", lambda: 0 <= net.nodes["node0"].height() % 64 - place < 6, 0.02)

    net.move(BTC=108_000)
    wait("Frank's liquidation", lambda: stage_of(net, "frank") in ("book", "auction"))
    del net.prices["BTC"]
    reach(30)
    reach(0)
    net.stop("node1", by=signal.SIGKILL)
    reach(3)
    net.stop(*net.processes)


def run_custodian(net: Recording) -> None:
    """A genesis without sources of money has a custodian; a fast clock gives turnover of past days."""
    say("a network with a custodian")
    net.add_node("node0")
    net.prices, net.expiries = {"BTC": 100_000}, ["2026-06-26T08:00:00Z"]
    funds = {net.account(name): 1_000_000 for name in ["alice", "maker", "node0"]}
    net.create(["node0"], funds, "2026-03-27T00:00:00Z", 20_000, instruments=listing(FUTURE), fees=FEES)
    net.start("node0")
    net.move(BTC=100_000)
    net.act("custodian", {"type": "attest", "number": 1, "account": net.account("bob"), "amount": "500000"})
    for number in [1, 2, 3]:
        net.act("bob", {"type": "withdraw", "amount": "100", "destination": f"account {number}"})
    for number, paid in [(1, True), (2, False)]:
        net.act("custodian", {"type": "attest", "withdrawal": number, "paid": paid})
    # Nobody has signed for this account, so its other deposit stays reversible (CUSTODY-11).
    for step, number in [("deposit", 2), ("deposit", 3), ("reverse", 3)]:
        net.command("custodian", "attest", step, "--number", number, "--account", "ab" * 32, "--amount", 500)
    for _ in range(2):
        net.trade("alice", "bob", FUTURE, "1", 100_000)
        time.sleep(4.5)
    net.stop("node0")


def run_resumed(net: Recording, former: Recording) -> None:
    """A genesis that goes on from an exported state has a layout of its own. Its reconciliation leaves a debt."""
    say("a resumed network")
    net.add_node("node0")
    node, genesis, state = net.nodes["node0"], net.folder / "genesis.json", former.folder / "state"
    trust = ["--config", former.nodes["node0"].config]
    net.program.run("genesis", "resume", genesis, "--from", state, "--former", former.folder / "genesis.json", *trust)
    net.adopt_genesis("node0")
    net.program.run("restore", "--config", node.config, "--state", state)
    net.start("node0")
    net.act("custodian", {"type": "attest", "number": 4, "account": net.account("node0"), "amount": "1000"})
    # The former chain is said to have paid Carol 10 USD more than she has here (RESUME-7).
    net.act("custodian", {"type": "attest", "number": 5, "account": net.account("carol"), "amount": "100"})
    net.command("custodian", "reconcile", "payout", 4, "--account", net.account("carol"), "--amount", 110)
    net.command("custodian", "reconcile", "finish")
    wait("the new group key", lambda: node.get("/v1/certificates/latest"))
    # The hold ends in the block after the reconciliation.
    node.root(node.height_above(node.height()))
    net.stop("node0")
