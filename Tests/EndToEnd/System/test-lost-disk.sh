#!/usr/bin/env bash
# Founds the example's four validators, standby and gateway on this release with the real ansible-playbook. Then three validators
# lose their disks in turn, and "A lost host" of docs/recovery.md brings the network back to four and a standby: by self-healing,
# by a replacement, and by a restore. The playbook invites each of them, and accepts a key that was rotated in place.
# Needs what test-ansible.sh needs. Exit code 77 means skipped.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
for tool in ansible-playbook scp ip; do
  command -v "$tool" >/dev/null || skip "no $tool: apt-get install ansible-core openssh-client iproute2"
done
[ -e .build/dist/SHA256SUMS ] || refuse "no .build/dist: run make dist first"
prepare bookworm openssh-server python3 sudo
source "$PWD/Tests/EndToEnd/System/ansible-controller.sh"

declare -A addresses=([alpha]=192.0.2.10 [beta]=192.0.2.11 [gamma]=192.0.2.12 [delta]=192.0.2.13 [gateway]=192.0.2.14 [spare]=192.0.2.20)
site=$(block "ansible-site")

start_empty() {
  start_host "$1" "${addresses[$1]}"
  [ "$1" = gateway ] || start_venues "$1" coinbase kraken deribit
}
lose() { lose_host "$1" "${addresses[$1]}"; }
saved_key() { grep -o '[0-9a-f]\{64\}' "$desk/public-keys/$1"; }
process() { on "$1" && inside systemctl show --value --property=InvocationID novation; }
was_invited() { [ -s "${machines[$1]}/etc/novation/invitation" ] || refuse "the playbook did not invite $1"; }
has_no_note() { if grep -A 3 'Say what is left to do' "$output" | grep -q msg; then refuse "the playbook left something to do"; fi; }

failed() {
  tail -n 40 "$output" | cut -c 1-1000
  [ -n "${leaders[alpha]:-}" ] || return 0
  on alpha
  inside novation validator status --consistency local
  inside novation status
}

# As alpha sees them: the validators that are connected and hold their shares, and after a slash the standbys that are ready.
roster() {
  on alpha
  inside novation validator list --json | python3 -c 'import json, sys
found = json.load(sys.stdin)
seated = [row["name"] for row in found["validators"] if row["health"] in ("self", "good") and row["shareState"] == "held"]
print(*sorted(seated), "/", *sorted(row["name"] for row in found["standbys"] if row["state"] == "ready"))'
}
# Self-healing takes minutes, in which asking without a pause would slow the nodes down.
roster_is() { sleep 1 && [[ $(roster) =~ ^$1$ ]]; }
# All four vote and publish prices, or alpha could not be spared.
await_four() {
  until_true "$1" roster_is "$2"
  on alpha
  until_true 60 inside novation validator safe-to-stop
  say "  after $SECONDS s: $(roster)"
}

# vote_on HOST COMMAND... runs the command there, and leaves what it printed in `output`.
vote_on() {
  on "$1"
  "${@:2}" >"$output" 2>&1 || refuse "this failed on $1: ${*:2}"
  cat "$output" >>"$log"
}

# approve_on HOST... approves the change whose number the last proposal has printed.
approve_on() {
  local change host
  change=$(sed -n 's/.*novation validator approve \([0-9][0-9]*\).*/\1/p' "$output")
  [ -n "$change" ] || refuse "the proposal did not print the number of its change"
  for host in "$@"; do vote_on "$host" runbook lost-approve "CHANGE=$change"; done
}

# refused_with TEXT COMMAND... also requires that no host and no saved key has changed.
refused_with() {
  local before
  before=$(cat "$desk"/public-keys/*)
  fails_with "$@"
  expect "the changed hosts" "$(changed_hosts)" ""
  expect "the saved keys" "$(cat "$desk"/public-keys/*)" "$before"
}

found_the_network() {
  local host
  block "ansible-inventory" >"$desk/inventory.yml"
  name_the_roles
  ln -s "$PWD/.build/dist" "$desk/.build/dist"
  for host in "${!addresses[@]}"; do start_empty "$host"; done
  succeeds "$site"
  has_no_note
  await_four 30 "alpha beta delta gamma / spare"
  on spare
  inside grep -q "^gateways = .*$(saved_key gateway)" /etc/novation/novation.toml
  inside systemctl is-active --quiet novation-oracle

  sed -i 's/custodian: .*/key_host: retired/' "$desk/inventory.yml"
  succeeds "$site"
  expect "the hosts that a second run changed" "$(changed_hosts)" ""
}

move_a_port() {
  refused_with "novation validator propose address beta 192.0.2.11:7471" "$site -e novation_port=7471"
  vote_on alpha inside novation validator propose address beta 192.0.2.11:7471
  approve_on gamma delta
  echo 'novation_port: 7471' >"$desk/host_vars/beta/port.yml"
  succeeds "$site --limit beta"
  await_four 60 "alpha beta delta gamma / spare"
}

heal() {
  lose delta
  await_four 900 "alpha beta gamma spare /"
  start_empty delta
  refused_with "novation validator dismiss $(saved_key delta)" "$site"
}

# No standby is ready now, so beta keeps its seat without prices.
keep_the_market_open() {
  local before
  before=$(process alpha)
  on beta
  inside systemctl stop novation-oracle
  on alpha
  is_needed() { [[ $(inside novation validator safe-to-stop 2>&1) == *"check the feeder of beta"* ]]; }
  until_true 30 is_needed
  echo 'novation_host_settings: {limits: {streams: 10}}' >"$desk/host_vars/alpha/settings.yml"
  refused_with "check the feeder of beta" "$site --limit alpha -e novation_timeout=1"
  rm "$desk/host_vars/alpha/settings.yml"
  refused_with "The feeder was left running" "$site --limit alpha -e novation_timeout=1 -e novation_feeder=false"
  expect "alpha's process" "$(process alpha)" "$before"
  on beta
  inside systemctl start novation-oracle
  await_four 60 "alpha beta gamma spare /"
}

replace_a_key() {
  local others="--limit '!delta'"
  lose gamma
  start_empty gamma
  refused_with "gamma does not have the identity key $(saved_key gamma) of the validator gamma" "$site $others"
  refused_with "no node of this run can tell" "$site --limit gamma"
  succeeds "$(block "lost-new-key") $others"
  was_invited gamma
  printed "novation validator propose replace gamma gamma $(saved_key gamma) 192.0.2.12:7470"
  refused_with "Until then, the playbook needs" "$site $others"
  vote_on alpha runbook lost-propose NAME=gamma "LINE=$(cat "$desk/public-keys/gamma")"
  approve_on beta spare
  await_four 120 "alpha beta gamma spare /"
}

enlist_a_new_standby() {
  local host key
  key=$(saved_key delta)
  for host in alpha beta spare; do vote_on "$host" runbook lost-dismiss "KEY=$key"; done
  sed -i '/^    delta:/d; s/^\( *\)spare:.*/&\n\1delta: {ansible_host: 192.0.2.13}/' "$desk/inventory.yml"
  succeeds "$site"
  has_no_note
  was_invited delta
  await_four 30 "alpha beta gamma spare / delta"
}

rotate_a_key() {
  local key rotation
  key=$(saved_key gamma)
  on gamma
  runbook rotate-key >"$output" &
  rotation=$!
  until_true 60 grep -q 'novation validator approve [0-9]' "$output"
  approve_on alpha beta
  wait "$rotation" || refuse "the rotation failed"
  await_four 120 "alpha beta gamma spare / delta"
  succeeds "$site"
  has_no_note
  [ "$(saved_key gamma)" != "$key" ] || refuse "the playbook has not saved gamma's new key"
}

# Whether delta takes the seat meanwhile is a race, and the manual's steps are the same either way.
restore_a_key() {
  local key
  key=$(saved_key beta)
  succeeds "scp -r root@${addresses[beta]}:/etc/novation copy"
  lose beta
  start_empty beta
  succeeds "COPY=copy HOST=${addresses[beta]}; $(block "lost-restore")"
  was_invited beta
  expect "beta's key" "$(saved_key beta)" "$key"
  await_four 900 "(alpha beta gamma spare / delta|alpha delta gamma spare / beta)"
}

start_controller
say "six empty hosts become four validators, a standby and a gateway, and the founding terms then bind nothing"
found_the_network
say "a new port is refused until the chain has it"
move_a_port
say "delta loses its disk: the standby takes its seat, and the playbook gives delta no new key"
heal
say "the playbook stops no node and no feeder that the market needs"
keep_the_market_open
say "gamma loses its disk without a standby or a backup, and is replaced"
replace_a_key
say "delta becomes the new standby"
enlist_a_new_standby
say "gamma rotates its key in place"
rotate_a_key
say "beta loses its disk, and is restored from a copy that root made"
restore_a_key
say "${bold}passed${plain} in $SECONDS s"
