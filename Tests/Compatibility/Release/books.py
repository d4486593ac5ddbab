"""The private books of the network `anchor`: book 0 is in use, book 1 has closed, and book 2 waits for a verdict."""

from typing import Any

from network import say, wait
from recording import Recording
from scenarios import FAR, NEAR

MEMBER = "maker"


def wallet(net: Recording, name: str) -> list[object]:
    return ["--wallet", net.folder / "wallets" / name]


def open_book(net: Recording, book: int, clients: list[str], *terms: object) -> None:
    series = ["--series", NEAR, "--series", FAR]
    net.command("authority", "private", "create", book, "--member", net.account(MEMBER), *series, *terms)
    net.command(MEMBER, "private", "fund", book, "--amount", 500_000)
    for client in clients:
        net.command(MEMBER, "private", "admit", book, "--client", net.account(client))
        net.command(client, "private", "deposit", book, "--amount", 100_000)


def trade(net: Recording, book: int, client: str, leg: str, price: int) -> None:
    """The last offer stays as `offer.json` and `signed.json`."""
    offer, signed = net.folder / "offer.json", net.folder / "signed.json"
    terms = ["--client", net.account(client), "--leg", leg, "--price", price, "--out", offer]
    net.command(MEMBER, "private", "offer", book, *terms, *wallet(net, MEMBER))
    net.command(client, "private", "sign", offer, "--yes", "--out", signed, *wallet(net, client))
    net.ask("private", "record", signed, *wallet(net, MEMBER))


def status(net: Recording, book: int) -> Any:
    return net.ask("private", "status", book)["privateBook"]


def take_sheet(net: Recording, book: int) -> None:
    net.act(MEMBER, {"type": "privateBook", "body": bytes([5, book, 0, 0, 0, 0]).hex()})


def commit_batches(net: Recording) -> None:
    """Ends with a sheet, and with a trade of Alice's that the next batch would commit."""
    say("a private book")
    open_book(net, 0, ["alice", "bob", "carol"], "--spacing", "200ms")
    trade(net, 0, "alice", f"{NEAR}:2", 12_000)
    trade(net, 0, "bob", f"{FAR}:-1", 8_000)
    request = net.folder / "request.json"
    net.command("bob", "private", "withdraw", 0, "--amount", 1_000, "--out", request, *wallet(net, "bob"))
    net.ask("private", "record", request, *wallet(net, MEMBER))
    net.command(MEMBER, "private", "open", 0, "--seat", 2, *wallet(net, MEMBER))
    (net.folder / "proofs").mkdir()
    net.command(MEMBER, "private", "prove", 0, "--out", net.folder / "proofs/batch.json", *wallet(net, MEMBER))
    net.command(MEMBER, "private", "hedge", 0, "--leg", f"{FAR}:1")
    trade(net, 0, "alice", f"{FAR}:1", 8_000)
    take_sheet(net, 0)
    query = ["query", "private-book", 0, "--proof"]
    net.save_proofs({"book": query, "seat": [*query, "--seat", 0], "sheet": [*query, "--sheet"]})


def close_a_book(net: Recording) -> None:
    """Nobody buys the pool's calls, so their sale goes on."""
    say("a private book that closes")
    kept = {name: (net.folder / name).read_bytes() for name in ["offer.json", "signed.json"]}
    open_book(net, 1, ["dave"], "--spacing", "200ms", "--notice", "5s")
    trade(net, 1, "dave", f"{NEAR}:1", 12_000)
    net.command(MEMBER, "private", "prove", 1, *wallet(net, MEMBER))
    net.command("dave", "private", "notice", 1)
    wait("the closure", lambda: status(net, 1)["state"] == "closed", pause=0.5)
    net.command("dave", "private", "claim", 1, *wallet(net, "dave"))
    for name, content in kept.items():
        (net.folder / name).write_bytes(content)


def leave_a_batch_pending(net: Recording) -> None:
    open_book(net, 2, ["erin"], "--spacing", "1m")
    signing = ["--key", net.keys[MEMBER].path, "--socket", net.nodes["node0"].socket]
    net.serve("wallets", "private", "prove", 2, *wallet(net, MEMBER), *signing)
    wait("the pending batch", lambda: net.ask("query", "private-book", 2)["pendingBatch"], pause=0.5)
    net.stop("wallets")
