#!/usr/bin/env bash
# Follows a network through its whole life by the manual alone, on containers with a real systemd. All four founders are replaced
# and switched off, and the history is pruned. A fifth host then joins with one invitation, and gets a seat. At last all five lose
# their disks, and the network resumes from their backups. Needs what test-hosts.sh needs. Exit code 77 means skipped.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
prepare
source "$PWD/Tests/EndToEnd/System/manual-hosts.sh"

# Hosts 0 to 3 are the founders, and each is replaced by the host four places after it.
successors=(4 5 6 7)
fifth=8
copies=$(mktemp -d "${TMPDIR:-/tmp}/novation-copies.XXXXXX")
roots+=("$copies")
keystore=root/.local/share/novation/keys
# No host has this key. It only has to reach the newcomers' settings.
gateway=$(.build/novation key new gateway --unencrypted --keystore "$copies/unused" --json 2>>"$log" | grep -oP '"publicKey" *: *"\K\w+')

set_in_configuration() { inside sed -i "s/^\(# \)\?$1 = .*/$1 = $2/" /etc/novation/novation.toml; }
# The manual's retention keeps thirty days.
keep_few_blocks() {
  set_in_configuration history '"pruned"'
  set_in_configuration keep_blocks 100
  set_in_configuration heartbeat '"500ms"'
}
set_up_a_founder() {
  keep_few_blocks
  set_in_configuration gateways "[\"$gateway\"]"
}
has_seat() { is_in_sync && [ "$(field $socket role)" = validator ] && [ "$(field $socket validators)" = "$1" ]; }
has_forgotten() { [ "$(inside curl -s -o /dev/null -w '%{http_code}' --unix-socket $socket "http://node/v1/blocks/$1")" = 404 ]; }
alice_has() { inside novation query account alice --json | grep "\"USD\" *: *\"$1.000000\""; }
# Lends the keys of the roles and of Alice to host $1.
sign_on() {
  on "$1"
  mkdir -p "${machines[$1]}/$keystore"
  cp -a "${machines[0]}/$keystore/." "${machines[$1]}/$keystore"
}
deposit() { inside novation attest deposit --number "$1" --account alice --amount "$2" --key custodian >>"$log" 2>&1; }

# join HOST INVITER starts an empty host with nothing but an invitation, and leaves its joining line in `line`.
join() {
  install_host "$1"
  invite "$2" "$1"
  line=$(runbook standby-init "ADDRESS=192.0.2.1$1:7470" | tee -a "$log" | tail -n 1)
  inside grep -q "^gateways = .*$gateway" /etc/novation/novation.toml || refuse "host $1 lacks the gateway of its seat"
  keep_few_blocks
  use_local_venues "$1"
  runbook host-start
  until_true 120 is_in_sync
}

# decide RUNBOOK PROPOSER APPROVER... has those hosts vote for the change that the runbook proposes with `name` and `line`.
# A proposal is refused until the newcomer has prices, so it is repeated.
decide() {
  local proposal=$folder/proposal change host
  on "$2"
  propose() { runbook "$1" "NAME=${name:-}" "LINE=$line" >"$proposal"; }
  until_true 120 propose "$1"
  change=$(sed -n 's/.*novation validator approve \([0-9][0-9]*\).*/\1/p' "$proposal" | head -n 1)
  [ -n "$change" ] || refuse "the proposal did not print the number of its change: $(cat "$proposal")"
  for host in "${@:3}"; do
    on "$host"
    until_true 120 runbook lost-approve "CHANGE=$change"
  done
}

replace_the_founders() {
  local old new name
  for old in 0 1 2 3; do
    new=$((old + 4))
    name=${names[$old]}
    join "$new" "$((new - 1))"
    decide "lost-propose" "$((old + 1))" "$((old + 2))" "$((old + 3))"
    on "$new"
    until_true 180 has_seat 4
    cut_power "$old"
    say "  after $SECONDS s: host$new has the seat of $name"
  done
}

# Afterwards no node has a block that a founder has signed.
prune_the_history() {
  local host height
  on "${successors[0]}"
  height=$(field $socket height)
  for host in "${successors[@]}"; do
    on "$host"
    until_true 600 has_forgotten "$height"
  done
}

admit_a_fifth_host() {
  join $fifth "${successors[0]}"
  sign_on $fifth
  alice_has 700 >>"$log" || refuse "the fifth host does not show Alice's balance"
  decide "host-add" "${successors[@]:0:3}"
  on $fifth
  until_true 180 has_seat 5
}

# The first successor's backup is the newest, and alone has the second deposit.
lose_every_disk() {
  local host
  back_up() {
    on "$1"
    runbook host-backup
    inside novation backup verify /var/lib/novation-backup >>"$log" 2>&1 || refuse "the backup of host $1 does not verify"
    mkdir "$copies/$1"
    cp -r "${machines[$1]}/etc/novation" "$copies/$1/copy"
    cp -r "${machines[$1]}/var/lib/novation-backup" "$copies/$1/backups"
  }
  for host in "${successors[@]:1}" $fifth; do back_up "$host"; done
  sign_on "${successors[0]}"
  deposit 2 50
  has_stored() { [ "$(field $socket storedHeight)" -gt "$1" ]; }
  until_true 60 has_stored "$(field $socket height)"
  back_up "${successors[0]}"
  for host in "${successors[@]}" $fifth; do
    cut_power "$host"
    rm -rf "${machines[$host]}"
  done
}

resume_from_the_backups() {
  local host builder=${successors[0]} resumed
  for host in "${successors[@]}" $fifth; do
    install_host "$host"
    cp -r "$copies/$host/." "$root/root/"
    runbook restore-files COPY=/root/copy >>"$log"
    runbook restore-backups BACKUPS=/root/backups >>"$log"
    use_local_venues "$host"
  done
  on "$builder"
  runbook resume-genesis >>"$log"
  resumed=$(inside novation genesis check resumed.json 2>>"$log")
  [ "$resumed" != "$chain" ] || refuse "the resumed chain has the former chain's ID"
  for host in "${successors[@]}" $fifth; do
    on "$host"
    [ "$host" = "$builder" ] || cp "${machines[$builder]}"/root/resumed.* "${machines[$host]}/root/"
    runbook resume-install >>"$log"
  done
  for host in "${successors[@]}" $fifth; do
    on "$host"
    runbook resume-start >>"$log"
    runbook host-start
  done
  for host in "${successors[@]}" $fifth; do
    sign_on "$host"
    until_true 120 has_seat 5
    expect "the chain of host $host" "$(field $socket chainId)" "$resumed"
    until_true 60 alice_has 750
  done
  inside novation reconcile finish --key custodian >>"$log" 2>&1
  deposit 3 250
  until_true 60 alice_has 1000
  until_true 120 inside novation validator safe-to-stop
  runbook host-backup
}

found_the_network set_up_a_founder
on 0
deposit 1 700
say "each founder is replaced by an invited host, and switched off"
replace_the_founders
say "the history is pruned"
prune_the_history
say "a fifth host joins by invitation, and gets a seat"
admit_a_fifth_host
say "all five back up, and lose their disks"
lose_every_disk
say "the network resumes from the backups"
resume_from_the_backups
say "${bold}passed${plain} in $SECONDS s"
