# The swaps that docs/swaps.md describes but does not type. `SwapTests` sources this after the page's own swap, so the
# page's networks, functions and addresses exist. Every claim and refund is a signed transaction on its chain.
# shellcheck shell=bash

cash() { novation query account "$1" --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["balances"]["USD"])'; }
change() { python3 -c 'import decimal, sys; print(decimal.Decimal(sys.argv[2]) - decimal.Decimal(sys.argv[1]))' "$1" "$(cash "$2")"; }
digest() { python3 -c 'import hashlib, sys; print(hashlib.sha256(bytes.fromhex(sys.stdin.read())).hexdigest())' <"$1"; }
new_secret() {
  python3 -c 'import secrets, sys; print(secrets.token_hex(int(sys.argv[1])))' "$1" >"$D/secret"
  HASH=$(digest "$D/secret")
}
equal() { [ "$1" = "$2" ] || { echo "expected $2, found $1" && false; }; }

# eventually COMMAND... repeats it until it succeeds. The limit only ends a hang.
eventually() {
  local deadline=$((SECONDS + 300))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "never succeeded: $*" && return 1; }
    sleep 0.2
  done
}

# refused TEXT COMMAND...
refused() {
  local said
  if said=$("${@:2}" 2>&1); then echo "not refused: ${*:2}" && false; fi
  grep -qF -- "$1" <<<"$said" || { echo "expected '$1' in: $said" && false; }
}

script_until() { novation swap script --hash "$HASH" --claim "$ALICE" --refund "$BOB" --refund-at "$(date -u -d "$1" +%FT%TZ)" --json "${@:2}"; }
pay() { coins -rpcwallet=bob sendtoaddress "$(field address <"$D/lock.json")" "$1"; }
mine_and_scan() { mine "$1" && scan "$D/lock.json" >"$D/scan.json"; }

# lock_coins AMOUNT BLOCKS: Bob locks coins to $HASH for a day.
lock_coins() {
  script_until '1 day' >"$D/lock.json"
  equal "$(field address <"$D/lock.json")" \
    "$(coins decodescript "$(field script <"$D/lock.json")" | python3 -c 'import json, sys; print(json.load(sys.stdin)["segwit"]["addresses"][0])')"
  FUNDED=$(coins -rpcwallet=bob gettransaction "$(pay "$1")" | field hex)
  mine_and_scan "$2"
}

# spend PARTY [OPTION...] signs with that party's key, and pays a new address of its wallet.
spend() {
  local signed
  PAYEE=$(coins -rpcwallet="$1" getnewaddress "" bech32)
  signed=$(docs/examples/spend_swap.py "$D/lock.json" "$D/scan.json" --to "$PAYEE" "${@:2}" <"$D/$1/coin.key") &&
    coins sendrawtransaction "$signed"
}
received() { mine 1 && equal "$(coins -rpcwallet="$1" getreceivedbyaddress "$PAYEE")" "$2"; }

# unchecked PARTY SECRET LOCK_TIME signs what spend_swap.py refuses, to show that the chain refuses it too.
unchecked() {
  coins sendrawtransaction "$(PYTHONPATH=docs/examples python3 -B - "$D" "$@" <<'END'
import sys
from pathlib import Path
import spend_swap as swap
folder, party, secret, lock_time = sys.argv[1:]
lock = swap.read_lock(Path(folder, "lock.json"))
outputs = swap.read_outputs(f"{folder}/scan.json", lock)[:1]
key = swap.base58.decode_check(Path(folder, party, "coin.key").read_text().strip())[1:33]
branch = [bytes.fromhex(secret), b"\x01"] if secret else [b""]
payment = (outputs[0].units - 10_000, swap.output_script(lock.claim_address, "rltc"))
print(swap.sign(outputs, lock.script, key, branch, payment, int(lock_time)).hex())
END
  )"
}

check() { novation swap check --payer alice --hash "$HASH" --used "$D/bob/hashes" "$@"; }
claim() { novation swap claim --payer alice --secret-file "$D/secret" "$@"; }

echo "-- the page's swap paid both sides"
equal "$(coins -rpcwallet=alice getbalance)" 0.99990000
equal "$(change "$(cash alice)" bob)" 200.000000
refused "no open lock" novation swap claim --payer alice --secret-file "$D/bob/secret" --revealed --key bob
refused "exists" novation swap lock --to bob --amount 1 --secret-file "$D/alice/secret" --key alice

echo "-- the coin payer refuses a used hash, a wrong lock and a false proof"
novation swap lock --to bob --amount 100 --hash "$HASH" --for 48h --key alice
refused "used this hash before" check --to bob --amount 100 --group-key "$KEY"
refused "holds only 100" check --to bob --amount 101 --group-key "$KEY"
refused "the lock pays" check --to alice --amount 100 --group-key "$KEY"
refused "in less than 49h" check --to bob --amount 100 --group-key "$KEY" --at-least 49h
refused "group key" check --to bob --amount 100 --group-key "$HASH"

echo "-- a refund time that is past or near gives an address only for coins that are locked already"
refused "has passed" script_until '1 minute ago'
refused "less than 3 hours" script_until '2 hours'
script_until '1 minute ago' --locked | field address
equal "$(script_until '4 hours' 2>&1 >/dev/null)" ""

echo "-- so does one that is far away, and one key cannot have both roles"
refused "over 7 days away" script_until '45 years'
script_until '8 days' --locked | field address
refused "same address" novation swap script --hash "$HASH" --claim "$BOB" --refund "$BOB" --refund-at "$UNTIL"

echo "-- the coin claim waits for the whole amount in one confirmed output, and ignores dust"
new_secret 32
lock_coins 0.5 0
refused "no confirmed, unspent coins" spend alice --secret-file "$D/secret" --amount 1
pay 0.5
mine_and_scan 6
refused "holds 0.50000000, not 1" spend alice --secret-file "$D/secret" --amount 1
pay 0.0002
pay 1
mine_and_scan 5
refused "5 of 6 confirmations" spend alice --secret-file "$D/secret" --amount 1
mine_and_scan 1
spend alice --secret-file "$D/secret" --amount 1
received alice 0.99990000
echo "-- once the secret is public, the other outputs can be claimed too"
mine_and_scan 0
spend alice --secret-file "$D/secret" --revealed --fee 0.001
received alice 0.99920000

echo "-- a funding transaction can take the place of the scan"
new_secret 32
lock_coins 1 1
coins sendrawtransaction "$(docs/examples/spend_swap.py "$D/lock.json" "$FUNDED" --secret-file "$D/secret" --amount 1 --confirmations 0 <"$D/alice/coin.key")"

echo "-- the dollar claim keeps the secret from a lock that is late, short or for somebody else"
new_secret 32
novation swap lock --to bob --amount 70 --hash "$HASH" --for 30m --no-strict --key alice
refused "in less than 1h" claim --amount 70 --group-key "$KEY" --key bob
refused "holds only 70" claim --amount 70.000001 --at-least 10m --group-key "$KEY" --key bob
refused "the lock pays" claim --amount 70 --at-least 10m --group-key "$KEY" --key alice
refused "the lock pays" claim --amount 70 --at-least 10m --to bob/1 --group-key "$KEY" --key bob
refused "group key" claim --amount 70 --at-least 10m --group-key "$HASH" --key bob
refused "--group-key or --trust" claim --amount 70 --at-least 10m --key bob
refused "above zero" claim --amount 0 --group-key "$KEY" --key bob
refused "need --amount" claim --to bob --revealed --key bob
novation swap list alice | grep -F "$HASH"
claim --amount 70 --at-least 10m --to bob --group-key "$KEY" --key alice

echo "-- the other direction: the secret, saved as UTF-16, travels from Novation to the coin chain"
new_secret 32
before=$(cash bob)
lock_coins 1 1
novation swap lock --to bob --amount 70 --hash "$HASH" --for 12h --key alice
refused "is the secret" novation swap lock --to bob --amount 70 --hash "$(cat "$D/secret")" --for 12h --key alice
python3 -c 'import sys; sys.stdout.buffer.write((input() + "\r\n").encode("utf-16"))' <"$D/secret" >"$D/utf16"
novation swap claim --payer alice --secret-file "$D/utf16" --amount 70 --group-key "$KEY" --key bob
equal "$(change "$before" bob)" 70.000000
read_secret() { novation export interchain | docs/examples/swap_secret.py "$HASH" >"$D/revealed"; }
eventually read_secret
refused "OP_EQUALVERIFY" unchecked bob "$(<"$D/revealed")" 0
spend alice --secret-file "$D/revealed" --revealed
received alice 0.99990000

echo "-- a secret of 33 bytes has the right hash and takes no coins"
new_secret 33
lock_coins 1 1
refused "OP_EQUALVERIFY" unchecked alice "$(<"$D/secret")" 0

echo "-- nobody claims: both locks are refunded, and not before their deadlines"
new_secret 32
before=$(cash alice)
lock_coins 1 0
pay 0.25
mine_and_scan 6
refused "non-final" spend bob
refused "Locktime requirement not satisfied" unchecked bob "" 500000000
coins setmocktime "$(date -d '2 days' +%s)"
mine 12
spend bob
received bob 1.24990000
refused "inputs" spend alice --secret-file "$D/secret" --amount 1

novation swap lock --to bob --amount 30 --hash "$(digest "$D/revealed")" --for 1h --key alice
refused tooEarly novation swap refund --hash "$(digest "$D/revealed")" --key alice --json
novation swap lock --to bob --amount 40 --hash "$HASH" --for 1s --no-strict --key alice
eventually novation swap refund --hash "$HASH" --key alice
equal "$(change "$before" alice)" -30.000000
refused "no open lock" claim --revealed --key bob

echo "-- a public secret claims a lock past its deadline, with any key"
novation swap lock --to bob --amount 5 --hash "$HASH" --for 1s --no-strict --key alice
sleep 1
claim --revealed --key alice
equal "$(change "$before" alice)" -35.000000
echo "-- all swaps ended as they should"
