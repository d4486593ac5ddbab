#!/usr/bin/env bash
# Gives the units of one node a host that is against them: a name server at a link-local address, and folders in which backups
# and reports fail. The container has no network but its own loopback. Needs what test-systemd.sh needs.
source "$(dirname "${BASH_SOURCE[0]}")/../../../deploy/dev/common.sh"
source "$PWD/Tests/EndToEnd/System/container.sh"
prepare
command -v ip >/dev/null || skip "no ip: apt-get install iproute2"
machine "$package"
failed() { inside journalctl --no-pager -n 60 -o short-iso -u 'novation*'; }
# Without this system call, the container's systemd would ignore IPAddressDeny=.
boot "$root" --private-network --system-call-filter=bpf
inside dpkg -i "/packages/${package##*/}" >>"$log" 2>&1

property() { inside systemctl show -p "$2" --value "$1"; }
is() { [ "$(property "$1" ActiveState)" = "$2" ]; }
# drop_in UNIT NAME TEXT
drop_in() {
  inside mkdir -p "/run/systemd/system/$1.d"
  printf '%b' "$3" | inside tee "/run/systemd/system/$1.d/$2.conf" >/dev/null
  inside systemctl daemon-reload
}

start_a_node() {
  inside bash -euo pipefail >>"$log" 2>&1 <<'END'
key=$(novation init --service --listen 127.0.0.1:7470 --json | sed -n 's/.*"publicKey" *: *"\([0-9a-f]*\)".*/\1/p')
novation genesis create genesis.json --name solo --network test --custodian "$key" --listing-authority "$key" \
  --clock-start 2026-03-25T23:59:59Z --validator "solo=$key@127.0.0.1:7470"
novation genesis install genesis.json --service
systemctl start novation
END
  until_true 60 inside novation report daily --config /etc/novation/novation.toml --into /root/reports
}

resolve_through_a_link_local_server() {
  local server=169.254.77.53 names=$root/root/names venue
  nsenter --target "$leader" --net ip address add $server/32 dev lo
  mkdir "$names"
  echo '{"venue.invalid": "127.0.0.1"}' >"$names/zone.json"
  nsenter --target "$leader" --net python3 -B Tests/EndToEnd/Names/name_server.py "$names" $server >>"$log" 2>&1 &
  containers+=("$!")
  nsenter --target "$leader" --net python3 -B Tests/EndToEnd/Venues/venues.py --certificate other-host --dir "$root/root/venues" >>"$log" 2>&1 &
  containers+=("$!")
  until_true 30 test -e "$names/queries" -a -e "$root/root/venues/venues.json"
  rm -f "$root/etc/resolv.conf"
  printf '# nameserver 169.254.77.54\nnameserver\t%s' $server >"$root/etc/resolv.conf"
  cp "$root/root/venues/ca.pem" "$root/etc/ssl/certs/ca-certificates.crt"
  {
    echo '[venues]'
    for venue in coinbase kraken deribit; do
      grep -o "\"$venue\": \"[^\"]*\"" "$root/root/venues/venues.json" | sed 's/:/ =/; s/localhost/venue.invalid/'
    done
  } >"$root/etc/novation/oracle.toml"
  inside novation oracle feed --config /etc/novation/oracle.toml --once >>"$log"

  # First without the unit's exception, to see that the sandbox is in force here.
  drop_in novation-oracle.service closed '[Service]\nExecStartPre=\n'
  inside systemctl start novation-oracle
  is_blocked() { inside journalctl -u novation-oracle --no-pager | grep 'cannot resolve "venue.invalid"'; }
  until_true 30 is_blocked
  drop_in novation-oracle.service closed ''
  inside systemctl restart novation-oracle
  has_prices() { property novation-oracle StatusText | grep -E '^BTC [0-9]+ \(coinbase'; }
  until_true 30 has_prices
  expect "the link-local addresses that the feeder may reach" \
    "$(property novation-oracle IPAddressAllow | grep -o '169\.254\.[^ ]*')" $server/32
  expect "those of the node" "$(property novation IPAddressAllow | grep -c '169\.254\.')" 0
  inside systemctl stop novation-oracle
}

# fail_and_retry JOB has novation-JOB.service fail, by hand and by its timer, until its folder is repaired.
fail_and_retry() {
  local job=novation-$1 status run
  drop_in "$job.service" broken "[Service]\nReadOnlyPaths=/var/lib/$job\nInaccessiblePaths=/var/lib/novation/ledger\n"
  for _ in first second; do
    status=0
    inside timeout 30 systemctl start "$job" 2>>"$log" || status=$?
    expect "the exit code of a start of $job" $status 1
    expect "$job" "$(property "$job" ActiveState)" failed
    until_true 10 is "$job-retry.timer" active
  done

  drop_in "$job-retry.timer" soon '[Timer]\nOnActiveSec=1s\nAccuracySec=10ms\n'
  has_failed_again() { is "$job" failed && [ "$(property "$job" InvocationID)" != "$run" ]; }
  for _ in first second; do
    run=$(property "$job" InvocationID)
    until_true 20 has_failed_again
  done
  drop_in "$job.service" broken ''
  has_succeeded() { is "$job" inactive && [ "$(property "$job" Result)" = success ] && is "$job-retry.timer" inactive; }
  until_true 60 has_succeeded
  [ -n "$(inside find "/var/lib/$job" -type f -size +0)" ] || refuse "$job wrote nothing"
}

start_a_node
say "the feeder reaches a link-local name server, and no other such address"
resolve_through_a_link_local_server
say "a failed backup or report shows as failed, starts again at once by hand, and is repeated until it succeeds"
fail_and_retry backup
fail_and_retry report
inside curl -fsS --unix-socket /run/novation/novation.sock http://node/metrics | grep '^novation_backup_age_seconds ' >>"$log" ||
  refuse "the node does not know of the backup"

say "removal leaves no retry behind"
drop_in novation-backup.service broken '[Service]\nExecStart=\nExecStart=/bin/sleep infinity\nExecPaths=/\n'
inside rm /run/systemd/system/novation-backup-retry.timer.d/soon.conf
inside systemctl start --no-block novation-backup
until_true 10 is novation-backup activating
inside dpkg -r novation >>"$log" 2>&1
expect "active after removal" "$(inside systemctl list-units --plain --no-legend --state=active,activating 'novation*')" ""

say "${bold}passed${plain}"
