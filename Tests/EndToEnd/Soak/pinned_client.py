"""Usage: pinned_client.py SOCKET CHAIN_ID GROUP_KEY KEY_FILE RECEIPTS_FILE

A trading program that is given one group key at its start, and never another. It appends a JSON line for each order,
and ends at the first one that fails. It has its own process, so that the local Ethereum does not delay it.
"""

import itertools
import json
import signal
import sys
import threading
import time

from novation import Client, Key, Place, Trader

PAUSE_SECONDS = 0.25
# Of so many orders, one is sealed and one waits for its proof. The rest measure how long trading pauses.
CYCLE = 8


def main(node: str, chain_id: str, group_key: str, key_file: str, receipts_file: str) -> None:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    with Client(node, chain_id=chain_id, group_key=group_key, timeout=90) as client, open(receipts_file, "a") as out:
        trader = Trader(client, Key.load(key_file))
        future = max(
            client.instruments(underlying="BTC", kind="future"), key=lambda listed: listed.document["expiry"]
        ).name
        for number in itertools.count():
            if stopping.wait(PAUSE_SECONDS):
                return
            kind = {0: "sealed", CYCLE // 2: "proven"}.get(number % CYCLE, "plain")
            order = Place(future, "buy", "0.01", 1_000, time_in_force="ioc")
            began = time.monotonic()
            receipt = trader.submit(order, sealed=kind == "sealed", proof=kind != "plain", allow_far_price=True)
            line = {"kind": kind, "seconds": time.monotonic() - began}
            line |= {name: receipt.document.get(name) for name in ("transaction", "status", "height", "stateRoot")}
            print(json.dumps(line), file=out, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
