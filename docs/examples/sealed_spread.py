"""Usage: sealed_spread.py NODE CHAIN_ID GROUP_KEY KEY_FILE"""

import sys

from novation import Client, Key, Place, Trader, Verifier

node, chain_id, group_key, key_file = sys.argv[1:]
with Client(node, chain_id=chain_id, group_key=group_key) as client:
    trader = Trader(client, Key.load(key_file))
    spread = trader.combo({"BTC-22APR26-100000-C": 1, "BTC-22APR26-110000-C": -1})
    order = Place(spread, "buy", "0.5", 4000, time_in_force="ioc")
    receipt = trader.submit(order, sealed=True, proof=True)
for fill in Verifier(chain_id, group_key).receipt(receipt.document, receipt.transaction).value.fills:
    print("proven:", fill.side, fill.quantity, fill.instrument, "at", fill.price)
