#!/usr/bin/env bash
# Plays four operators who set a network up by docs/running-a-node.md: four containers with a real systemd each, joined by a
# bridge, with nothing but the package and the page's runbooks. Then one host loses its power and comes back, and
# later loses its disk and is restored. A fifth joins as an observer behind nginx, and a sixth as a standby.
# Exit code 77 means skipped, as with test-systemd.sh.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
prepare
command -v ip >/dev/null || skip "no ip: apt-get install iproute2"

bridge=nvt$$
ended() { ip link delete "$bridge"; }
ip link add "$bridge" type bridge 2>>"$log" || skip "no bridge can be made here"
ip link set "$bridge" up

names=(alpha beta gamma delta)
leaders=()
machines=()
started=()
# Boots host $1, gives it its address, and remembers it.
start_host() {
  boot "${machines[$1]}" --network-bridge="$bridge"
  nsenter --target "$leader" --net -- ip address add "192.0.2.1$1/24" dev host0
  nsenter --target "$leader" --net -- ip link set host0 up
  leaders[$1]=$leader
  started[$1]=$container
}
on() { leader=${leaders[$1]}; }
failed() { for leader in "${leaders[@]}"; do inside journalctl --no-pager -n 15 -o cat -u 'novation*'; done; }
socket=/run/novation/novation.sock
in_sync() { [ "$(field $socket syncing)" = false ] && [ "$(field $socket peers)" = "$1" ]; }
above() { [ "$(field $socket height)" -gt "$1" ]; }
public() { sed -n 's/.*public key *\([0-9a-f]\{64\}\).*/\1/p'; }
# Points the feeder of host $1 at local venues, in the host's own network.
use_local_venues() {
  local venue files=${machines[$1]}
  nsenter --target "$leader" --net python3 Tests/EndToEnd/Venues/venues.py --certificate none \
    --dir "$files/root/venues" >>"$log" 2>&1 &
  containers+=("$!")
  until_true 30 test -e "$files/root/venues/venues.json"
  for venue in coinbase kraken bitstamp gemini deribit okx bybit; do
    sed -i "s|^\"*$venue\"* = .*|$(grep -o "\"$venue\": \"[^\"]*\"" "$files/root/venues/venues.json" | sed 's/:/ =/')|" \
      "$files/etc/novation/oracle.toml"
  done
  if grep -q 'https://' "$files/etc/novation/oracle.toml"; then refuse "host $1 would ask a real venue"; fi
}
# Boots an empty machine as host $1, and installs the package.
install_host() {
  machine "$package"
  machines[$1]=$root
  start_host "$1"
  inside ln -s "/packages/${package##*/}" .
  runbook host-install >>"$log"
}

for host in 0 1 2 3; do
  machine "$package"
  machines+=("$root")
  start_host "$host"
done
say "four hosts run"

began=$(now)
keys=()
for host in 0 1 2 3; do
  on "$host"
  inside ln -s "/packages/${package##*/}" .
  runbook host-install >>"$log"
  keys+=("$(runbook host-init | public)")
  [ ${#keys[$host]} -eq 64 ] || refuse "${names[$host]} printed no public key"
  use_local_venues "$host"
done
on 0
# The page's command would ask for passwords.
inside novation key new custodian listing --unencrypted >>"$log"
chain=$(runbook genesis "ALPHA=${keys[0]}" "BETA=${keys[1]}" "GAMMA=${keys[2]}" "DELTA=${keys[3]}" | tail -n 1)
say "chain $chain"
for host in 0 1 2 3; do
  on "$host"
  [ "$host" -eq 0 ] || cp "${machines[0]}/root/genesis.json" "${machines[$host]}/root/genesis.json"
  expect "${names[$host]}'s chain" "$(runbook host-genesis "HOST=${names[$host]}" "CHAIN=$chain")" "$chain"
  runbook host-start
done
for host in 0 1 2 3; do
  on "$host"
  until_true 30 in_sync 3
  until_true 20 above 2
done
has_instruments() { inside novation query instrument --json | grep -c '"ETH-'; }
until_true 30 has_instruments
say "the network of four hosts makes blocks $(since "$began") after the first installation began"

say "delta loses its power"
on 3
kill -KILL "$leader"
reap "${started[3]}"
on 0
height=$(field $socket height)
until_true 20 above "$((height + 3))"
say "the others go on"
start_host 3
on 3
until_true 60 in_sync 3
until_true 20 above "$((height + 3))"
say "delta is back by itself"

runbook host-upgrade "PACKAGE=/packages/${package##*/}" >>"$log"
until_true 60 in_sync 3
say "delta is upgraded"
runbook host-backup
[ -n "$(inside find /var/lib/novation-backup/ -type f -size +0)" ] || refuse "delta has no backup"

say "delta loses its disk, and root copies its files to a new one"
former=${machines[3]}
kill -KILL "$leader"
reap "${started[3]}"
install_host 3
cp -r "$former/etc/novation" "$root/root/copy"
cp -r "$former/var/lib/novation-backup" "$root/root/backups"
runbook restore-files COPY=/root/copy >>"$log"
runbook restore-ledger BACKUPS=/root/backups >>"$log"
use_local_venues 3
runbook host-start
until_true 60 in_sync 3
on 0
until_true 120 inside novation validator safe-to-stop

say "an observer joins, and serves traders through nginx"
machine "$package"
machines+=("$root")
chroot "$root" apt-get install --yes --no-install-recommends nginx >>"$log" 2>&1
cp "${machines[0]}/root/genesis.json" "$root/root/"
start_host 4
inside ln -s "/packages/${package##*/}" .
runbook host-install >>"$log"
runbook observer "CHAIN=$chain" >>"$log"
until_true 60 above "$((height + 3))"
expect "the fifth host's role" "$(field $socket role)" observer
block trading-listener >>"$root/etc/novation/novation.toml"
inside systemctl restart novation
tls=/etc/ssl/novation
inside mkdir $tls
inside openssl req -x509 -newkey ed25519 -nodes -subj /CN=observer -addext subjectAltName=IP:127.0.0.1 \
  -keyout $tls/privkey.pem -out $tls/fullchain.pem 2>>"$log"
runbook nginx HOST=127.0.0.1
until_true 60 inside novation chain BTC --node https://127.0.0.1 --ca-file $tls/fullchain.pem

say "a standby joins"
install_host 5
cp "${machines[0]}/root/genesis.json" "$root/root/"
line=$(runbook standby-init "CHAIN=$chain" ADDRESS=192.0.2.15:7470 | tail -n 1)
use_local_venues 5
runbook host-start
for host in 0 1 2; do
  on "$host"
  runbook standby-nominate "LINE=$line" >>"$log"
done
on 5
runbook standby-rejoin >>"$log"
on 0
has_standby() { [ "$(field $socket readyStandbys)" = 1 ]; }
until_true 60 has_standby
say "${bold}passed${plain}"
