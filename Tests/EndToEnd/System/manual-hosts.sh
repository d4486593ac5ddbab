# Hosts that are set up by the manual's runbooks, each in a container, on a bridge that leads nowhere else: sourced, not run,
# after container.sh's `prepare`. Host N has the address 192.0.2.1N.
# shellcheck shell=bash

command -v ip >/dev/null || skip "no ip: apt-get install iproute2"

bridge=nvt$$
ended() { ip link delete "$bridge"; }
ip link add "$bridge" type bridge 2>>"$log" || skip "no bridge can be made here"
ip link set "$bridge" up

names=(alpha beta gamma delta)
leaders=()
machines=()
started=()
venue_servers=()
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
is_in_sync() { [ "$(field $socket syncing)" = false ]; }
in_sync() { is_in_sync && [ "$(field $socket peers)" = "$1" ]; }
above() { [ "$(field $socket height)" -gt "$1" ]; }
public() { sed -n 's/.*public key *\([0-9a-f]\{64\}\).*/\1/p'; }
# Points the feeder of host $1 at local venues, in the host's own network.
use_local_venues() {
  local venue files=${machines[$1]}
  nsenter --target "$leader" --net python3 Tests/EndToEnd/Venues/venues.py --certificate none \
    --dir "$files/root/venues" >>"$log" 2>&1 &
  containers+=("$!")
  venue_servers[$1]=$!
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
  echo "host$1" >"$root/etc/hostname"
  start_host "$1"
  inside ln -s "/packages/${package##*/}" .
  runbook host-install >>"$log"
}

# Cuts the power of host $1. Its files stay in its folder.
cut_power() {
  local venues=(${venue_servers[$1]:+"${venue_servers[$1]}"})
  kill -KILL "${leaders[$1]}" "${venues[@]}"
  reap "${started[$1]}" "${venues[@]}"
  unset "leaders[$1]" "venue_servers[$1]"
}

# Follows "Create a network" on hosts 0 to 3, and leaves the chain ID in `chain`. Host 0 has the keys of the roles.
# Its arguments are a command, which it runs on each host before the node's first start.
found_the_network() {
  local host keys=()
  for host in 0 1 2 3; do
    install_host "$host"
    keys+=("$(runbook host-init | public)")
    [ ${#keys[$host]} -eq 64 ] || refuse "${names[$host]} printed no public key"
    use_local_venues "$host"
  done
  on 0
  # The page's command would ask for passwords.
  inside novation key new custodian listing alice --unencrypted >>"$log"
  chain=$(runbook genesis "ALPHA=${keys[0]}" "BETA=${keys[1]}" "GAMMA=${keys[2]}" "DELTA=${keys[3]}" | tail -n 1)
  say "chain $chain"
  for host in 0 1 2 3; do
    on "$host"
    [ "$host" -eq 0 ] || cp "${machines[0]}/root/genesis.json" "${machines[$host]}/root/genesis.json"
    expect "${names[$host]}'s chain" "$(runbook host-genesis "HOST=${names[$host]}" "CHAIN=$chain")" "$chain"
    "$@"
    runbook host-start
  done
  for host in 0 1 2 3; do
    on "$host"
    until_true 60 in_sync 3
    until_true 60 above 2
  done
  until_true 60 has_instruments
}
has_instruments() { inside novation query instrument --kind option --json | grep -c '"ETH-'; }

# invite FROM TO carries a new invitation from one host to another, and stays on that.
invite() {
  on "$1"
  until_true 60 runbook invite
  cp "${machines[$1]}/root/invitation" "${machines[$2]}/root/"
  on "$2"
}
