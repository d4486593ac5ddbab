#!/usr/bin/env python3
"""Checks what a Novation network proves, knowing only its chain id and one of its group keys: docs/spec/cryptography/proofs.md in code.

    novation query certificate latest --json | verify.py CHAIN GROUP_KEY
    novation query transaction HASH --proof --json | verify.py CHAIN GROUP_KEY
    novation query account NAME --proof --json | verify.py CHAIN GROUP_KEY
    novation query order|instrument|block ... --proof --json | verify.py CHAIN GROUP_KEY
    novation query withdrawal NUMBER --proof --json | verify.py CHAIN GROUP_KEY
    novation query reliability UNDERLYING --proof --json | verify.py CHAIN GROUP_KEY
    novation query sealing --proof --json | verify.py CHAIN GROUP_KEY

Needs Python 3.8 and PyNaCl. Prints what is proven; ends with an error otherwise.

It follows the successions that a proof brings, and names the new key. It remembers nothing, so give it that key from then on:
the holders of a retired key can prove anything to whoever still starts from it.
"""

import io, json, struct, sys, time
from hashlib import blake2b
from nacl.exceptions import BadSignatureError
from nacl.signing import VerifyKey


def need(holds, otherwise):
    if not holds:
        sys.exit("refused: " + otherwise)


digest = lambda *parts: blake2b(b"".join(parts), digest_size=32).digest()
sized = lambda part: struct.pack("<I", len(part)) + part
tagged = lambda domain, *parts: digest(bytes([len(domain)]), domain, *map(sized, parts))
node = lambda tag, left, right: digest(bytes([tag]), left, right)


def signed(chain, key, statement, signature):
    try:
        VerifyKey(key).verify(tagged(b"novation/final64/v1", chain + statement), signature)
    except BadSignatureError:
        need(False, "the signature is not the group's")


def newest(key, successions, chain):
    """The key that the successions lead to. Each is a certificate under the old key, and the record that names the new one."""
    for succession in map(bytes.fromhex, successions):
        old, named, statement, signature = struct.unpack_from("<32s36s88s64s", succession)
        if old == key:
            signed(chain, key, statement, signature)
            record(statement[56:], 165, old, named, succession[220:])
            key = named[:32]
    return key


def certificate(c, chain, key):
    """(height, state root) that the group signed."""
    header, root = bytes.fromhex(c["header"]), bytes.fromhex(c["stateRoot"])
    epoch_view_height = header[:24]
    name = tagged(b"novation/header/v1", chain, header)
    present = newest(key, c.get("successions", []), chain)
    signed(chain, present, epoch_view_height + name + root, bytes.fromhex(c["signature"]))
    if present != key:
        print(f"the group key is now {present.hex()}: give that from now on", file=sys.stderr)
    return struct.unpack("<Q", header[16:24])[0], root


def record(root, table, key, value, path):
    """A record of the state under the root: the bits of its hash say on which side each sibling lies.
    A value of None says that there is no such record."""
    place = digest(bytes([table]), key)
    count = struct.unpack("<I", path[:4])[0]
    end = path[4 + 32 * count :]
    if value is not None:
        need(end == b"\0", "not the path of a record that is there")
        at = node(0x10, place, digest(value))
    elif end == b"\1":
        at = bytes(32)
    else:
        differing = int.from_bytes(place, "big") ^ int.from_bytes(end[1:33], "big")
        need(len(end) == 65 and end[0] == 2 and 0 < differing < 2 ** (256 - count), "not the path of an absent record")
        at = node(0x10, end[1:33], end[33:])
    for depth in reversed(range(count)):
        sibling = path[4 + 32 * depth : 36 + 32 * depth]
        right = place[depth // 8] >> (7 - depth % 8) & 1
        at = node(0x11, sibling, at) if right else node(0x11, at, sibling)
    need(at == root, "the record is not under the certified state root")


def climb(at, place, width, path):
    """The top of a tree of `width` leaves in which `at` has this place; None if the path does not fit."""
    path = list(map(bytes.fromhex, path))
    if not 0 <= place < width or any(len(sibling) != 32 for sibling in path):
        return None
    while width > 1:
        if place ^ 1 < width:
            if not path:
                return None
            at = node(1, path.pop(0), at) if place & 1 else node(1, at, path.pop(0))
        place, width = place // 2, (width + 1) // 2
    return None if path else at


def ancestry(c, proof, chain, key):
    """(the lowest header, the state roots that are named by height). Each header names the one before it as its parent.
    With `history`, the certified header has the last of the others under its history root instead."""
    height, root = certificate(c, chain, key)
    header, history = bytes.fromhex(c["header"]), proof.get("history")
    roots = {height: root, struct.unpack("<Q", header[96:104])[0]: header[104:136]}
    for earlier in map(bytes.fromhex, reversed(proof.get("headers", []))):
        name = tagged(b"novation/header/v1", chain, earlier)
        if history:
            count, depth = history["blocks"], height - struct.unpack("<Q", earlier[16:24])[0]
            top = count < 2**64 and climb(node(0, name, bytes(32)), count - depth, count, history["path"])
            need(
                top and node(2, top, struct.pack(">Q24x", count)) == header[-34:-2],
                "a header that is not in the history",
            )
        else:
            need(name == header[24:56], "a header that is not the next one's parent")
        header, history = earlier, None
        roots[struct.unpack("<Q", header[96:104])[0]] = header[104:136]
    return header, roots


def block(document, chain, key):
    header, roots = ancestry(document["proof"]["certificate"], document["proof"], chain, key)
    height, name = struct.unpack("<Q", header[16:24])[0], tagged(b"novation/header/v1", chain, header).hex()
    need((height, name) == (document["height"], document["hash"]), "another block")
    need(height not in roots or roots[height].hex() == document["stateRoot"], "another state")
    return f"block {height}, {name}" + (f", state root {roots[height].hex()}" if height in roots else "")


def market(document, chain, key):
    """What the record of an order or an instrument says."""
    height, root = certificate(document["proof"]["certificate"], chain, key)
    table = 5 if "order" in document else 4
    own = next(r for r in document["proof"]["records"] if r["table"] == table)
    name, value, path = (bytes.fromhex(own[part]) for part in ("key", "value", "path"))
    record(root, table, name, value, path)
    number = struct.unpack("<Q", name)[0]
    if table == 5:
        price, lots, left = struct.unpack("<qqq", value[41:65])
        need((document["order"]["id"], document["account"]) == (str(number), value[:32].hex()), "another order")
        return f"order {number} at height {height}: {left} of {lots} lots at {price / 10**6:.6f} USD"
    held, volume, last, settled = struct.unpack("<qqqq", value[17:])
    need(document["instrument"]["volume"] == "%d.%03d" % divmod(volume, 1000), "another volume")
    return (
        f"instrument {number:x} at height {height}: {held} lots held, last at {last / 10**6:.6f}, "
        f"settled at {settled / 10**6:.6f} USD"
    )


usd = lambda amount: "%d.%06d" % divmod(amount, 10**6)


def envelope(outcome):
    """The `sealed` member of a receipt, from what follows the errors of its outcome; None for a plain transaction."""
    rest = io.BytesIO(outcome[37:])
    number = lambda size: int.from_bytes(rest.read(size), "little")
    optional = lambda size: number(size) if number(1) else None
    optional(1), optional(32)
    for _ in range(number(4)):
        number(10), optional(8), number(8), optional(8), number(17), optional(1)
    for count, size in (4, 89), (2, 8), (4, 8), (4, 3):  # fills, withdrawals, combos, errors
        rest.read(number(count) * size)
    state = rest.read(1)
    return (
        None
        if not state
        else {
            "state": ["opened", "dropped", "abandoned", "refused"][state[0]],
            "queuedHeight": optional(8),
            "closedHeight": optional(8),
            "openedHeight": optional(8),
            "fee": usd(number(8)),
        }
    )


def receipt(document, chain, key):
    proof = document["proof"]["receipt"] or document["proof"].get("earlierReceipt")
    need(proof, "the certificate of a later block alone does not prove the outcome")
    _, roots = ancestry(document["proof"], proof, chain, key)
    if "roots" in proof:
        listed = bytes.fromhex(proof["roots"]["value"])
        record(roots.get(proof["roots"]["height"]), 73, b"\0", listed, bytes.fromhex(proof["roots"]["path"]))
        roots = dict(struct.iter_unpack("<Q32s", listed[4:]))
    height, index, root = document["height"], document["index"], roots.get(document["height"])
    value, outcome = bytes.fromhex(proof["record"]), bytes.fromhex(proof["outcome"])
    record(root, 64, b"\0", value, bytes.fromhex(proof["recordPath"]))
    of, width = struct.unpack("<QI", value[:12])
    at = type(index) is int and climb(tagged(b"novation/receipt/v1", outcome), index, width, proof["path"])
    need(of == height and at == value[12:44], "not the receipt of its place")
    status = "rejected" if outcome[36] else "final"
    need(outcome[:32].hex() == document["transaction"] and status == document["status"], "another transaction")
    sealed = envelope(outcome)
    need(document.get("sealed") == sealed, "sealed does not follow from the outcome")
    return f"receipt of {document['transaction']}: {status} at height {height}, index {index}" + (
        f", envelope {sealed['state']} for {sealed['fee']} USD" if sealed else ""
    )


def solvency(account, cash, proof):
    """The balance is in the sum of all that the house owes."""
    total = next(r for r in proof["records"] if r["table"] == 41)
    root, accounts, owed, held = struct.unpack("<32sIqq", bytes.fromhex(total["value"]))
    path = bytes.fromhex(proof["solvency"]["path"])
    place, count = struct.unpack("<II", path[:8])
    need(place < accounts and count % 2 == 0 and len(path) == 8 + 40 * count, "not a path to the sum of what is owed")
    at = account + struct.pack("<q", max(0, cash))
    for level in range(count // 2):
        beside = [path[8 + 40 * i : 48 + 40 * i] for i in (2 * level, 2 * level + 1)]
        three = beside[: place % 3] + [at] + beside[place % 3 :]
        amounts = [struct.unpack("<q", entry[32:])[0] for entry in three]
        need(min(amounts) >= 0, "a negative amount in the sum of what is owed")
        at = digest(b"\x21" if level else b"\x20", *three) + struct.pack("<q", sum(amounts))
        place //= 3
    need(count and place == 0 and at == root + struct.pack("<q", owed), "the balance is not in the sum of what is owed")
    return f", in {owed / 10**6:.6f} owed against {held / 10**6:.6f} held"


def withdrawal(document, chain, key):
    """Whoever keeps the money pays what this prints, each number once. Nothing is taken from the document but what is signed."""
    proof = document["proof"]
    height, root = certificate(proof["certificate"], chain, key)
    number, value, path = (bytes.fromhex(proof["records"][0][part]) for part in ("key", "value", "path"))
    record(root, 8, number, value, path)
    account, amount, size = struct.unpack("<32sqI", value[:44])
    destination, rest = value[44 : 44 + size], value[44 + size :]
    _, source, requested, since, until = struct.unpack("<QBqqq", rest)
    header = bytes.fromhex(proof["certificate"]["header"])
    signed = struct.unpack("<q", header[136:144])[0]
    if "totals" in proof:
        totals = bytes.fromhex(proof["totals"]["value"])
        record(root, 1, b"\0", totals, bytes.fromhex(proof["totals"]["path"]))
        signed = min(signed, struct.unpack_from("<q", totals, 8)[0])
    elif since != requested and header[208]:
        need(struct.unpack_from("<I", header, 209)[0] >= 3, "under version 2 a delayed withdrawal needs proof.totals")
    need(signed >= since, "the withdrawal was not authorised yet")
    need(time.time_ns() <= until, "the time in which the withdrawal could be paid is over")
    return (
        f"withdrawal {struct.unpack('<Q', number)[0]} at height {height}: source {source} pays "
        f"{amount // 10**6}.{amount % 10**6:06d} USD of {account.hex()} to {destination!r}"
    )


def reliability(document, chain, key):
    """The late seconds, the horizon and the add-on follow from the records of the underlying."""
    height, root = certificate(document["proof"]["certificate"], chain, key)
    values = {}
    for r in document["proof"]["records"]:
        name, value, path = (bytes.fromhex(r[part]) for part in ("key", "value", "path"))
        record(root, r["table"], name, value, path)
        values[r["table"], name] = value
    symbols, rest = [], values[64, b"\0"][80:]
    while rest:
        end = 4 + struct.unpack_from("<I", rest)[0]
        symbols, rest = symbols + [rest[4:end].decode()], rest[end:]
    need(document["underlying"] in symbols, "an unknown underlying")
    u = bytes([symbols.index(document["underlying"])])
    keys = [(59, u), (60, u), (61, u), (9, u + bytes(8)), (1, b"\0")]
    need(all(k in values for k in keys), "the records of another underlying")
    gaps, history, add_on, index, totals = (values[k] for k in keys)
    last, priced = struct.unpack_from("<Qq", index)
    now = last + max(0, struct.unpack_from("<q", totals, 8)[0] - priced) // 10**9
    counted = struct.unpack_from("<Q", gaps, 65)[0] if gaps[64] else last
    start = 86400 * max(0, now // 86400 - 29)
    observed = now - max(start, struct.unpack_from("<Q", gaps)[0])
    days = [day[1:] for day in struct.iter_unpack("<Q12I", history[4:] + gaps[8:64]) if day[0] * 86400 >= start]
    late = {2**i: sum(day[i] for day in days) + max(0, now - 2**i - max(counted, start)) for i in range(12)}
    rate, announced = struct.unpack_from("<qq", add_on)
    expected = {
        "observedSeconds": observed,
        "addOnPpm": rate,
        "nextAddOnPpm": announced,
        "horizonSeconds": next((t for t in late if late[t] <= 2592), 2048),
        "deadlines": [
            {"seconds": t, "lateSeconds": s, "reliabilityPpm": (observed - s) * 10**6 // observed if observed else None}
            for t, s in late.items()
        ],
    }
    for field, value in expected.items():
        need(document[field] == value, f"{field} does not follow from the records")
    return (
        f"reliability of {document['underlying']} at height {height}: {late[1]} of {observed} seconds late, "
        f"horizon {expected['horizonSeconds']} s, add-on {rate} ppm, next {announced} ppm"
    )


def sealing(document, chain, key):
    """The sealing key and its terms. Seal to the key only if the age that this prints is at most a minute."""
    proof = document["proof"]
    height, root = certificate(proof["certificate"], chain, key)
    values = {}
    for r in proof["records"]:
        name, value = bytes.fromhex(r["key"]), None if r["value"] is None else bytes.fromhex(r["value"])
        record(root, r["table"], name, value, bytes.fromhex(r["path"]))
        values[r["table"], name] = value
    keys = [(71, b"\1"), (63, b"\0")] + [(56, struct.pack("<H", number)) for number in (20, 21, 22)]
    need(all(k in values for k in keys), "a record of sealing is missing")
    published, queue, *stored = (values[k] for k in keys)
    on, window, fee = (struct.unpack_from("<q", v)[0] if v else initial for v, initial in zip(stored, (0, 20, 10000)))
    public, generation, threshold = struct.unpack_from("<32sQH", published) if on and published else [None] * 3
    queue = queue or bytes(6)
    locked = queue[13 if queue[4] else 5] == 1
    expected = {
        "enabled": on == 1,
        "key": public and public.hex(),
        "generation": generation,
        "threshold": threshold,
        "fee": usd(fee),
        "windowMilliseconds": window,
        "locked": locked,
        "queued": 0 if locked else struct.unpack_from("<I", queue)[0],
    }
    for field, value in expected.items():
        need(document[field] == value, f"{field} does not follow from the records")
    age = (time.time_ns() - struct.unpack_from("<q", bytes.fromhex(proof["certificate"]["header"]), 136)[0]) // 10**9
    return (f"sealing key {public.hex()}" if public else "no sealing key") + f" at height {height}, {age} s ago"


def main(chain, key):
    chain, key, document = bytes.fromhex(chain), bytes.fromhex(key), json.load(sys.stdin)
    if "transaction" in document:
        return receipt(document, chain, key)
    if "withdrawal" in document:
        return withdrawal(document, chain, key)
    if "underlying" in document:
        return reliability(document, chain, key)
    if "enabled" in document:
        return sealing(document, chain, key)
    if "parent" in document:
        return block(document, chain, key)
    if "order" in document or "instrument" in document:
        return market(document, chain, key)
    if "account" not in document:
        height, root = certificate(document, chain, key)
        return f"certificate of height {height}, state root {root.hex()}"
    height, root = certificate(document["proof"]["certificate"], chain, key)
    for r in document["proof"]["records"]:
        record(root, r["table"], *(bytes.fromhex(r[part]) for part in ("key", "value", "path")))
    account = next(r for r in document["proof"]["records"] if r["table"] == 2)
    cash = struct.unpack("<q", bytes.fromhex(account["value"])[4:12])[0]
    need(account["key"] == document["account"], "the records of another account")
    need(document["balances"]["USD"] == "%s%d.%06d" % ("-" * (cash < 0), abs(cash) // 10**6, abs(cash) % 10**6), "cash")
    inside = solvency(bytes.fromhex(document["account"]), cash, document["proof"])
    return f"account {document['account']}: {document['balances']['USD']} USD at height {height}{inside}"


if __name__ == "__main__":
    print("proven:", main(*sys.argv[1:3]))
