#!/usr/bin/env bash
# Starts four validators on this machine, clears a session that the program generates from a seed (with a crash of the
# market in it), places a sealed order, prints what happened, and stops everything it started.
# `make demo` builds first.
#
#   SEED=7 deploy/dev/demo.sh      another session
#   KEEP=1 deploy/dev/demo.sh      leaves the nodes' directories, with their logs
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

novation=${NOVATION_EXECUTABLE:-.build/bin/novation}
[ -x "$novation" ] || refuse "no $novation: run make demo"
seed=${SEED:-1}
# An hour of market a second leaves a quick build on a busy machine time for each snapshot. Two days then take a minute.
clock_start=2026-01-05T08:00:00Z
clock_rate=3600

# A line of the replay's report, without its name.
figure() { sed -n "s/^$1   *//p" <<<"$report"; }

summarise() {
  say "summary"
  cat <<END
Four validators cleared two days of trading, with a crash of the market.

  trades        $(figure trades)
  settled       $(figure settled)
  liquidations  $(figure liquidations), with $(figure 'bad debt') of bad debt
  finality      $(figure finality)
  build         ${build:-optimised}${build:+; make build gives a much faster one}

Next, start a network that keeps running, and trade on it (docs/quick-start.md):

  $novation devnet up --dir /tmp/novation --detach --clock-start 2026-03-25T09:00:00Z
END
}

directory=$(mktemp -d "${TMPDIR:-/tmp}/novation-demo.XXXXXX")
stop() {
  status=$?
  trap - EXIT INT TERM
  "$novation" devnet down --dir "$directory" || true
  if [ -n "${KEEP:-}" ]; then say "kept: $directory"; else rm -rf "$directory"; fi
  if [ "$status" = 0 ]; then summarise; fi
  exit "$status"
}
trap stop EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

say "four validators under $directory"
"$novation" devnet up --dir "$directory" --detach --no-instruments --seed "$seed" \
  --clock-start "$clock_start" --clock-rate "$clock_rate"

build=$("$novation" status --socket "$directory/node0/novation.sock" | sed -n 's/^build  *//p')

say "a session from seed $seed"
"$novation" replay --tape "$seed" --dir "$directory" | tee "$directory/replay.txt"
report=$(<"$directory/replay.txt")
error_ppm=$(figure 'settled within' | sed -n 's/^\([0-9,]*\) ppm.*/\1/p' | tr -d ,)
[ -n "$error_ppm" ] || refuse "no expiry settled"
[ "$error_ppm" -le 10000 ] || refuse "a settlement price is more than 1 % from the tape's last half hour"

say "a sealed order, which no validator can read until its place is final"
# On a busy machine the session can begin a day later, with other expiries.
future=$("$novation" query instruments --socket "$directory/node0/novation.sock" --underlying BTC --kind future |
  grep -o '^BTC-[0-9A-Z]*' | tail -n 1)
"$novation" order place --sealed --socket "$directory/node0/novation.sock" --key "$directory/keys/alice.key" \
  --side buy --quantity 0.01 --instrument "$future" --market

say "the network afterwards"
"$novation" devnet status --dir "$directory"

say "how reliable it was"
"$novation" reliability --socket "$directory/node0/novation.sock"
