# The swaps that docs/swaps.md describes but does not type. `SwapTests` sources this after the page's own swap, so the
# page's networks, functions and addresses exist. Every claim and refund is a signed transaction on its chain.
# shellcheck shell=bash

cash() { novation query account "$1" --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["balances"]["USD"])'; }
change() { python3 -c 'import decimal, sys; print(decimal.Decimal(sys.argv[2]) - decimal.Decimal(sys.argv[1]))' "$1" "$(cash "$2")"; }
digest() { python3 -c 'import hashlib, sys; print(hashlib.sha256(bytes.fromhex(sys.stdin.read())).hexdigest())' <"$1"; }
new_secret() { python3 -c 'import secrets, sys; print(secrets.token_hex(int(sys.argv[1])))' "$1" >"$D/secret"; }
equal() { [ "$1" = "$2" ] || { echo "expected $2, found $1" && false; }; }

# refused TEXT COMMAND...
refused() {
  local said
  if said=$("${@:2}" 2>&1); then echo "not refused: ${*:2}" && false; fi
  grep -qF -- "$1" <<<"$said" || { echo "expected '$1' in: $said" && false; }
}

# Locks one coin to $HASH for a day, between two new addresses.
lock_coins() {
  ALICE=$(coins getnewaddress "" bech32) BOB=$(coins getnewaddress "" bech32)
  novation swap script --hash "$HASH" --claim "$ALICE" --refund "$BOB" --refund-at "$(date -u -d '1 day' +%FT%TZ)" --json >"$D/lock.json"
  equal "$(field address <"$D/lock.json")" \
    "$(coins decodescript "$(field script <"$D/lock.json")" | python3 -c 'import json, sys; print(json.load(sys.stdin)["segwit"]["addresses"][0])')"
  FUNDED=$(coins getrawtransaction "$(coins sendtoaddress "$(field address <"$D/lock.json")" 1)")
  mine 1
}

# spend ADDRESS [OPTION...] signs with that address's key.
spend() { coins sendrawtransaction "$(coins dumpprivkey "$1" | docs/examples/spend_swap.py "${LOCK:-$D/lock.json}" "$FUNDED" "${@:2}")"; }
check() { novation swap check --payer alice --hash "$HASH" --used "$D/hashes" "$@"; }

echo "-- the page's swap paid both sides"
equal "$(coins getreceivedbyaddress "$ALICE")" 0.99990000
equal "$(change "$(cash alice)" bob)" 200.000000
refused "no open lock" novation swap claim --payer alice --secret-file "$D/revealed" --key bob
refused "exists" novation swap lock --to bob --amount 1 --secret-file "$D/secret" --key alice

echo "-- the coin payer refuses a used hash, a wrong lock and a false proof"
novation swap lock --to bob --amount 100 --hash "$HASH" --key alice
refused "used this hash before" check --to bob --amount 100 --group-key "$KEY"
refused "holds only 100" check --to bob --amount 101 --group-key "$KEY"
refused "the lock pays" check --to alice --amount 100 --group-key "$KEY"
refused "in less than 49h" check --to bob --amount 100 --group-key "$KEY" --at-least 49h
refused "group key" check --to bob --amount 100 --group-key "$HASH"

echo "-- the other direction: the secret travels from Novation to the coin chain"
new_secret 32
HASH=$(digest "$D/secret") before=$(cash bob)
lock_coins
novation swap lock --to bob --amount 70 --hash "$HASH" --for 12h --key alice
novation swap claim --payer alice --secret-file "$D/secret" --key bob
equal "$(change "$before" bob)" 70.000000
for _ in $(seq 100); do
  novation export interchain | grep swapClaimed | grep "$HASH" | grep -oE '[0-9a-f]{64}' | grep -Ff "$D/secret" >"$D/revealed" && break
  sleep 0.2
done
refused "OP_EQUALVERIFY" spend "$BOB" --secret-file "$D/revealed"
spend "$ALICE" --secret-file "$D/revealed"
mine 1
equal "$(coins getreceivedbyaddress "$ALICE")" 0.99990000

echo "-- a secret of 33 bytes has the right hash and takes no coins"
new_secret 33
HASH=$(digest "$D/secret")
lock_coins
refused "OP_EQUALVERIFY" spend "$ALICE" --secret-file "$D/secret"

echo "-- nobody claims: both locks are refunded, and not before their deadlines"
new_secret 32
HASH=$(digest "$D/secret") before=$(cash alice)
lock_coins
refused "non-final" spend "$BOB"
python3 -c 'import json, sys; print(json.dumps(json.load(sys.stdin) | {"refundTime": 500_000_000}))' <"$D/lock.json" >"$D/early.json"
LOCK=$D/early.json refused "Locktime requirement not satisfied" spend "$BOB"
coins setmocktime "$(date -d '2 days' +%s)"
mine 12
spend "$BOB"
mine 1
equal "$(coins getreceivedbyaddress "$BOB")" 0.99990000
refused "inputs" spend "$ALICE" --secret-file "$D/secret"

novation swap lock --to bob --amount 30 --hash "$(digest "$D/revealed")" --for 1h --key alice
refused tooEarly novation swap refund --hash "$(digest "$D/revealed")" --key alice --json
novation swap lock --to bob --amount 40 --hash "$HASH" --for 1s --key alice
for _ in $(seq 100); do
  novation swap refund --hash "$HASH" --key alice && break
  sleep 0.3
done
equal "$(change "$before" alice)" -30.000000
refused "no open lock" novation swap claim --payer alice --secret-file "$D/secret" --key bob
echo "-- all swaps ended as they should"
