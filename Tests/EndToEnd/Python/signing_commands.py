"""One use of each command that signs. test_signing_commands.py fails for a command that is missing here.

A use signs with a key that has no account, unless it names another. So it changes nothing, and can be repeated.
$BOB is a public key, $COMBO a combo, and $NODE the host and port of the test's own node.
"""

CALL = "ETH-24JUN26-3850-C"
_HASH = "11" * 32
_ORDER = f"--side buy --instrument {CALL} --quantity 1"
_PEER = f"{_HASH}:$BOB"
_FAR = "far from the mark"

# These run until they are stopped or open a key without signing, so nobody enters a request that could be refused.
NOT_REQUESTS: frozenset[str] = frozenset(
    {"vault attest", "link relay", "shard sign", "shard attest", "shard watch"}
    | {"key new", "key import", "key export", "init", "withdraw destination"}
)

# The arguments of a mistake, and what its refusal says.
MISTAKES: dict[str, tuple[str, str]] = {
    "order place": (f"{_ORDER} --price 3650", _FAR),
    "order amend": ("--client-id 1 --price 3000 --key alice", _FAR),
    "combo place": ("--side sell --instrument $COMBO --quantity 1 --price 138", _FAR),
    "quote set": (f"--instrument {CALL} --ask 36.5 --ask-quantity 1", _FAR),
    "rfq quote": (f"--taker bob --leg {CALL} --side sell --quantity 10 --price 36.5", _FAR),
    "rfq take": ("quote.json --key alice", _FAR),
    "shard force reduce": (f"{_ORDER} --price 3650 --shard 1", _FAR),
    "submit": ("actions.json", _FAR),
    "private offer": (f"0 --client alice --leg {CALL}:1 --price 36.5 --wallet bob --key bob", _FAR),
    "private sign": ("offer.json --yes --wallet alice --key alice", _FAR),
}

# The arguments of the other commands.
USES: dict[str, str] = {
    "order cancel": "--all",
    "cancel": "--all",
    "combo create": f"--leg ETH-24JUN26-2100-C:1 --leg {CALL}:-1",
    "quote protect": "--underlying ETH --quantity 5",
    "lease": "--span 15s",
    "account sub open": "1",
    "account mode": "standard",
    "account accept": f"--from bob --position {CALL}:1",
    "transfer": "--to bob --amount 1",
    "withdraw request": "--amount 1 --destination reference-1",
    "withdraw cancel": "1",
    "swap lock": f"--to bob --amount 1 --hash {_HASH} --for 1h",
    "swap claim": "--payer bob --secret-file secret --amount 1 --group-key $BOB",
    "swap refund": f"--hash {_HASH}",
    "link send": f"{_HASH} --peer {_PEER} --amount 1",
    "link accept": _HASH,
    "link collect": f"{_HASH} 1",
    "link concede": f"{_HASH} 1",
    "link open": f"--peer {_PEER} --subaccount 1 --allowance 1",
    "link limit": f"{_HASH} --allowance 1",
    "link rekey": f"{_HASH} --from peer.sock",
    "link conflict": f"{_HASH} actions.json actions.json",
    "shard deposit": "--shard 1 --amount 1",
    "shard withdraw": "--amount 1",
    "shard force cancel": "--shard 1",
    "shard force withdraw": "--amount 1 --shard 1",
    "shard exit": "--shard 1 --from http://$NODE",
    "shard register": "actions.json",
    "shard approve": f"actions.json --terms {_HASH}",
    "shard bond post": "--shard 1",
    "shard bond release": "--shard 1",
    "shard challenge": "1 --shard 1",
    "private deposit": "0 --amount 1",
    "private withdraw": "0 --amount 1",
    "private notice": "0",
    "private claim": "0",
    "private admit": "0 --client alice",
    "private fund": "0 --amount 1",
    "private prove": "0",
    "private hedge": f"0 --leg {CALL}:1",
    "private open": "0 --seat 0",
    "private create": f"1 --member bob --series {CALL}",
    "liquidation bid": "--account bob --percent 50",
    "liquidation backstop": "--limit 1",
    "fund contribute": "--amount 1",
    "fund withdraw": "--amount 1",
    "fund insurance": "--amount 1 --gift",
    "fund house-capital": "--amount 1 --gift",
    "key delegate": "bob --for 1h --order-notional 1000",
    "key revoke": "bob",
    "validator propose add": "spare $BOB $NODE",
    "validator propose replace": "0 spare $BOB $NODE",
    "validator propose remove": "0",
    "validator propose replace-key": "0 bob",
    "validator propose group-key": "",
    "validator propose operator-key": "0 bob",
    "validator propose address": "0 $NODE",
    "validator propose data": "0",
    "validator propose upgrade": "8 --at 2099-01-01",
    "validator propose parameter": "sealing 1",
    "validator propose underlying": "SOL",
    "validator propose custodian": "bob",
    "validator propose listing-authority": "bob",
    "validator propose payment": "--amount 1 --to bob",
    "validator propose risk-manager": "bob",
    "validator propose confirm": "ETH",
    "validator propose lift": "ETH",
    "validator propose correction": "--number 1 --account bob --amount 1 --new-amount 2",
    "validator approve": "1",
    "validator withdraw": "1",
    "validator retire": "",
    "validator rotate-key": "bob",
    "validator operator-key": "bob",
    "validator attestation-key set": "bob",
    "validator attestation-key revoke": "",
    "validator nominate": "spare $BOB $NODE",
    "validator dismiss": "$BOB",
    "validator rejoin": "",
    "validator bond post": "1",
    "validator bond release": "1",
    "attest deposit": "--number 1 --account bob --amount 1",
    "attest reverse": "--number 1 --account bob --amount 1",
    "attest payment": "1",
    "instrument add": "ETH-24JUN26-3900-C --tick 0.1 --lot 0.01",
    "instrument halt": "ETH --reason test",
    "instrument resume": "ETH",
    "instrument rule": "ETH",
    "risk halt": "ETH --reason test --trust-price",
    "risk reduce-only": "ETH --reason test",
    "risk margin": "ETH 50% --reason test",
    "reconcile payout": "1 --account bob --amount 1",
    "reconcile correction": "1 --account bob --amount 1",
    "reconcile finish": "",
}
